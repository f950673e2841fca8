package io.nexus.cluster.membership;

import java.util.concurrent.CompletableFuture;

/**
 * Confirms that this node still leads a Raft group, as the Raft paper requires before a read-only request is answered.
 * A majority of the voting replicas must report, after the call, that their current term is still this leader's term.
 * Ratis's own linearizable reads do not guarantee this for a leader that has been partitioned.
 */
@FunctionalInterface
public interface LeadershipCheck {
    /**
     * Completes with true when a majority has confirmed the term in a round that began after this call. Completes with
     * false if this node does not lead the segment or no majority replies within a second. Never completes
     * exceptionally. Concurrent calls share rounds.
     */
    CompletableFuture<Boolean> confirm(int segment);
}
