package io.nexus.api.service.read;

import io.nexus.api.service.ReadConsistency;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Delays a read of many rows until the local replicas meet its consistency requirement. Never blocks. */
public interface ConsistencyWaiter {
    /**
     * Waits until this node's copies are as fresh as is demanded, for answers that are read from many rows of them. Fails with
     * STALE_READ too where a copy does not get there.
     *
     * @param segments that will be read, as far as this node knows by now. None: what is asked for is not known here, and may be
     *     elsewhere. The catalogue has to be as fresh in any case; where it is one of them, it says which pools are read, and the
     *     write that is named may be in one that this node has not heard of
     * @return since when copies are level with their owners, by this node's nanoTime: those that had to be compared
     */
    CompletableFuture<Map<Integer, Long>> level(
            ReadConsistency demand, Supplier<Set<Integer>> segments, long deadlineNanos);
}
