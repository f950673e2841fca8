package io.nexus.server.radius.disconnect;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SubscriberHash;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the sessions of leases in the caller's pools. Every read is linearizable, because a stale replica could show a
 * session whose id the BNG has reused. Thread-safe; never blocks. Futures fail with a {@code ProblemException}.
 */
public final class SessionFinder {
    private static final int SESSIONS_PER_SUBSCRIBER_MAX = 1_000;
    private static final int UNITS_PER_PAGE = 256;

    private final ReplicaFreshness replicas;
    private final Executor executor;

    /**
     * Creates the finder.
     *
     * @param executor may block on disk
     */
    public SessionFinder(ReplicaFreshness replicas, Executor executor) {
        this.replicas = replicas;
        this.executor = executor;
    }

    /**
     * A part of a list of sessions.
     *
     * @param nextUnit where the next page starts; 0 if there is none
     */
    public record Page(List<LeaseSession> sessions, long nextUnit) {}

    /** Returns each of the subscriber's sessions once, with its IPv4 lease if it has one. On the API, each lease is a session. */
    public CompletableFuture<Page> ofSubscriber(String subscriber, CallContext context) {
        return read(() -> context.directory().all().stream(), context, () -> {
            RequestValidator.throwIfInvalid("subscriber_id", Ids.subscriberProblem(subscriber));
            List<LeaseSession> sessions = Ids.spellings(subscriber).stream()
                    .map(spelling -> ofSpelling(spelling, context))
                    .filter(found -> !found.isEmpty())
                    .findFirst()
                    .orElse(List.of());
            if (sessions.size() > SESSIONS_PER_SUBSCRIBER_MAX) {
                throw Problem.field(
                                "subscriber_id",
                                "The subscriber has more than %d sessions. Select them by address.",
                                SESSIONS_PER_SUBSCRIBER_MAX)
                        .exception();
            }
            return new Page(sessions, 0);
        });
    }

    private List<LeaseSession> ofSpelling(String subscriber, CallContext context) {
        List<LeaseSession> found = new ArrayList<>();
        replicas.store().holdings(SubscriberHash.of(subscriber), (segment, key, value) -> {
            PoolEntry pool = context.directory().byInstance(RowKeys.instance(key));
            if (pool != null) {
                found.addAll(sessions(pool, RowKeys.unit(key), value, context));
            }
        });
        found.removeIf(
                session -> session.isInConflict() || !session.subscriber().equals(subscriber));
        found.sort(Comparator.comparing(LeaseSession::address));
        Set<List<Object>> seen = new HashSet<>();
        found.removeIf(session -> session.onApi() == null
                && !seen.add(List.of(
                        session.entry().bng(),
                        session.entry().id().isEmpty()
                                ? session.entry().login()
                                : session.entry().id())));
        return found;
    }

    /** Returns the sessions of the lease that contains the address, including those in conflict with it. */
    public CompletableFuture<Page> atAddress(String ip, String space, CallContext context) {
        return Futures.guarded(() -> {
            Prefix address = RequestValidator.address(ip);
            String validSpace = RequestValidator.space(space);
            Supplier<@Nullable PoolEntry> pool = () -> context.directory().containing(validSpace, address);
            return read(
                    () -> Stream.ofNullable(pool.get()), context, () -> new Page(at(pool.get(), address, context), 0));
        });
    }

    /** Returns a page of a pool's sessions. The pool must be draining, or its subscribers would return to it. */
    public CompletableFuture<Page> inDrainingPool(String poolId, long fromUnit, CallContext context) {
        return read(() -> Stream.ofNullable(context.directory().byId(poolId)), context, () -> {
            PoolEntry pool = pool(poolId, context);
            if (!pool.spec().terms().draining()) {
                throw Problem.field(
                                "pool_id",
                                "Pool %s is not draining, so its subscribers would get its addresses again.",
                                poolId)
                        .exception();
            }
            if (fromUnit < 0 || fromUnit >= AddressPlan.UNITS_MAX) {
                throw Problem.field("from_unit", "is not the next_unit of a page.")
                        .exception();
            }
            return page(pool, fromUnit, context);
        });
    }

