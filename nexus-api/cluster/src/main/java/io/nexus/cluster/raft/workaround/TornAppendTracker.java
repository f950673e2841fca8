package io.nexus.cluster.raft.workaround;

import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.log.RaftMeta;
import io.nexus.statemachine.ratis.SyncedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restricts the votes of a replica from whose log {@link RaftLogRepair} has cut a torn append. A disk that zeroes a synced
 * sector leaves the same pattern as a torn write, so the replica may have acknowledged the entries that it lost.
 *
 * <p>If such an entry is committed, another voter has it. The replica therefore votes only for a candidate whose log is at
 * least as up to date as one of these:
 *
 * <ul>
 *   <li>The <i>required entry</i>: a lower bound, made of the term and commit index that a current leader first reports
 *       to this process. An entry of that term proves that a log has the committed entries of all earlier terms. For
 *       example, with term 5 and commit index 10, a log must end at index 10 or later in term 5, or in a later term.
 *   <li>The logs of all other voters. For example, A and B commit an entry without C, and B's copy is zeroed. B and C
 *       would elect a leader without the entry; under this rule they wait for A.
 * </ul>
 *
 * <p>The restriction ends when the log on disk reaches the required entry, when the replica leads, or when the operator
 * deletes the marker file that carries it across restarts. Thread-safe.
 */
public final class TornAppendTracker {
    private static final Logger LOG = LoggerFactory.getLogger(TornAppendTracker.class);

    private final Function<RaftGroupId, @Nullable HostedGroup> hosted;
    private final Map<RaftGroupId, CutLog> cutLogs = new ConcurrentHashMap<>();

    private static final class CutLog {
        final Path marker;
        /** The last log entry of each other voter, by node id, as its vote requests and replies have stated it. */
        final Map<String, TermIndex> lastEntries = new ConcurrentHashMap<>();
        /** The replica's term at startup. A leader of an earlier term may not know the lost entries. */
        final long initialTerm;

        final AtomicReference<@Nullable TermIndex> requiredEntry = new AtomicReference<>();

        CutLog(Path marker, long initialTerm) {
            this.marker = marker;
            this.initialTerm = initialTerm;
        }

        boolean reachesRequiredEntry(TermIndex lastEntry) {
            TermIndex required = requiredEntry.get();
            return required != null && lastEntry.compareTo(required) >= 0;
        }
    }

    /** @param hosted returns this node's replica of a Raft group, or null while it does not run */
    public TornAppendTracker(Function<RaftGroupId, @Nullable HostedGroup> hosted) {
        this.hosted = hosted;
    }

    /** Reads the marker in a Raft group's directory. Call it after the repair and before Ratis starts the group. */
    public void open(RaftGroupId id, Path directory) throws IOException {
        Path marker = RaftLogRepair.tornAppendMarker(directory);
        if (Files.exists(marker)) {
            Path metaFile = RaftMeta.pathIn(directory);
            RaftMeta meta = Files.exists(metaFile) ? RaftMeta.read(metaFile) : null;
            cutLogs.put(id, new CutLog(marker, meta == null ? 0 : meta.term()));
            LOG.atWarn()
                    .addKeyValue("marker", marker)
                    .log(
                            "A replica whose log was cut does not vote until it knows which entries a candidate must have");
        }
    }

    /**
     * Sets the required entry. Later requests do not move it, because a replica of a busy group might never catch up.
     * Never blocks.
     *
     * <p>Ratis caps {@code leaderCommit} at the last entry that the request names, so the index comes from
     * {@code commitInfos}, which lists the commit index of each replica. {@link PromptAppender} omits that list while the
     * leader could still commit an entry that this replica has acknowledged. The index is at least prevLogIndex.
     */
    void recordAppend(AppendEntriesRequestProto request) {
        if (cutLogs.isEmpty()) {
            return;
        }
        CutLog log =
                cutLogs.get(ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()));
        if (log != null && request.getLeaderTerm() >= log.initialTerm) {
            request.getCommitInfosList().stream()
                    .mapToLong(CommitInfoProto::getCommitIndex)
                    .map(commitIndex ->
                            Math.max(commitIndex, request.getPreviousLog().getIndex()))
                    .max()
                    .ifPresent(index ->
                            log.requiredEntry.compareAndSet(null, TermIndex.valueOf(request.getLeaderTerm(), index)));
        }
    }

    void recordLastEntry(RaftGroupId id, String nodeId, TermIndex lastEntry) {
        CutLog log = cutLogs.get(id);
        if (log != null) {
            log.lastEntries.put(nodeId, lastEntry);
        }
    }

    /** Returns why a candidate with this last entry must not get the replica's vote, or null. May block on disk. */
    @Nullable
    String objection(RaftGroupId id, TermIndex candidateLastEntry) {
        CutLog log = cutLogs.get(id);
        if (log == null || endIfRestored(id, log) || log.reachesRequiredEntry(candidateLastEntry)) {
            return null;
        }
        HostedGroup group = hosted.apply(id);
        boolean safe = group != null
                && group.members().stream()
                        .filter(voter -> !voter.equals(group.division().getId().toString()))
                        .map(log.lastEntries::get)
                        .allMatch(last -> last != null && last.compareTo(candidateLastEntry) <= 0);
        return safe ? null : "The replica lost a torn append, which another voter may have";
    }

    /** Ends the restrictions that are no longer needed. Called once a second; may block on disk. */
    public void round() {
        cutLogs.forEach(this::endIfRestored);
    }

    /** Describes each restricted replica that has no leader, for the operator. Never blocks. */
    public List<String> problems() {
        return cutLogs.entrySet().stream()
                .<String>mapMulti((cut, problems) -> {
                    HostedGroup group = hosted.apply(cut.getKey());
                    if (group != null && group.leader() == null) {
                        problems.accept("the Raft log of segment " + group.segment()
                                + " ended in a torn append, so this node does not vote until it has heard from all other"
                                + " voters. If one of them is lost for good, or this lasts although all are up, delete "
                                + cut.getValue().marker);
                    }
                })
                .sorted()
                .toList();
    }

    private boolean endIfRestored(RaftGroupId id, CutLog log) {
        HostedGroup group = hosted.apply(id);
        if (Files.exists(log.marker) && (group == null || !isRestored(group, log))) {
            return false;
        }
        if (cutLogs.remove(id) != null) {
            LOG.atInfo().addKeyValue("marker", log.marker).log("A replica whose log was cut votes again");
        }
        try {
            Files.deleteIfExists(log.marker);
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("Failed to delete {}", log.marker);
        }
        return true;
    }

    /** Returns whether the log on disk has every committed entry that the replica may have lost. */
    private static boolean isRestored(HostedGroup group, CutLog log) {
        RaftServer.Division division = group.division();
        if (group.isLeaderReady()) {
            return true;
        }
        if (!division.getRaftLog().isOpened()) {
            return false;
        }
        long synced = SyncedLog.end(division);
        TermIndex last = group.lastEntry();
        if (last.getIndex() > synced) {
            last = division.getRaftLog().getTermIndex(synced);
        }
        return last != null && log.reachesRequiredEntry(last);
    }
}
