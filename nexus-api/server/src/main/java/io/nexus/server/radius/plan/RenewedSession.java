package io.nexus.server.radius.plan;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.allocator.session.LineMatcher;
import io.nexus.statemachine.allocator.session.SessionRenewals;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The running session whose address an Access-Request names, as the local replica shows it; see {@link SessionRenewals}. Pure.
 *
 * @param unit the row of that address
 * @param session the session that has reported last, or else the latest waiting login
 * @param ids those of all sessions and waiting logins that the request may belong to
 * @param line the request's line, as the leaders compare it
 */
record RenewedSession(StoredUnit unit, AccountingSession session, List<String> ids, AccessLine line) {
    /** Returns null if the request renews no session. */
    static @Nullable RenewedSession find(LoginPlan.Request request) {
        List<Prefix> named = namedAddresses(request);
        PacketIdentity identity = request.identity();
        for (StoredUnit unit : request.subscriber().units()) {
            if (any(named, address -> unit.prefix().contains(address)) && LoginPlan.mayBeInUse(unit)) {
                LeaseUsage usage = Objects.requireNonNull(unit.lastLease()).usage();
                AccessLine line = comparedLine(request, usage);
                List<AccountingSession> entries = SessionRenewals.renewable(usage, identity.bng(), line);
                // A client renews long after its login. An earlier request may come from a second line with the same
                // static address.
                if (any(
                        entries,
                        entry -> !entry.isPending()
                                || request.nowMillis() - entry.seenAtMillis() >= LineMatcher.START_MILLIS_MAX)) {
                    return new RenewedSession(
                            unit,
                            Collections.max(entries, SessionRenewals.RECENCY),
                            entries.stream()
                                    .flatMap(entry -> SessionRenewals.idsOf(entry).stream())
                                    .distinct()
                                    .toList(),
                            line);
                }
            }
        }
        return null;
    }

    /**
     * RouterOS may number each request in NAS-Port, so a new value does not count against the lease's own Calling-Station-Id. Without
     * that id, NAS-Port may be all that tells two lines of the user name apart.
     */
    private static AccessLine comparedLine(LoginPlan.Request request, LeaseUsage usage) {
        AccessLine line = request.identity().line();
        LeaseUsage.Binding binding = usage.binding();
        return request.renewsWithNewNasPort()
                        && binding != null
                        && binding.line().hasSameStationId(line)
                        && AccessLine.differ(binding.line().nasPort(), line.nasPort())
                ? line.withoutNasPort()
                : line;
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
        return request.identity().sessionId().isEmpty() ? request.packet().addresses() : List.of();
    }

    private static boolean contains(@Nullable PoolEntry pool, List<Prefix> addresses) {
        return pool != null && any(addresses, address -> pool.spec().cidr().contains(address));
    }

    /** True if the entry, which may be one of another lease, is among those that the request may belong to. */
    boolean includes(AccountingSession entry) {
        return entry.isAt(session.bng()) && !Collections.disjoint(SessionRenewals.idsOf(entry), ids);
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
