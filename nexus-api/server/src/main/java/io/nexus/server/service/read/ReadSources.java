package io.nexus.server.service.read;

import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.LeadershipCheck;
import io.nexus.cluster.membership.ReplicaIntegrity;
import io.nexus.cluster.membership.heartbeat.TermReports;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.storage.NodeStore;
import java.util.function.IntToLongFunction;

/**
 * The node components that reads depend on. {@code directory} and {@code waiters} must receive every change set.
 *
 * @param integrity the reads of a segment whose local replica is not intact go to its leader
 * @param outageTimeoutNanos see {@link io.nexus.cluster.raft.CommandRouter#outageTimeoutNanos}
 */
public record ReadSources(
        NodeStore store,
        PoolDirectory directory,
        PositionWaiters waiters,
        ClusterView cluster,
        RaftGroupView raftGroups,
        LeadershipCheck leadershipCheck,
        TermReports termReports,
        Peers peers,
        ReplicaIntegrity integrity,
        IntToLongFunction outageTimeoutNanos) {}
