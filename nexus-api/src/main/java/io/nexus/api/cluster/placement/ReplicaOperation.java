package io.nexus.api.cluster.placement;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One thing to do with a group.
 *
 * @param what in words for the log and the operator
 * @param isOfOthers it changes the members of a group that this node leads, and does not keep it from its own part
 */
record ReplicaOperation(String what, int segment, boolean isOfOthers, Supplier<CompletableFuture<?>> start) {
    ReplicaOperation(String what, int segment, Supplier<CompletableFuture<?>> start) {
        this(what, segment, false, start);
    }

    static ReplicaOperation ofOthers(String what, int segment, Supplier<CompletableFuture<?>> start) {
        return new ReplicaOperation(what, segment, true, start);
    }
}
