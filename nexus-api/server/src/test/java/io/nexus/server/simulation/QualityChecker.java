package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.model.Reason;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds changed addresses, refused logins, admitted second lines and leftover leases. It knows which line sent each packet, and
 * does not ask whether Nexus could have known: outside {@link Population#IDENTIFIED}, its findings only count towards a rate.
 */
final class QualityChecker implements Observer {
    private final Run run;
    private final EventLoop loop;
    private final Leases leases;
    private final Refusals refusals;
    private final NodeClocks clocks;
    private final long holdMillis;
    private final boolean hasBlocks;

    /** The leases of each line's latest connection. */
    private final Map<AccessLine, List<Lease>> previous = new HashMap<>();

    /** The lines with a refusal that has counted since their latest connection. */
    private final Set<AccessLine> refused = new HashSet<>();

    private final Set<Lease> leftovers = new HashSet<>();
    private int logins;

    QualityChecker(Run run, Leases leases, Refusals refusals, PoolSettings settings, NodeClocks clocks) {
        this.clocks = clocks;
        this.hasBlocks = settings.hasBlocks();
        this.run = run;
        this.loop = run.loop();
        this.leases = leases;
        this.refusals = refusals;
        this.holdMillis = settings.certainHoldMillis();
    }

    /** Returns the number of logins that have led to a connection. */
    int logins() {
        return logins;
    }

    @Override
    public void accepted(Connection connection) {
        AccessLine line = connection.line();
        logins++;
        if (connection.addresses().size() < run.isp().families()) {
            rejected(line, connection.login(), new Answer(connection.addresses(), null));
        }
        refused.remove(line);
        refusals.namesakesOnline(line).forEach(other -> checkSecondLine(connection, other));
        previous.getOrDefault(line, List.of()).forEach(lease -> checkRedial(connection, lease));
        previous.put(
                line,
                connection.addresses().values().stream()
                        .filter(leases::isLeased)
                        .map(leases::latest)
                        .toList());
    }

    private void checkSecondLine(Connection second, Connection first) {
        AccessLine line = second.line();
        boolean isClone = first.line().device() == line.device();
        run.trace().reached(isClone ? Scenario.CLONED_MAC_ON_TWO_LIVE_LINES : Scenario.SHARED_NAME_ON_TWO_LIVE_LINES);
        if (!second.login().visible().identifiesLine()) {
            run.trace().reached(Scenario.LOOKALIKES_ON_TWO_LIVE_LINES);
        }
        if (run.isp().rejectsSecondLine()) {
            run.finding(Kind.SECOND_LINE_ADMITTED, line, null)
                    .report(line + " was accepted while " + first.line() + " is online");
        }
    }

    private void checkRedial(Connection connection, Lease lease) {
        AccessLine line = connection.line();
        String given = connection.addresses().get(Answer.attributeOf(lease.address));
        boolean isKeptForLine = lease.equals(leases.latest(lease.address))
                && line.equals(lease.line)
                && lease.endedMillis > loop.now() - holdMillis;
        if (lease.address.equals(given)) {
            run.trace().reached(lease.isActive() ? Scenario.REDIAL_WITHOUT_STOP : Scenario.REDIAL_AFTER_STOP);
        } else if (given != null && isKeptForLine) {
            long sentMillis = connection.login().sentMillis();
            boolean hadTwoLeases = leases.isLeased(given) && leases.latest(given).beganMillis < sentMillis;
            run.finding(Kind.ADDRESS_CHANGED, line, lease.address)
                    .unless(Exemption.FOREIGN_REPORT, lease.isDisputed)
                    .unless(Exemption.LOST_WRITES, line.hasHad(Exemption.LOST_WRITES))
                    .unless(
                            Exemption.REPLICA_LAG,
                            !lease.isActive()
                                    && lease.endedMillis
                                            >= sentMillis - run.faults().lagMillisMax())
                    .unless(lease.isActive() && !hadTwoLeases ? null : doubtAbout(line))
                    .unless(Exemption.BLOCK_AFFINITY, hasBlocks && !lease.isActive())
                    .unless(
                            Exemption.EARLIER_HOLD,
                            !lease.isActive()
                                    && leases.activeSince(0)
                                            .anyMatch(old -> !old.isActive()
                                                    && old.address.equals(given)
                                                    && line.equals(old.line)))
                    .report(line + " had " + lease.address + " and got " + given);
        }
    }

    @Override
    public void rejected(AccessLine line, Login login, Answer answer) {
        if (refused.contains(line) || !refusals.hasRoom(line)) {
            return;
        }
        boolean mayLackALeader = answer.refusal() == null || answer.isTransient();
        Exemption excuse = run.finding(Kind.LOGIN_REFUSED, line, line.staticAddress())
                .unless(Exemption.FAULT, mayLackALeader && line.hasHadFaultSince(login.sentMillis()))
                .unless(Exemption.LOST_WRITES, line.hasHad(Exemption.LOST_WRITES))
                .unless(Exemption.WRONG_CLOCK, run.model().hasDisasters() && line.hasHad(Exemption.WRONG_CLOCK))
                .unless(
                        Exemption.REPLICA_LAG,
                        answer.refusal() == Reason.OVERLOADED && run.faults().lagMillisMax() > 0)
                .unless(
                        Exemption.HELD_FOR_ANOTHER,
                        answer.isForHold()
                                && (!line.equals(leases.latest(line.staticAddress()).line)
                                        || leases.latest(line.staticAddress()).hasReportedName
                                        // A retransmission may have arrived just after the end of the hold.
                                        || leases.latest(line.staticAddress()).beganMillis > login.sentMillis()))
                .unless(run.population() == Population.IDENTIFIED ? refusals.exemptionOf(line, login, answer) : null)
                .report(line + " got " + answer);
        if (excuse == null) {
            refused.add(line);
        }
    }

    @Override
    public void changed(AccessLine line) {
        previous.remove(line);
    }

    @Override
    public void offline(AccessLine line, Scenario why) {
        Exemption doubt = doubtAbout(line);
        if (doubt == null) {
            run.trace().reached(why);
        }
        for (Lease lease :
                leases.active().filter(each -> line.equals(each.line)).toList()) {
            if (leftovers.add(lease)) {
                run.finding(Kind.LEFTOVER_LEASE, line, lease.address)
                        .unless(doubt)
                        .unless(Exemption.WRONG_CLOCK, lease.beganMillis <= clocks.wrongUntilMillis())
                        .report(line + " is offline and still has " + lease.address);
            }
        }
    }

    /** A doubt lasts for two lease times, and for as long as a lease from its time is active or held. */
    private @Nullable Exemption doubtAbout(AccessLine line) {
        long since = leases.latest()
                .filter(lease -> line.equals(lease.line))
                .mapToLong(lease -> lease.originMillis)
                .reduce(loop.now() - 2 * run.isp().longestLeaseMillis(), Math::min);
        return line.doubtSince(since - Bng.DRAIN_MILLIS);
    }
}
