package io.nexus.cluster.raft;

import io.nexus.cluster.raft.RaftGroupLog.LeaderStatus;
import io.nexus.cluster.raft.RaftGroupView.Condition;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
import io.nexus.statemachine.ratis.GroupIds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of one Raft group: the Ratis division (the name that Ratis uses for a replica) and its state
 * machine. Thread-safe. Only {@link #startElection} blocks.
 */
public final class HostedGroup {
    private final int segment;
    private final RaftServer.Division division;
    private final StateMachineFactory.Machine machine;
    private volatile @Nullable String stopReason;

    public HostedGroup(int segment, RaftServer.Division division, StateMachineFactory.Machine machine) {
        this.segment = segment;
        this.division = division;
        this.machine = machine;
    }

    public int segment() {
        return segment;
    }

    public RaftServer.Division division() {
        return division;
    }

    public StateMachineFactory.Machine machine() {
        return machine;
    }

    /** Marks the replica as stopped. It serves nothing more; a restart creates another instance. */
    public void stop(String reason) {
        stopReason = reason;
    }

    public @Nullable String stopReason() {
        return stopReason;
    }

    public boolean isLeader() {
        return division.getInfo().isLeader();
    }

    /** Returns whether this node leads the Raft group and can accept proposals. */
    public boolean isLeaderReady() {
        return leaderStatus() == LeaderStatus.READY;
    }

    public LeaderStatus leaderStatus() {
        DivisionInfo info = division.getInfo();
        if (stopReason != null || !info.getLifeCycleState().isRunning()) {
            return LeaderStatus.CLOSED;
        }
        if (!info.isLeader()) {
            return LeaderStatus.NOT_LEADER;
        }
        return info.isLeaderReady() && !machine.installing() ? LeaderStatus.READY : LeaderStatus.NOT_READY;
    }

    public @Nullable String leader() {
        RaftPeerId leader = division.getInfo().getLeaderId();
        return leader == null ? null : leader.toString();
    }

    /**
     * Returns the replica's current term, which may not be on disk yet. The value includes the segment's incarnation,
     * so it increases across incarnations.
     */
    public long currentTerm() {
        return GroupIds.term(incarnation(), division.getInfo().getCurrentTerm());
    }

    /**
     * Returns the term that is on disk, which is the one reported to other nodes. A replica learns of a later term
     * before it has synced it. If it reported that term, its peers would conclude after a crash that
     * it had lost it.
     */
    private long persistedTerm() {
        return GroupIds.term(incarnation(), persistedVote().getTerm());
    }

    /** Returns the last term and vote that Ratis persisted. */
    private RaftStorageMetadata persistedVote() {
        try {
            return division.getRaftStorage().getMetadataFile().getMetadata();
        } catch (IOException e) {
            throw new UncheckedIOException("The Raft storage of segment " + segment + " was never opened", e);
        }
    }

    /** Returns the followers that responded to this leader within the given time; empty if this node does not lead. */
    public Set<String> followersRespondingWithin(Duration time) {
        RoleInfoProto role = division.getInfo().getRoleInfoProto();
        return role.getLeaderInfo().getFollowerInfoList().stream()
                .filter(member -> member.getLastRpcElapsedTimeMs() <= time.toMillis())
                .map(member -> RaftPeerId.valueOf(member.getId().getId()).toString())
                .collect(Collectors.toSet());
    }

    public int incarnation() {
        return GroupIds.incarnation(division.getMemberId().getGroupId());
    }

    /** Returns the entry that Ratis compares in an election: the last one of the log, or else of the snapshot. */
    public TermIndex lastEntry() {
        TermIndex last =
                division.getRaftLog().isOpened() ? division.getRaftLog().getLastEntryTermIndex() : null;
        SnapshotInfo snapshot = machine.ratis().getLatestSnapshot();
        return last != null ? last : snapshot != null ? snapshot.getTermIndex() : TermIndex.INITIAL_VALUE;
    }

    /** Returns the index of the last log entry, committed or not; -1 if the log is empty. */
    public long lastLogIndex() {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        return last == null ? -1 : last.getIndex();
    }

    /** Returns the term of the last log entry. The value increases across incarnations of the segment. */
    public long lastLogTerm() {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        return GroupIds.term(incarnation(), last == null ? 0 : last.getTerm());
    }

    /**
     * Starts an election immediately, as if the leader had requested a leadership transfer to this replica. Blocks
     * while Ratis persists the new term.
     *
     * @param leader the node id of the leader to replace
     * @return false if that node is no longer the leader, or if this replica has none of its entries
     */
    public boolean startElection(String leader) throws IOException {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        if (last == null) {
            return false;
        }
        RaftRpcRequestProto request = RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftPeerId.valueOf(leader).toByteString())
                .setReplyId(division.getId().toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                        division.getMemberId().getGroupId()))
                .build();
        return division.getRaftServer()
                .startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(request)
                        .setLeaderLastEntry(last.toProto())
                        .build())
                .getServerReply()
                .getSuccess();
    }

    public List<RaftPeer> peers() {
        return List.copyOf(division.getRaftConf().getCurrentPeers());
    }

    public long appliedIndex() {
        return division.getInfo().getLastAppliedIndex();
    }

    /** Returns the index of the last entry in the latest snapshot; -1 before the first snapshot. */
    public long snapshotIndex() {
        SnapshotInfo latest = machine.ratis().getLatestSnapshot();
        return latest == null ? -1 : latest.getIndex();
    }

    public LifeCycle.State lifeCycle() {
        return division.getInfo().getLifeCycleState();
    }

    public GroupState state() {
        return new GroupState(segment, true, isLeaderReady(), persistedTerm(), leader(), members(), condition());
    }

    /**
     * Returns the node ids of the voting replicas. During a configuration change the list has both the old and the new
     * ones, because a leadership check needs them all.
     */
    public List<String> members() {
        return division.getRaftConf().getAllPeers().stream()
                .map(peer -> peer.getId().toString())
                .toList();
    }

    private Condition condition() {
        LifeCycle.State state = lifeCycle();
        if (stopReason != null || state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION) {
            return Condition.STOPPED;
        }
        if (machine.installing() || state.isPausingOrPaused()) {
            return Condition.INSTALLING;
        }
        return state == LifeCycle.State.RUNNING ? Condition.LIVE : Condition.STARTING;
    }
}
