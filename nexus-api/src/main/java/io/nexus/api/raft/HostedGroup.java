package io.nexus.api.raft;

import io.nexus.api.raft.RaftGroupLog.Standing;
import io.nexus.api.raft.RaftGroupView.Condition;
import io.nexus.api.raft.RaftGroupView.GroupState;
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

/** A group that runs on this node: Ratis' division and our state machine. Thread-safe, never blocks. */
public final class HostedGroup {
    private final int segment;
    private final RaftServer.Division division;
    private final StateMachineFactory.Machine machine;
    private volatile @Nullable String stoppedBecause;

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

    /** The group does not serve any more until the node is started again. */
    public void stop(String because) {
        stoppedBecause = because;
    }

    public @Nullable String stoppedBecause() {
        return stoppedBecause;
    }

    public boolean leads() {
        return division.getInfo().isLeader();
    }

    public boolean ready() {
        return standing() == Standing.READY;
    }

    public Standing standing() {
        DivisionInfo info = division.getInfo();
        if (stoppedBecause != null || !info.getLifeCycleState().isRunning()) {
            return Standing.CLOSED;
        }
        if (!info.isLeader()) {
            return Standing.NOT_LEADER;
        }
        return info.isLeaderReady() && !machine.installing() ? Standing.READY : Standing.NOT_READY;
    }

    public @Nullable String leader() {
        RaftPeerId leader = division.getInfo().getLeaderId();
        return leader == null ? null : leader.toString();
    }

    /** The latest term that Ratis knows, be it only heard of. Grows over all incarnations of the segment. */
    public long heardTerm() {
        return GroupIds.term(incarnation(), division.getInfo().getCurrentTerm());
    }

    /**
     * The term that is on disk. It is what others are told: a member whose disk is full hears of later ones, but has no
     * part in them, and must not be taken for one that forgot them when it starts again.
     */
    private long term() {
        return GroupIds.term(incarnation(), vote().getTerm());
    }

    /** The last term and vote that Ratis wrote. */
    public RaftStorageMetadata vote() {
        try {
            return division.getRaftStorage().getMetadataFile().getMetadata();
        } catch (IOException e) {
            throw new UncheckedIOException("segment " + segment + " was never opened", e);
        }
    }

    /** Members that answered this leader's last appends within the time; nobody where another one leads. */
    public Set<String> answeredWithin(Duration time) {
        RoleInfoProto role = division.getInfo().getRoleInfoProto();
        return role.getLeaderInfo().getFollowerInfoList().stream()
                .filter(member -> member.getLastRpcElapsedTimeMs() <= time.toMillis())
                .map(member -> RaftPeerId.valueOf(member.getId().getId()).toString())
                .collect(Collectors.toSet());
    }

    public int incarnation() {
        return GroupIds.incarnation(division.getMemberId().getGroupId());
    }

    /** Index of the last entry in this member's log, committed or not. */
    public long logEnd() {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        return last == null ? -1 : last.getIndex();
    }

    /** The term of that entry, larger in every later incarnation of the segment. */
    public long logEndTerm() {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        return GroupIds.term(incarnation(), last == null ? 0 : last.getTerm());
    }

    /**
     * This member stands for election at once, as if its leader had asked for it in order to hand over. Ratis writes the
     * new term to the disk meanwhile.
     *
     * @param leader the one to succeed
     * @return false if it is not the leader any more, or this member has none of its entries
     */
    public boolean stand(String leader) throws IOException {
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

    /** Index of the last entry that need not be replayed; -1 before the first snapshot. */
    public long snapshotIndex() {
        SnapshotInfo latest = machine.ratis().getLatestSnapshot();
        return latest == null ? -1 : latest.getIndex();
    }

    public LifeCycle.State lifeCycle() {
        return division.getInfo().getLifeCycleState();
    }

    public GroupState state() {
        return new GroupState(segment, true, ready(), term(), leader(), members(), condition());
    }

    /** Old and new ones while a change is under way: a proof of leadership needs them all. */
    public List<String> members() {
        return division.getRaftConf().getAllPeers().stream()
                .map(peer -> peer.getId().toString())
                .toList();
    }

    private Condition condition() {
        LifeCycle.State state = lifeCycle();
        if (stoppedBecause != null || state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION) {
            return Condition.STOPPED;
        }
        if (machine.installing() || state.isPausingOrPaused()) {
            return Condition.INSTALLING;
        }
        return state == LifeCycle.State.RUNNING ? Condition.LIVE : Condition.STARTING;
    }
}
