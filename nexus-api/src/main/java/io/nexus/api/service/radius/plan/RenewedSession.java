package io.nexus.api.service.radius.plan;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.api.service.radius.packet.PacketIdentity;
import io.nexus.api.service.read.StoredUnit;
import io.nexus.statemachine.allocator.session.SessionRenewals;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The running session whose address an Access-Request names, as the local replica shows it; see {@link SessionRenewals}. Pure.
 *
 * @param unit the row of that address
 */
record RenewedSession(StoredUnit unit, AccountingSession session) {
    private static final Comparator<AccountingSession> ORDER =
            Comparator.comparing(AccountingSession::isReporting).thenComparingLong(AccountingSession::seenAtMillis);

    /** Returns the session that has reported last, or else the latest waiting login, or null if the request renews none. */
    static @Nullable RenewedSession find(LoginPlan.Request request) {
        List<Prefix> named = namedAddresses(request);
        PacketIdentity identity = request.identity();
        RenewedSession latest = null;
        for (StoredUnit unit : request.subscriber().units()) {
            if (any(named, address -> unit.prefix().contains(address)) && LoginPlan.mayBeInUse(unit)) {
                for (AccountingSession session : SessionRenewals.renewable(
                        Objects.requireNonNull(unit.lastLease()).usage(), identity.bng(), identity.line())) {
                    if (latest == null || ORDER.compare(session, latest.session) >= 0) {
                        latest = new RenewedSession(unit, session);
                    }
                }
            }
        }
        return latest;
    }

    /** Returns the login's pools that contain a named address. A replica that lags may lack the session's Start or its Stop. */
    static List<String> poolsToAwait(LoginPlan.Request request) {
        List<Prefix> named = namedAddresses(request);
        return named.isEmpty()
                ? List.of()
                : request.policy().sources().stream()
                        .flatMap(source ->
                                filter(
                                        source.poolIds(),
                                        id -> contains(request.directory().byId(id), named))
                                        .stream())
                        .toList();
    }

    /** A request with a session id says itself which session it belongs to, so its addresses are only hints. */
    private static List<Prefix> namedAddresses(LoginPlan.Request request) {
        return request.allowsRenewal() && request.identity().sessionId().isEmpty()
                ? request.packet().addresses()
                : List.of();
    }

    private static boolean contains(@Nullable PoolEntry pool, List<Prefix> addresses) {
        return pool != null && any(addresses, address -> pool.spec().cidr().contains(address));
    }

    String id() {
        return SessionRenewals.idOf(session);
    }

    /** False if the session has not reported or its lease has ended, so that the request leaves a waiting login. */
    boolean isRunning() {
        return session.isReporting() && unit.lineLease() != null;
    }

    /**
     * Returns the number for the Class attribute. The BNG may go on with the Class of any Access-Accept of the session, so all
     * must have the same number, even if the session was learnt from accounting and has none yet.
     */
    long loginNumber(LoginPlan.Request request) {
        return session.login() != 0
                ? session.login()
                : request.identity().hashAtBng(request.subscriber().id(), session.id());
    }
}
