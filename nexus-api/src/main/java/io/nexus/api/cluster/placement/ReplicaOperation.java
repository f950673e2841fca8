package io.nexus.api.cluster.placement;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One operation on a Raft group, which {@link ReplicaReconciler} runs.
 *
 * @param what a verb phrase that describes the operation, for the log and for status
 * @param isOfOthers true if the operation changes the configuration or leader of a group that this node leads; its
 *     failure is then a warning and does not affect this node's readiness
 */
record ReplicaOperation(String what, int segment, boolean isOfOthers, Supplier<CompletableFuture<?>> start) {
    ReplicaOperation(String what, int segment, Supplier<CompletableFuture<?>> start) {
        this(what, segment, false, start);
    }

    static ReplicaOperation ofOthers(String what, int segment, Supplier<CompletableFuture<?>> start) {
        return new ReplicaOperation(what, segment, true, start);
    }
}
