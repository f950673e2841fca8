package io.nexus.api.service.radius.simulation;

import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Checks that the sessions of a {@link DisasterSimulation} keep their addresses, against its own record of who uses which. */
final class SurvivingSessions implements Checker {
    private final Run run;
    private final EventLoop loop;
    private final Trace trace;
    private final SimulatedCluster cluster;
    private final LearningDeadline deadline;
    private final TrueHistory history;
    private final HeardBngs heard;
    private final Lookalikes lookalikes;
    private final Map<String, AddressUse> current = new TreeMap<>();
    private final IdentityHashMap<Packet, Long> receivedMillis = new IdentityHashMap<>();
    private final List<AddressUse> ended = new ArrayList<>();
    private long repairedMillis;

    /** A link of a bundle that looked like a second line, because it reported before the first link. */
    private record EarlyLink(String address, Bng bng, String sessionId) {}

    /** When a later report has tied each such link to its bundle. */
    private final Map<EarlyLink, Long> joinedMillis = new HashMap<>();

    SurvivingSessions(Run run, SimulatedCluster cluster, LearningDeadline deadline, TrueHistory history) {
        this.history = history;
        this.run = run;
        this.loop = run.loop();
        this.trace = run.trace();
        this.cluster = cluster;
        this.deadline = deadline;
        this.heard = new HeardBngs(run);
        this.lookalikes = new Lookalikes(run.isp(), heard);
    }

    void outageBegan() {
        repairedMillis = AddressUse.NEVER;
    }

    void outageEnded() {
        repairedMillis = loop.now();
    }

    /**
     * These segments are about to lose their writes since the given time.
     *
     * @param accountingFromMillis when the reports of a BNG reach the cluster again
     */
    void forget(Set<Integer> segments, long sinceMillis, ToLongFunction<Bng> accountingFromMillis) {
        joinedMillis.forEach((link, millis) -> {
            PoolEntry pool = cluster.poolOf(link.address);
            if (millis >= sinceMillis && pool != null && segments.contains(pool.segment())) {
                history.dispute(link.address);
            }
        });
        for (AddressUse use : current.values()) {
            use.hasOutlivedLoss = true;
            if (segments.contains(use.pool.segment()) && use.knownMillis >= sinceMillis) {
                Bng bng = use.login.bng();
                boolean isBngKnown = current.values().stream()
                        .anyMatch(other -> other.pool.equals(use.pool)
                                && other.login.bng().equals(bng)
                                && other.reportedMillis < sinceMillis);
                use.knownMillis = AddressUse.NEVER;
                use.forgottenMillis = use.forgottenMillis == 0 ? loop.now() : use.forgottenMillis;
                use.protectedUntilMillis = Math.max(loop.now(), isBngKnown ? accountingFromMillis.applyAsLong(bng) : 0)
                        + Math.min(bng.shortestIntervalMillis(), run.isp().shortestLeaseMillis() / 3) * 5 / 4;
            }
            if (segments.contains(use.pool.segment()) && use.reportedMillis >= sinceMillis) {
                use.reportedMillis = AddressUse.NEVER;
            }
        }
    }

    void riskAccepted() {
        current.values()
                .forEach(use -> use.protectedUntilMillis = use.knownMillis == AddressUse.NEVER
                        ? Math.min(use.protectedUntilMillis, loop.now())
                        : use.protectedUntilMillis);
    }

    void rowChanged(String address, @Nullable UnitRow row) {
        AddressUse use = current.get(address);
        Packet cause = loop.cause();
        AccessLine line = cause != null ? cause.line() : use == null ? null : use.line;
        if (row instanceof AllocationRow lease) {
            trace.stored(address, lease.usage());
            if (cause != null && cause.isAccessRequest()) {
                deadline.leased(address, cause);
            }
            if (lease.allocatedAtMillis() == lease.renewedAtMillis() || cause == null) {
                trace.log(
                        line,
                        () -> "  " + address + " is leased to " + lease.holder().subscriber());
            }
            return;
        }
        trace.log(line, () -> "  " + address + " is " + (row instanceof FormerRow former ? former.kind() : "free"));
        if (use == null || use.knownMillis == AddressUse.NEVER || use.isExempt) {
            return;
        }
        if (use.hasOutlivedLoss
                && cause != null
                && cause.isStop()
                && use.line.equals(cause.line())
                && use.login.bng().profile.sessions() != BngProfile.Sessions.SINGLE) {
            use.isExempt = true; // the pool has forgotten the sibling session that goes on
        } else {
            trace.violated(Violation.Kind.LEASE_ENDED_IN_USE, use.line, address, use.line + " still uses " + address);
        }
    }

    @Override
    public void received(Packet packet) {
        receivedMillis.putIfAbsent(packet, loop.now());
        for (String address : packet.addresses().values()) {
            AddressUse use = current.get(address);
            boolean isRegular = use != null
                    && isOf(use, packet)
                    && !use.hasOutlivedLoss
                    && !packet.isThroughSecondProxy()
                    && !packet.bng().profile.looksLikeTwins();
            if (!isRegular && !packet.isStop()) {
                history.dispute(address);
            }
        }
    }

