package io.nexus.api.raft.workaround;

import io.nexus.api.raft.HostedGroup;
import io.nexus.statemachine.ratis.SyncedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restricts the votes of a replica from whose log {@link RaftLogRepair} has cut a torn append. A disk that zeroes a synced
 * sector leaves the same pattern as a torn write, so the replica may have acknowledged the entries that it lost.
 *
 * <p>If such an entry is committed, another voter has it. The replica therefore votes only once it knows the last entry of
 * every other voter, and only for a candidate that is at least as up to date as all of them. For example, A and B commit an
 * entry without C, and B's copy is zeroed. B and C would elect a leader without the entry; under this rule they wait for A.
 *
 * <p>The restriction ends when a leader has restored the log, or when the operator deletes the marker file that carries
 * it across restarts. Thread-safe.
 */
public final class TornAppendTracker {
    private static final Logger LOG = LoggerFactory.getLogger(TornAppendTracker.class);

    private final Function<RaftGroupId, @Nullable HostedGroup> hosted;
    private final Map<RaftGroupId, CutLog> cutLogs = new ConcurrentHashMap<>();

    private static final class CutLog {
        final Path marker;
        /** The last log entry of each other voter, by node id, as its vote requests and replies have stated it. */
        final Map<String, TermIndex> lastEntries = new ConcurrentHashMap<>();
        /** The first commit index that a leader has sent to this process; -1 until then. */
        volatile long leaderCommit = -1;

        CutLog(Path marker) {
            this.marker = marker;
        }
    }

    /** @param hosted returns this node's replica of a Raft group, or null while it does not run */
    public TornAppendTracker(Function<RaftGroupId, @Nullable HostedGroup> hosted) {
        this.hosted = hosted;
    }

    /** Reads the marker in a Raft group's directory. Call it after the repair and before Ratis starts the group. */
    public void open(RaftGroupId id, Path directory) {
        Path marker = RaftLogRepair.tornAppendMarker(directory);
        if (Files.exists(marker)) {
            cutLogs.put(id, new CutLog(marker));
            LOG.atWarn()
                    .addKeyValue("marker", marker)
                    .log(
                            "A replica whose log was cut does not vote until it has heard from a leader or all other voters");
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
        if (log == null || endIfRestored(id, log)) {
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

    /**
     * Returns whether the log on disk has every committed entry that the replica may have lost. An entry of the current
     * term proves that for all earlier terms, and the leader's commit index for the current one.
     */
    private static boolean isRestored(HostedGroup group, CutLog log) {
        RaftServer.Division division = group.division();
        if (group.isLeaderReady()) {
            return true;
        }
        if (!division.getRaftLog().isOpened()) {
            return false;
        }
        if (log.leaderCommit < 0) {
            log.leaderCommit = commitIndexOfOthers(division);
        }
        long synced = SyncedLog.end(division);
        TermIndex last = group.lastEntry();
        if (last.getIndex() > synced) {
            last = division.getRaftLog().getTermIndex(synced);
        }
        return log.leaderCommit >= 0
                && synced >= log.leaderCommit
                && last != null
                && last.getTerm() == division.getInfo().getCurrentTerm();
    }

    /** Ratis learns these indexes from AppendEntries alone and does not persist them. */
    private static long commitIndexOfOthers(RaftServer.Division division) {
        return division.getCommitInfos().stream()
                .filter(info ->
                        !info.getServer().getId().equals(division.getId().toByteString()))
                .mapToLong(CommitInfoProto::getCommitIndex)
                .max()
                .orElse(-1);
    }
}