    private Page page(PoolEntry pool, long fromUnit, CallContext context) {
        List<LeaseSession> found = new ArrayList<>();
        List<Long> units = new ArrayList<>();
        replicas.store()
                .segment(pool.segment())
                .scan(
                        RowKeys.allocationsOf(pool.instance()),
                        RowKeys.allocation(pool.instance(), fromUnit),
                        (key, value) -> {
                            units.add(RowKeys.unit(key));
                            if (units.size() > UNITS_PER_PAGE) {
                                return false;
                            }
                            found.addAll(sessions(pool, RowKeys.unit(key), value, context));
                            return true;
                        });
        return new Page(found, units.size() > UNITS_PER_PAGE ? units.get(UNITS_PER_PAGE) : 0);
    }

    /** Returns the session with this key, or an empty list if its lease no longer lists it. */
    CompletableFuture<List<LeaseSession>> withKey(LeaseSession.SessionKey key, CallContext context) {
        return read(
                () -> Stream.ofNullable(context.directory().byId(key.poolId())),
                context,
                () -> at(pool(key.poolId(), context), RequestValidator.address(key.ip()), context).stream()
                        .filter(session -> session.key().equals(key))
                        .toList());
    }

    private static PoolEntry pool(String poolId, CallContext context) {
        PoolEntry pool = context.directory().byId(RequestValidator.pool("pool_id", poolId));
        if (pool == null) {
            context.scope().requireTarget(poolId);
            throw PoolResolver.noSuchPool("pool_id", poolId);
        }
        return pool;
    }

    private List<LeaseSession> at(@Nullable PoolEntry pool, Prefix address, CallContext context) {
        OptionalLong unit = pool == null ? OptionalLong.empty() : AddressPlan.unitContaining(pool.spec(), address);
        if (pool == null || unit.isEmpty()) {
            return List.of();
        }
        byte[] row =
                replicas.store().segment(pool.segment()).get(RowKeys.allocation(pool.instance(), unit.getAsLong()));
        return row == null ? List.of() : sessions(pool, unit.getAsLong(), row, context);
    }

    private List<LeaseSession> sessions(PoolEntry pool, long unit, byte[] row, CallContext context) {
        if (!(UnitRow.decode(row) instanceof AllocationRow lease)
                || CutoffsRow.in(replicas.store().segment(pool.segment()), pool.instance())
                                .of(lease)
                        != null) {
            return List.of();
        }
        List<AccountingSession> entries = lease.usage().sessions();
        Stream<LeaseSession> radius = entries.stream()
                .filter(entry -> entry.state() != State.STOPPED && !endsWithParent(entry, entries))
                .filter(entry -> !context.scope().hasForeignRealm(entry))
                .map(entry -> new LeaseSession(
                        pool,
                        AddressPlan.prefix(pool.spec(), unit),
                        entry.state() == State.FOREIGN
                                ? entry.related()
                                : lease.holder().subscriber(),
                        entry,
                        context.scope().allowsSession(entry, lease.holder().subscriber())));
        return Stream.concat(radius, LeaseSession.ofApi(pool, AddressPlan.prefix(pool.spec(), unit), lease).stream())
                .toList();
    }

    /** A service session needs no request of its own if its parent session gets one. */
    private static boolean endsWithParent(AccountingSession entry, List<AccountingSession> entries) {
        return entry.state() == State.OPEN
                && entry.links() == 0
                && !entry.related().isEmpty()
                && entries.stream()
                        .anyMatch(parent -> parent.state() == State.OPEN
                                && parent.id().equals(entry.related())
                                && parent.isAt(entry.bng()));
    }

    private <T> CompletableFuture<T> read(Supplier<Stream<PoolEntry>> pools, CallContext context, Supplier<T> reader) {
        Supplier<Set<Integer>> segments = () -> ReplicaFreshness.segmentsOf(pools.get());
        return replicas.await(Requests.Freshness.LINEARIZABLE, true, segments, context.deadlineNanos())
                .thenApplyAsync(caughtUp -> reader.get(), executor);
    }
}
