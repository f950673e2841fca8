package io.nexus.api.cluster.placement;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One thing to do with a group.
 *
 * @param what in words for the log and the operator
 * @param isOfOthers it changes the members of a group that this node leads, and does not keep it from its own part
 */
record SeatOperation(String what, int segment, boolean isOfOthers, Supplier<CompletableFuture<?>> start) {
    SeatOperation(String what, int segment, Supplier<CompletableFuture<?>> start) {
        this(what, segment, false, start);
    }

    static SeatOperation ofOthers(String what, int segment, Supplier<CompletableFuture<?>> start) {
        return new SeatOperation(what, segment, true, start);
    }
}
