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

/** Lookups with what callers wrote checked, and with what a gateway needs to know of the pool. Never blocks. */
public final class LookupService {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final Lookups lookups;
    private final PoolGroupLookups grouped;
    private final PoolDirectory directory;
    private final String selfId;

    /** @param selfId this node's id, told with each answer */
    public LookupService(Lookups lookups, PoolResolver resolver, PoolDirectory directory, String selfId) {
        this.lookups = lookups;
        this.grouped = new PoolGroupLookups(lookups, resolver);
        this.directory = directory;
        this.selfId = selfId;
    }

    /**
     * What a lookup found.
     *
     * @param holdings IPv4 before IPv6, newest first; empty only if every owner concerned agreed
     */
    public record Found(List<AllocationView> holdings, List<ReadPosition> asOf, String answeredBy) {
        /** The answer is at most this old, in milliseconds; -1: unknown. */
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
     * What the subscriber holds, under the most exact spelling of its id that holds anything.
     *
     * @param poolId of a pool or a group; null: in all pools
     */
    public CompletableFuture<Found> bySubscriber(
            String subscriber, @Nullable String poolId, Requests.Freshness freshness, long deadlineNanos) {
        boolean isFilling = isFilling(poolId); // as of before it is looked for
        return guarded(() -> grouped.bySubscriber(
                        RequestValidator.subscriber(subscriber),
                        poolId == null ? null : RequestValidator.pool("pool_id", poolId),
                        RequestValidator.consistency(freshness),
                        deadlineNanos))
                .thenApply(answer -> found(answer, isFilling).requestedAs(subscriber));
    }

    /** What the subscriber holds as far as this node knows: no owner is waited for, also where nothing is found. */
    public CompletableFuture<List<AllocationView>> known(String subscriber) {
        return guarded(() -> lookups.known(RequestValidator.subscriber(subscriber)))
                .thenApply(this::holdings);
    }

    /**
     * Whose the address is: the allocation that contains it. Fails with INVALID_FIELD for a prefix that several may have a
     * part of.
     *
     * @param space empty: the default space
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
     * Who had an address, and when, and for whom it was reserved.
     *
     * @param tenures in order of time
     * @param reservations for whom, in order of time: nobody had it by that
     * @param truncated there were more: ask for a shorter time
     * @param knownFromMillis what ended before is not kept any more; 0: nothing was there to forget
     */
    public record WhoHad(
            List<HistoryEntry> tenures,
            List<ReservationPeriod> reservations,
            boolean truncated,
            List<ReadPosition> asOf,
            String answeredBy,
            long knownFromMillis) {}

    /**
     * Who had the address at some moment of the time span, and for whom it was reserved. Fails with OWNER_UNREACHABLE where
     * nobody is known to have had it, and the owner may know somebody.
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
     * Why things are as they are.
     *
     * @param units empty: no pool has the address, or the subscriber has nothing and no right to anything
     * @param outlooks for a subscriber in a pool: what it would be given there now
     */
    public record Explained(
            List<UnitView> units, List<DryRunResult> outlooks, List<ReadPosition> asOf, String answeredBy) {
        /** Only of the pools that these are about. */
        public Explained with(List<DryRunResult> further) {
            List<UnitView> there = units.stream()
                    .filter(unit -> further.stream()
                            .anyMatch(outlook -> outlook.poolId().equals(unit.poolId())))
                    .toList();
            return new Explained(there, further, asOf, answeredBy);
        }
    }

    /**
     * Why the address is as it is. Fails with INVALID_FIELD for a prefix that several may have a part of.
     *
     * @param space empty: the default space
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

    /** What is reserved in a pool. */
    public CompletableFuture<List<UnitReader.Reservation>> reservations(String poolId) {
        return guarded(() -> {
            PoolEntry pool = directory.byId(RequestValidator.pool("pool_id", poolId));
            if (pool == null) {
                throw new Problem(Reason.NO_SUCH_POOL, "there is no pool " + poolId, "pool_id", null).exception();
            }
            return lookups.reservations(pool);
        });
    }

    /** @param poolId of a pool or a group; null: all pools */
    private boolean isFilling(@Nullable String poolId) {
        return directory.isFilling(null) && directory.isFilling(poolId == null ? null : directory.byId(poolId));
    }

    private boolean isFilling(String space, String ip) {
        if (!directory.isFilling(null)) {
            return false; // nearly always
        }
        Parsed<Prefix> address = AddressText.parseAddressOrPrefix(ip);
        PoolEntry pool = address.isOk()
                ? directory.containing(space.isEmpty() ? PoolSpec.DEFAULT_SPACE : space, address.get())
                : null;
        return pool != null && directory.isFilling(pool);
    }

    /** Of what was not found, by the pools that this node knows now that the owners were asked. */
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

    /** @param isFilling that nothing was found says nothing yet */
    private Found found(LookupResult answer, boolean isFilling) {
        if (answer.allocations().isEmpty() && isFilling) {
            throw Problem.retry(
                            Reason.SEGMENT_RECOVERING,
                            RETRY_AFTER,
                            "a pool is coming back from a backup, and it is not known yet who has what: try again")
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
