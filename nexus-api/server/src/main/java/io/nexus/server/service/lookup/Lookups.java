package io.nexus.server.service.lookup;

import io.nexus.server.service.HistoryQuery;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.history.HistoryResult;
import io.nexus.server.service.history.ReservationScan;
import io.nexus.server.service.history.UnitReader;
import io.nexus.server.service.history.UnitView;
import io.nexus.server.service.read.ConsistencyWaiter;
import io.nexus.server.service.read.LookupResult;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Looks up allocations, their history and the state of addresses.
 *
 * <p>A lookup finds only what is in the caller's scope. Lookups by subscriber or address return an empty result only if the leaders of all relevant segments confirm it.
 * No method blocks. Futures fail with a {@link io.nexus.cluster.error.ProblemException}:
 *
 * <ul>
 *   <li>STALE_READ if the required freshness cannot be reached;
 *   <li>OWNER_UNREACHABLE if the read needs a leader that is unavailable;
 *   <li>WRITE_LOST if a recovery may have discarded the write of the consistency token;
 *   <li>INVALID_FIELD if no leader issued the token.
 * </ul>
 */
public interface Lookups extends ConsistencyWaiter {
    /**
     * Finds a subscriber's allocations. A segment without an exact match returns those of the first other spelling that
     * it has; see {@link Ids#spellings}.
     */
    CompletableFuture<LookupResult> bySubscriber(
            String subscriber, @Nullable String poolId, ReadConsistency consistency, CallContext context);

    /**
     * Finds a subscriber's allocations in the given pools with one in-memory read on the calling thread. The result is
     * empty if nothing is found in memory or a replica is not intact; no leader is asked.
     */
    Optional<LookupResult> bySubscriberCached(String subscriber, List<String> poolIds, CallContext context);

    /** Finds the allocation that contains a full-length address or a prefix. */
    CompletableFuture<LookupResult> byAddress(
            String space, Prefix address, ReadConsistency consistency, CallContext context);

    /**
     * Finds the allocations of exactly this subscriber id in the local replicas, which may lag. Never asks a leader.
     */
    CompletableFuture<LookupResult> bySubscriberLocal(String subscriber, CallContext context);

    /** Returns the spelling under which to allocate to a subscriber in these pools, according to the local replicas. */
    CompletableFuture<String> spellingInUse(String subscriber, List<String> poolIds, CallContext context);

    /**
     * Returns whether this node believes that it leads the segments of all these pools. No quorum has confirmed that.
     */
    default boolean leads(List<String> poolIds) {
        return false;
    }

    /**
     * Finds the holders of an address during a time range. If the local replicas may lack entries, the lookup waits for
     * a read barrier. If the barrier fails, it returns the locally known holders with their staleness, but never an
     * empty result.
     */
    CompletableFuture<HistoryResult> history(HistoryQuery query, ReadConsistency consistency, CallContext context);

    /**
     * Explains the state of an address; the result has no units if no pool contains it. The result includes every
     * acknowledged write, unless a leader is unreachable; it then shows the local state and its staleness.
     */
    CompletableFuture<Explanation> explain(String space, Prefix address, CallContext context);

    /** Explains the addresses that a subscriber holds or may reclaim, as fresh as the explanation of an address. */
    CompletableFuture<Explanation> explain(String subscriber, CallContext context);

    /** Lists the pool's reservations from the local replica. */
    CompletableFuture<List<UnitReader.Reservation>> reservations(
            PoolEntry pool, ReservationScan scan, CallContext context);

    /** The state of some addresses, and the position of each segment that was read. */
    record Explanation(List<UnitView> units, List<ReadPosition> asOf) {}

    /**
     * Runs a task on a lookup thread. The lookups that the task starts then read the store inline, because a thread
     * handoff for each would cost more than the read. Throws a {@link io.nexus.cluster.error.ProblemException} with
     * OVERLOADED if the queue is full.
     */
    void runBatch(Runnable task);
}
