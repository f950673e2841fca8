package io.nexus.server.service.read;

import io.nexus.server.service.ReadConsistency;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Delays a read of many rows until the local replicas meet its consistency requirement. Never blocks. */
public interface ConsistencyWaiter {
    /**
     * Waits until the local replicas of the segments and of the catalogue meet the requirement. Fails with STALE_READ
     * if a replica does not catch up in time.
     *
     * @param segments supplies the segments that will be read, according to the local directory; called again as the
     *     catalogue catches up. An empty set means that this node does not know the requested pool or pool group.
     *     Include the meta segment if the catalogue determines which pools are read, because the token's write may then
     *     be in a pool that this node does not know yet.
     * @return for each segment that had to be checked with its leader, the local {@link System#nanoTime} as of which
     *     its replica has every acknowledged write
     */
    CompletableFuture<Map<Integer, Long>> awaitConsistency(
            ReadConsistency consistency, Supplier<Set<Integer>> segments, long deadlineNanos);
}
