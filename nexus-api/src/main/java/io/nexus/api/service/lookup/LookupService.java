package io.nexus.api.service.lookup;

import static io.nexus.api.common.concurrent.Futures.guarded;

import io.nexus.api.error.Problem;
import io.nexus.api.service.AllocationView;
import io.nexus.api.service.DryRunResult;
import io.nexus.api.service.RequestValidator;
import io.nexus.api.service.Requests;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.directory.PoolResolver;
import io.nexus.api.service.history.HistoryEntry;
import io.nexus.api.service.history.ReservationPeriod;
import io.nexus.api.service.history.UnitReader;
import io.nexus.api.service.history.UnitView;
import io.nexus.api.service.read.LookupResult;
import io.nexus.api.service.read.ReadPosition;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Serves the lookup requests of all transports. It validates a request, calls {@link Lookups}, and adds the pool
 * settings that a BNG needs to each allocation. Thread-safe; never blocks.
 */
public final class LookupService {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final Lookups lookups;
    private final PoolGroupLookups grouped;
    private final PoolDirectory directory;
    private final String selfId;

    /**
     * Creates the service.
     *
     * @param selfId this node's id, which each response reports
     */
    public LookupService(Lookups lookups, PoolResolver resolver, PoolDirectory directory, String selfId) {
        this.lookups = lookups;
        this.grouped = new PoolGroupLookups(lookups, resolver);
        this.directory = directory;
        this.selfId = selfId;
    }

    /**
     * The response to a lookup.
     *
     * @param holdings IPv4 before IPv6, then newest first; empty only if all relevant leaders confirmed that
     */
    public record Found(List<AllocationView> holdings, List<ReadPosition> asOf, String answeredBy) {
        /** Returns an upper bound on the age of the response, or -1 if it is unknown. */
        public long stalenessMillis() {
            return ReadPosition.stalenessMillis(asOf);
        }

        private Found requestedAs(String subscriber) {
            return holdings.isEmpty() || holdings.get(0).subscriber().equals(subscriber)
                    ? this
                    : new Found(
                            holdings.stream()
                                    .map(holding -> holding.requestedAs(subscriber))
                                    .toList(),
                            asOf,
                            answeredBy);
        }
    }

    /**
     * Finds a subscriber's allocations, under the closest spelling of its id that has any.
     *
     * @param poolId the id of a pool or pool group; null for all pools
     */
    public CompletableFuture<Found> bySubscriber(
            String subscriber, @Nullable String poolId, Requests.Freshness freshness, long deadlineNanos) {
        boolean isFilling = isFilling(poolId); // checked first, because a restore may finish during the lookup
        return guarded(() -> grouped.bySubscriber(
                        RequestValidator.subscriber(subscriber),
                        poolId == null ? null : RequestValidator.pool("pool_id", poolId),
                        RequestValidator.consistency(freshness),
                        deadlineNanos))
                .thenApply(answer -> found(answer, isFilling).requestedAs(subscriber));
    }

    /** Finds a subscriber's allocations in the local replicas. Never waits for a leader, even if nothing is found. */
    public CompletableFuture<List<AllocationView>> known(String subscriber) {
        return guarded(() -> lookups.known(RequestValidator.subscriber(subscriber)))
                .thenApply(this::holdings);
    }

    /**
     * Finds the allocation that contains an address or prefix. Fails with INVALID_FIELD for a prefix that spans several
     * units of a pool.
     *
     * @param space empty for the default address space
     */
    public CompletableFuture<Found> byAddress(
            String ip, String space, Requests.Freshness freshness, long deadlineNanos) {
        boolean isFilling = isFilling(space, ip);
        return guarded(() -> lookups.byAddress(
                        RequestValidator.space(space),
                        RequestValidator.address(ip),
                        RequestValidator.consistency(freshness),
                        deadlineNanos))
                .thenApply(answer -> {
                    if (answer.allocations().isEmpty()) {
                        requireNarrow(ip, space);
                    }
                    return found(answer, isFilling);
                });
    }

    /** Runs a task that makes many lookups; see {@link Lookups#together}. */
    public void together(Runnable many) {
        lookups.together(many);
    }

    /**
     * The response to a history lookup.
     *
     * @param tenures the holders, in chronological order
     * @param reservations in chronological order; a reservation does not imply that the address was allocated
     * @param truncated whether entries were omitted; the caller should query a shorter range
     * @param knownFromMillis entries that ended earlier are no longer retained; 0 if there is no such limit
     */
    public record WhoHad(
            List<HistoryEntry> tenures,
            List<ReservationPeriod> reservations,
            boolean truncated,
            List<ReadPosition> asOf,
            String answeredBy,
            long knownFromMillis) {}

