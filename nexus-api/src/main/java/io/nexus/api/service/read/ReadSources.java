package io.nexus.api.service.read;

import io.nexus.api.cluster.ClusterView;
import io.nexus.api.cluster.LeadershipCheck;
import io.nexus.api.cluster.ReplicaIntegrity;
import io.nexus.api.peer.Peers;
import io.nexus.api.raft.RaftGroupView;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.statemachine.storage.NodeStore;
import java.util.function.IntToLongFunction;

/**
 * The node components that reads depend on. {@code directory} and {@code waiters} must receive every change set.
 *
 * @param integrity the reads of a segment whose local replica is not intact go to its leader
 * @param outageTimeoutNanos see {@link io.nexus.api.raft.CommandRouter#outageTimeoutNanos}
 */
public record ReadSources(
        NodeStore store,
        PoolDirectory directory,
        PositionWaiters waiters,
        ClusterView cluster,
        RaftGroupView raftGroups,
        LeadershipCheck leadershipCheck,
        Peers peers,
        ReplicaIntegrity integrity,
        IntToLongFunction outageTimeoutNanos) {}
