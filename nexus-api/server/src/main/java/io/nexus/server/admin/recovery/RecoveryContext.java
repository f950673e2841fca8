package io.nexus.server.admin.recovery;

import io.nexus.cluster.membership.PeerReports;
import io.nexus.cluster.membership.ReplicaIntegrity;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.cluster.raft.RaftGroupControl;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.raft.group.RecoveryGroupAccess;
import io.nexus.cluster.replication.FeedListener;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.server.service.cluster.UpgradeService;
import io.nexus.statemachine.storage.NodeStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.IntFunction;

/**
 * The components of a node that recovery uses.
 *
 * @param control creates and removes Raft groups, and stops the feed from writing to a segment before its group starts
 * @param router submits commands to the leader of a segment
 * @param reports the last heartbeat of each peer, including peers that have since failed
 * @param raftDirectory holds the directories of the Raft groups
 * @param genesis the position of a segment before its first log entry
 * @param listener is notified when a staged copy replaces the rows of a segment
 * @param stepDownTime the time within which a leader without a quorum steps down
 */
public record RecoveryContext(
        String selfId,
        TopologyTracker topology,
        Peers peers,
        NodeStore store,
        RaftGroupView groups,
        RecoveryGroupAccess logs,
        RaftGroupControl control,
        CommandRouter router,
        UpgradeService upgrades,
        PeerReports reports,
        ReplicaIntegrity integrity,
        Incarnations incarnations,
        RecoveryFiles files,
        Path raftDirectory,
        IntFunction<Position> genesis,
        FeedListener listener,
        Duration stepDownTime) {}