    @Override
    public void answered(Packet packet, Answer answer) {
        heard.answered(packet, answer);
        deadline.answered(packet, answer);
        if (packet.isAccessRequest()) {
            answer.addresses().values().forEach(address -> granted(current.get(address), packet));
        } else if (!answer.isTransient()) {
            packet.addresses().values().forEach(address -> reported(current.get(address), packet));
            packet.addresses().values().forEach(address -> followLink(address, packet, answer));
        } else if (packet.reliable() && receivedMillis.get(packet) > repairedMillis) {
            trace.violated(
                    Violation.Kind.RUNNING_SESSION_UNANSWERED,
                    packet.line(),
                    null,
                    packet.line() + " got " + answer.refusal());
        }
    }

    private void followLink(String address, Packet report, Answer answer) {
        EarlyLink link = new EarlyLink(address, report.bng(), report.sessionId());
        if (answer.refusal() == null) {
            joinedMillis.replace(link, AddressUse.NEVER, loop.now());
        } else if (report.bng().profile.sessions() == BngProfile.Sessions.MULTILINK) {
            joinedMillis.put(link, AddressUse.NEVER);
        }
    }

    private void granted(@Nullable AddressUse use, Packet login) {
        if (use != null && !use.line.equals(login.line())) {
            use.isExempt |= use.knownMillis >= receivedMillis.get(login) && loop.now() > use.protectedUntilMillis;
        }
    }

    private void reported(@Nullable AddressUse use, Packet report) {
        if (use != null && isOf(use, report) && !report.isStop()) {
            use.reportedMillis = Math.min(use.reportedMillis, loop.now());
            if (use.knownMillis == AddressUse.NEVER) {
                trace.reached(Scenario.FORGOTTEN_ADDRESS_REPORTED);
                use.knownMillis = loop.now();
            }
        }
    }

    private static boolean isOf(AddressUse use, Packet report) {
        return use.line.equals(report.line()) && use.line.connection().hasSession(report.sessionId());
    }

    /** After a duplicate, the run continues as if the first line had gone offline without a Stop. */
    @Override
    public void accepted(AccessLine line, Login login, Answer answer) {
        long intervalMillis =
                1_000L * Integer.parseInt(answer.attributes().getOrDefault("Acct-Interim-Interval", "60"));
        if (intervalMillis < login.bng().shortestIntervalMillis() * 2 / 3 && intervalMillis < 60_000) {
            trace.violated(
                    Violation.Kind.UNEXPECTED_ANSWER,
                    line,
                    null,
                    line + " is asked to report every " + intervalMillis + " ms");
        }
        for (String address : answer.addresses().values()) {
            AddressUse other = current.get(address);
            if (other != null) {
                if (!other.isExempt
                        && !seemsToBeRestoredSession(line, login, other)
                        && !lookalikes.areIndistinguishable(line, login, other.line.connection())) {
                    trace.violated(
                            Violation.Kind.ADDRESS_ON_TWO_LINES,
                            other.line,
                            address,
                            line + " and " + other.line + " use " + address);
                }
                other.line.hangUp(false);
            }
            PoolEntry pool = cluster.poolOf(address);
            if (pool != null) {
                current.put(address, new AddressUse(line, login, address, pool, loop.now()));
                history.add(current.get(address));
            }
        }
    }

    /** True if the login has the id and the attributes of a session that had the address before its forgotten user. */
    private boolean seemsToBeRestoredSession(AccessLine line, Login login, AddressUse forgotten) {
        VisibleLine now = login.visible();
        return forgotten.knownMillis > login.sentMillis()
                && !now.sessionId().isEmpty()
                && ended.stream()
                        .filter(use -> use.address.equals(forgotten.address)
                                && use.line.user().equals(line.user()))
                        .map(use -> use.login.visible())
                        .anyMatch(before -> before.bng().equals(now.bng())
                                && before.sessionId().equals(now.sessionId())
                                && before.mac().equals(now.mac())
                                && !before.hasOtherCircuit(now)
                                && (!now.mac().isEmpty()
                                        || !now.circuit().isEmpty()
                                        || before.portId().equals(now.portId())));
    }

    @Override
    public void rejected(AccessLine line, Login login, Answer answer) {
        if (answer.refusal() == Reason.SEGMENT_RECOVERING && login.sentMillis() > repairedMillis) {
            trace.reached(Scenario.LOGIN_REFUSED_WHILE_LEARNING);
        }
    }

    /** A BNG ends a session whose re-authentication is rejected. */
    @Override
    public void reauthenticated(AccessLine line, Login login, Answer answer) {
        long known = current.values().stream()
                .filter(use -> use.line.equals(line)
                        && !use.isExempt
                        && use.knownMillis < login.sentMillis() - run.faults().lagMillisMax())
                .count();
        if (answer.refusal() == Reason.SEGMENT_RECOVERING
                && login.sentMillis() > repairedMillis
                && login.bng().profile.sessionIdInLogin()
                && !line.hasTakenSecondProxySince(line.connection().sinceMillis())
                && login.bng().profile.userName() == BngProfile.UserName.AS_LOGIN
                && known == run.isp().families()) {
            trace.violated(
                    Violation.Kind.VALID_LOGIN_REFUSED, line, null, line + " is online and got " + answer.refusal());
        }
    }

    @Override
    public void hungUp(Connection connection) {
        for (String address : connection.addresses().values()) {
            AddressUse use = current.remove(address);
            if (use != null) {
                use.untilMillis = loop.now();
                ended.add(use);
            }
        }
    }
}
