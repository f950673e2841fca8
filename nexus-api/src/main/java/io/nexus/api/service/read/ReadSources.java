package io.nexus.api.service.read;

import io.nexus.api.cluster.ClusterView;
import io.nexus.api.cluster.LeadershipCheck;
import io.nexus.api.peer.Peers;
import io.nexus.api.raft.RaftGroupView;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.statemachine.storage.NodeStore;
import java.util.function.IntPredicate;

/**
 * Where the answers come from. {@code waiters} and {@code directory} must hear of every step.
 *
 * @param intact false for a segment whose copy here is suspect or being replaced: the owner is asked for it
 */
public record ReadSources(
        NodeStore store,
        PoolDirectory directory,
        PositionWaiters waiters,
        ClusterView cluster,
        RaftGroupView groups,
        LeadershipCheck proof,
        Peers peers,
        IntPredicate intact) {}
