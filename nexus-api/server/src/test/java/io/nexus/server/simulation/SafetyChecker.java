package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks at every step, against the {@link SessionTables}, that no address is on two lines and that Nexus gives no BNG a reason to
 * end a running session. {@link TrueHistory} checks the history, and {@link AnswerChecker} the form of the answers.
 */
final class SafetyChecker implements Observer {
    private record Grant(Connection connection, String address) {}

    private final Run run;
    private final SimulatedCluster cluster;
    private final SessionTables tables;
    private final Leases leases;
    private final SpareAddresses spare;
    private final Lookalikes lookalikes;
    private final Limits limits;

    /** The connections whose static address another line of their user name was granted. */
    private final Set<Connection> displaced = new HashSet<>();

    /** Why a re-authentication has got other addresses, which the connection's later ones may get again. */
    private final Map<Grant, Exemption> readdressed = new HashMap<>();

    SafetyChecker(Run run, SimulatedCluster cluster, Observations seen, Limits limits) {
        this.run = run;
        this.cluster = cluster;
        this.tables = seen.tables();
        this.leases = seen.leases();
        this.spare = seen.spare();
        this.lookalikes = new Lookalikes(run.isp(), seen.heard());
        this.limits = limits;
    }

    @Override
    public void accepted(Connection connection) {
        List<AddressUse> duplicates = tables.usesOf(connection).toList();
        duplicates.forEach(earlier -> duplicated(earlier, connection));
        // The run continues as if the first line had gone offline without a Stop.
        duplicates.forEach(earlier -> earlier.line.hangUp(false));
        for (String address : connection.addresses().values()) {
            PoolEntry pool = cluster.poolOf(address);
            if (pool == null) {
                continue; // the line's own static address, as AnswerChecker verifies
            }
            AddressUse use = new AddressUse(connection, address, pool);
            tables.add(use);
            limits.began(use);
            Lease lease = leases.latest(address);
            if (lease == null || lease.endedMillis < connection.login().sentMillis()) {
                run.finding(Kind.LEASE_ENDED_IN_USE, use.line, address)
                        .report(use.line + " got " + address + " without a lease");
            } else if (!lease.isActive()) {
                lostLease(use, null);
            }
        }
    }

    private void duplicated(AddressUse earlier, Connection later) {
        boolean isLookalike = lookalikes.areIndistinguishable(later.line(), later.login(), earlier.connection);
        if (isLookalike) {
            earlier.lookalikeLoginMillis = later.login().sentMillis();
        }
        run.finding(Kind.ADDRESS_ON_TWO_LINES, earlier.line, earlier.address)
                .unless(Exemption.LOOKALIKE_LINE, isLookalike)
                .unless(limits.ofDuplicate(earlier, later))
                .report(later.line() + " and " + earlier.line + " use " + earlier.address);
        leases.latest(earlier.address).isDisputed = true;
    }

    @Override
    public void leaseEnded(Lease lease, @Nullable UnitRow row) {
        AddressUse use = tables.useOf(lease.address);
        if (use != null && use.knownMillis != AddressUse.NEVER && !cluster.isInstalling()) {
            lostLease(use, row);
        }
    }

    private void lostLease(AddressUse use, @Nullable UnitRow row) {
        Packet cause = run.loop().cause();
        boolean isPassedOn = row instanceof AllocationRow next
                && (next.usage().sessions().stream()
                                .anyMatch(session -> session.isReporting() && use.connection.hasSession(session.id()))
                        || cause == null
                        || cause.line() == null
                        || cause.isStop()
                        || (use.line.hasHad(Exemption.LOST_WRITES)
                                && !cause.isAccessRequest()
                                && use.line.equals(cause.line())));
        // A login that finds no spare address expires an overdue lease itself, before the timer does.
        boolean mayHaveExpired = cause == null
                || (cause.isAccessRequest()
                        && !spare.hasSpareSince(
                                Answer.attributeOf(use.address), run.loop().now(), cluster.reservations()));
        Exemption excuse = run.finding(Kind.LEASE_ENDED_IN_USE, use.line, use.address)
                .unless(Exemption.LEASE_PASSED_ON, isPassedOn)
                .unless(limits.ofLeaseEnd(use, row))
                .unless(Exemption.RELEARNT_NAME, (mayHaveExpired || cause.isStop()) && isCutOffFromReports(use))
                .report(use.line + " uses " + use.address);
        if (excuse != Exemption.LEASE_PASSED_ON) {
            use.whyLeaseEnded = excuse;
            use.leaseEndedMillis = run.loop().now();
            if (leases.latest(use.address).hasProbableEnd) {
                use.probableEndMillis = run.loop().now();
            }
        }
        if (excuse == Exemption.FORGOTTEN_SIBLING || excuse == Exemption.RELEARNT_NAME) {
            use.loseProtection(excuse, run.loop().now());
        } else if (excuse == Exemption.REGULAR_OUTAGES) {
            use.line.hangUp(false); // the packets are those of a lost Stop
        }
    }