    /**
     * Finds the holders and reservations of an address during a time range. Fails with OWNER_UNREACHABLE if the local
     * replica has no holder and cannot be confirmed to be current.
     */
    public CompletableFuture<WhoHad> whoHad(
            Requests.HistoryRequest past, Requests.Freshness freshness, long deadlineNanos) {
        return guarded(() -> lookups.past(
                        RequestValidator.historyQuery(past), RequestValidator.consistency(freshness), deadlineNanos))
                .thenApply(found -> new WhoHad(
                        found.tenures(),
                        found.reservations(),
                        found.truncated(),
                        found.asOf(),
                        selfId,
                        found.knownFromMillis()));
    }

    /**
     * The response to an explain request.
     *
     * @param units empty if no pool contains the address, or if the subscriber has no allocation, reservation or right
     *     to return
     * @param outlooks for a subscriber and a pool, the result that an allocate would have now
     */
    public record Explained(
            List<UnitView> units, List<DryRunResult> outlooks, List<ReadPosition> asOf, String answeredBy) {
        /** Adds dry runs and keeps only the units of their pools. */
        public Explained with(List<DryRunResult> further) {
            List<UnitView> there = units.stream()
                    .filter(unit -> further.stream()
                            .anyMatch(outlook -> outlook.poolId().equals(unit.poolId())))
                    .toList();
            return new Explained(there, further, asOf, answeredBy);
        }
    }

    /**
     * Explains the state of an address. Fails with INVALID_FIELD for a prefix that spans several units of a pool.
     *
     * @param space empty for the default address space
     */
    public CompletableFuture<Explained> explainAddress(String ip, String space, long deadlineNanos) {
        return guarded(() ->
                        lookups.explain(RequestValidator.space(space), RequestValidator.address(ip), deadlineNanos))
                .thenApply(found -> {
                    if (found.units().isEmpty()) {
                        requireNarrow(ip, space);
                    }
                    return explained(found);
                });
    }

    public CompletableFuture<Explained> explainSubscriber(String subscriber, long deadlineNanos) {
        return guarded(() -> lookups.explain(RequestValidator.subscriber(subscriber), deadlineNanos))
                .thenApply(this::explained);
    }

    private Explained explained(Lookups.Explanation found) {
        return new Explained(found.units(), List.of(), found.asOf(), selfId);
    }

    /** Lists the reservations of a pool. */
    public CompletableFuture<List<UnitReader.Reservation>> reservations(String poolId) {
        return guarded(() -> {
            PoolEntry pool = directory.byId(RequestValidator.pool("pool_id", poolId));
            if (pool == null) {
                throw PoolResolver.noSuchPool("pool_id", poolId);
            }
            return lookups.reservations(pool);
        });
    }

    /** Returns whether a relevant pool is being restored. For a pool group or null, every pool counts. */
    private boolean isFilling(@Nullable String poolId) {
        return directory.isFilling(null) && directory.isFilling(poolId == null ? null : directory.byId(poolId));
    }

    private boolean isFilling(String space, String ip) {
        if (!directory.isFilling(null)) {
            return false; // the usual case: no restore is in progress
        }
        Parsed<Prefix> address = AddressText.parseAddressOrPrefix(ip);
        PoolEntry pool = address.isOk()
                ? directory.containing(space.isEmpty() ? PoolSpec.DEFAULT_SPACE : space, address.get())
                : null;
        return pool != null && directory.isFilling(pool);
    }

    /**
     * Rejects a prefix that is wider than a unit of a pool that it overlaps. This runs after a miss, when the lookup
     * has already consulted the leaders and the directory is as current as it will get.
     */
    private void requireNarrow(String ip, String space) {
        Prefix asked = RequestValidator.address(ip);
        String spaceName = RequestValidator.space(space);
        if (asked.isAddress()) {
            return;
        }
        for (PoolEntry pool : directory.all()) {
            PoolSpec spec = pool.spec();
            if (asked.length() < spec.unitLength()
                    && spec.space().equals(spaceName)
                    && spec.addresses().overlaps(asked)) {
                throw RequestValidator.tooWide(asked, spec);
            }
        }
    }

    /**
     * @param isFilling whether a restore is in progress, which makes an empty result inconclusive
     */
    private Found found(LookupResult answer, boolean isFilling) {
        if (answer.allocations().isEmpty() && isFilling) {
            throw Problem.retry(
                            Reason.SEGMENT_RECOVERING,
                            RETRY_AFTER,
                            "A pool is being restored from a backup, and its allocations are not complete yet. Retry shortly.")
                    .exception();
        }
        return new Found(holdings(answer), answer.asOf(), selfId);
    }

    private List<AllocationView> holdings(LookupResult answer) {
        return answer.allocations().stream()
                .map(allocation -> new AllocationView(allocation, directory.byInstance(allocation.instance())))
                .toList();
    }
}
