package io.nexus.cluster.membership.placement;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One operation on a Raft group, which {@link ReplicaReconciler} runs.
 *
 * @param description a verb phrase that describes the operation, for the log and for status
 * @param isReconfiguration true if the operation changes the configuration or leader of a group that this node leads;
 *     its failure is then a warning and does not affect this node's readiness
 */
record ReplicaOperation(
        String description, int segment, boolean isReconfiguration, Supplier<CompletableFuture<?>> start) {
    ReplicaOperation(String description, int segment, Supplier<CompletableFuture<?>> start) {
        this(description, segment, false, start);
    }

    static ReplicaOperation reconfiguration(String description, int segment, Supplier<CompletableFuture<?>> start) {
        return new ReplicaOperation(description, segment, true, start);
    }
}