    @Override
    public void unanswered(Packet report) {
        run.finding(Kind.RUNNING_SESSION_UNANSWERED, report.line(), null)
                .unless(limits.ofSilence(report))
                .report(report.line() + " got no Accounting-Response");
    }

    @Override
    public void answered(Packet packet, Answer answer) {
        AddressUse use = tables.useOf(answer.attributes().getOrDefault(Answer.IPV4, ""));
        if (use != null
                && !use.line.equals(packet.line())
                && use.line.user().equals(packet.line().user())
                && use.address.equals(packet.line().staticAddress())) {
            displaced.add(use.connection);
        }
    }

    @Override
    public void reauthenticated(Connection connection, Login login, Answer answer) {
        run.trace().reached(Scenario.REAUTHENTICATION);
        List<String> lost = connection.addresses().values().stream()
                .filter(address -> !answer.addresses().containsValue(address))
                .toList();
        if (lost.isEmpty()) {
            return;
        }
        AccessLine line = connection.line();
        List<Lease> own =
                tables.usesOf(connection).map(use -> leases.latest(use.address)).toList();
        boolean lacksALeader = answer.refusal() == null
                ? lost.stream().map(Answer::attributeOf).noneMatch(answer.addresses()::containsKey)
                : answer.isTransient() && answer.refusal() != Reason.SEGMENT_RECOVERING;
        // If a connection lacks one family, the refusal may give that family's reason.
        lacksALeader |= answer.refusal() == Reason.POOL_EXHAUSTED
                && connection.addresses().size() < run.isp().families();
        List<Grant> others = answer.addresses().values().stream()
                .filter(address -> !connection.addresses().containsValue(address))
                .map(address -> new Grant(connection, address))
                .toList();
        Exemption excuse = run.finding(Kind.REAUTHENTICATION_FAILED, line, lost.get(0))
                .unless(others.isEmpty() ? null : readdressed.get(others.get(0)))
                .unless(Exemption.NO_QUORUM, lacksALeader && line.hasHadFaultSince(login.sentMillis()))
                .unless(limits.ofReauthentication(connection, login, answer))
                .unless(
                        Exemption.RELEARNT_NAME,
                        login.bng().profile.userName() != BngProfile.UserName.AS_LOGIN
                                && own.stream().anyMatch(lease -> lease.hasReportedName))
                .unless(
                        Exemption.DISPLACED_LINE,
                        displaced.contains(connection) && !connection.wasAcknowledgedBefore(login.sentMillis()))
                .unless(
                        Exemption.APPARENT_MOVE,
                        // Until a session has reported on time, a late duplicate of an earlier login supersedes its id.
                        (login.visible().sessionId().isEmpty()
                                        || login.sentMillis() - connection.sinceMillis()
                                                < login.bng().longestIntervalMillis())
                                && own.stream().anyMatch(lease -> lease.seemsAtAnotherBng(line, login)))
                .unless(
                        Exemption.APPARENT_CONFLICT,
                        (run.population() != Population.IDENTIFIED
                                        || !connection.wasAcknowledgedBefore(login.sentMillis()))
                                && ((answer.refusal() != Reason.SEGMENT_RECOVERING
                                                && login.bng().profile.looksLikeTwins())
                                        || own.stream().anyMatch(lease -> lease.isDisputed)))
                .unless(Exemption.ONE_LINE_POLICY, passesForSecondLine(connection, login, answer))
                .report(line + " uses " + connection.addresses().values() + " and got " + answer);
        others.forEach(grant -> readdressed.put(grant, excuse));
    }

    /** The pool of the missing family has no lease by which it could recognize the session, but knows another line of its name. */
    private boolean passesForSecondLine(Connection connection, Login login, Answer answer) {
        AccessLine line = connection.line();
        return answer.refusal() == Reason.SUBSCRIBER_LIMIT
                && run.isp().rejectsSecondLine()
                && login.visible().mac().isEmpty()
                && login.visible().circuit().isEmpty()
                && connection.addresses().size() < run.isp().families()
                && tables.current().stream()
                        .anyMatch(
                                use -> !use.line.equals(line) && use.line.user().equals(line.user()));
    }

    /** True if only the holder of the connection's other lease led its reports to this one, and that name is lost. */
    private boolean isCutOffFromReports(AddressUse use) {
        BngProfile profile = use.login.bng().profile;
        return !use.connection.reports(use.address)
                && !profile.echoesClass()
                && profile.userName() != BngProfile.UserName.AS_LOGIN
                && tables.usesOf(use.connection).anyMatch(other -> !other.equals(use) && other.forgottenMillis != 0);
    }
}
