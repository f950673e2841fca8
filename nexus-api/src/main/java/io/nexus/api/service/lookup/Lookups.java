package io.nexus.api.service.lookup;

import io.nexus.api.service.HistoryQuery;
import io.nexus.api.service.ReadConsistency;
import io.nexus.api.service.history.HistoryResult;
import io.nexus.api.service.history.UnitReader;
import io.nexus.api.service.history.UnitView;
import io.nexus.api.service.read.ConsistencyWaiter;
import io.nexus.api.service.read.LookupResult;
import io.nexus.api.service.read.ReadPosition;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Answers from this node's own store. Never blocks; futures fail with
 * {@link io.nexus.api.error.ProblemException}: STALE_READ, OWNER_UNREACHABLE (not in the local store and the owner
 * could not be asked), WRITE_LOST (a token of a lost branch), INVALID_FIELD (a token that no owner gave). An empty answer
 * is only given when every owner concerned agreed. What a caller demands holds together: the write, the bound and the
 * owner's word.
 */
public interface Lookups extends ConsistencyWaiter {
    /** A segment without an exact match answers with the next of {@link Ids#spellings} that it has. */
    CompletableFuture<LookupResult> bySubscriber(
            String subscriber, @Nullable String poolId, ReadConsistency demand, long deadlineNanos);

    /**
     * What the subscriber holds in any of these pools, by one read of this node's own store on the calling thread. Nobody is
     * asked: empty where nothing is in memory, or not to be trusted.
     */
    Optional<LookupResult> atHand(String subscriber, List<String> poolIds);

    /** @param address full-length address or a prefix; finds the allocation that contains it */
    CompletableFuture<LookupResult> byAddress(String space, Prefix address, ReadConsistency demand, long deadlineNanos);

    /** What exactly this subscriber id holds by this node's own store. Nobody is asked, also where nothing is found: it may be behind. */
    CompletableFuture<LookupResult> known(String subscriber);

    /** The spelling under which to allocate to a subscriber in these pools, by the local replicas. */
    CompletableFuture<String> spellingInUse(String subscriber, List<String> poolIds);

    /** Whether this node believes that it leads the segments of all these pools. No quorum has confirmed that. */
    default boolean leads(List<String> poolIds) {
        return false;
    }

    /**
     * Who had an address at some moment of a time span. Of what the store may not have yet, the owners are waited for; if
     * they cannot be asked, whoever is known here is told, with the store's age, but never that it was nobody.
     */
    CompletableFuture<HistoryResult> past(HistoryQuery question, ReadConsistency demand, long deadlineNanos);

    /**
     * Why an address is as it is; no units: no pool has it. Everything that was acknowledged before is taken into account,
     * unless an owner cannot be asked: then it is what this node knows, and its age is told.
     */
    CompletableFuture<Explanation> explain(String space, Prefix address, long deadlineNanos);

    /** What a subscriber has or may come back to, and why; as fresh as that of an address. */
    CompletableFuture<Explanation> explain(String subscriber, long deadlineNanos);

    /** What is reserved in the pool, from this node's own store. */
    CompletableFuture<List<UnitReader.Reservation>> reservations(PoolEntry pool);

    /** @param asOf how fresh, for each segment that was read */
    record Explanation(List<UnitView> units, List<ReadPosition> asOf) {}

    /**
     * Runs a task that makes many lookups on a thread for lookups, on which each of them then reads at once: handing each
     * over would cost more than it takes. Throws {@link io.nexus.api.error.ProblemException} OVERLOADED if there is too
     * much to do already.
     */
    void together(Runnable lookups);
}
