package io.nexus.server.radius.plan;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.allocator.session.LineMatcher;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.LeaseUsage;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Finds, in the local replica, a user name's leases whose logins no Start has followed. Their accounting may be lost, so
 * their addresses are never reused for another login. Pure.
 *
 * <p>A health check, such as {@code radtest}, gathers such leases. Once four of a name have waited 30 seconds, further equal
 * logins are accepted with a Reply-Message and no address. That applies only if the request has no Acct-Session-Id, no
 * Framed-Protocol and no line attribute but NAS-Port, and no pool knows of accounting from its sender.
 */
public record UnstartedLogins(LoginPlan.Request request) {
    /** A login sees the leases of this many identities even if its name has thousands. */
    private static final int LEASES_MAX = 1 + IdentityOrder.PROBES;

    /** A request with one of these comes from a subscriber's connection. */
    private static final List<String> SESSION_ATTRIBUTES =
            List.of("Acct-Session-Id", "Framed-Protocol", "Calling-Station-Id", "NAS-Port-Id");

    /** Returns whether the name has several such leases in one of the login's pools or pool groups. */
    public boolean areGathering() {
        return hasTooMany(usage -> true);
    }

    /** Returns whether the login shows no connection, equals several unstarted ones, and has a sender without accounting. */
    boolean isHealthCheck() {
        PacketIdentity identity = request.identity();
        AccessLine line = identity.line();
        if (!line.equals(new AccessLine(0, 0, 0, 0, 0, line.nasPort()))
                || any(SESSION_ATTRIBUTES, name -> !request.packet().text(name).isEmpty())
                || any(request.policy().sources(), source -> source.requested() != null)
                || any(request.directory().poolsOf(identity.bng()).values(), row -> row.reportedAtMillis() != 0)) {
            return false;
        }
        long login = request.newLoginNumber();
        boolean mayBeRetransmission = login == 0
                || any(
                        request.subscriber().leases(),
                        unit -> any(usageOf(unit).sessions(), session -> session.login() == login));
        return !mayBeRetransmission
                && hasTooMany(usage -> usage.lines().contains(line)
                        && all(usage.sessions(), session -> session.bng().equals(identity.bng())));
    }

    private boolean hasTooMany(Predicate<LeaseUsage> counts) {
        List<StoredUnit> leases =
                filter(request.subscriber().leases(), unit -> isUnstarted(usageOf(unit)) && counts.test(usageOf(unit)));
        return leases.size() >= LEASES_MAX
                && any(
                        request.policy().sources(),
                        source -> LoginPlan.in(source, leases).size() >= LEASES_MAX);
    }

    private boolean isUnstarted(LeaseUsage usage) {
        return !usage.sessions().isEmpty()
                && all(
                        usage.sessions(),
                        session -> session.isPending()
                                && request.nowMillis() - session.seenAtMillis() >= LineMatcher.START_MILLIS_MAX);
    }

    private static LeaseUsage usageOf(StoredUnit unit) {
        return Objects.requireNonNull(unit.lineLease()).usage();
    }
}
