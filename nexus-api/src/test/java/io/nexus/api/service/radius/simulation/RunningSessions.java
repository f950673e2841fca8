package io.nexus.api.service.radius.simulation;

import io.nexus.api.service.radius.simulation.Violation.Kind;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants of the {@link ImpatientSimulation} against its own record of which line uses which address.
 *
 * <p>A connection is <em>misreported</em> if the packets suggest that it has ended: it has lost reports beyond the
 * extended model's bound, or its BNG has sent an Accounting-On since its login.
 */
final class RunningSessions implements Checker {
    private final Run run;
    private final EventLoop loop;
    private final Trace trace;
    private final SpareAddresses spare;
    private final HeardBngs heard;
    private final Lookalikes lookalikes;
    private final Map<String, AccessLine> users = new TreeMap<>();
    private final Map<String, Integer> leaseGenerations = new HashMap<>();
    /** When a login last got the address because it requested it, or because no address was spare. */
    private final Map<String, Long> forcedMillis = new HashMap<>();

    private final Map<String, AccessLine> forcedLines = new HashMap<>();

    private final IdentityHashMap<Packet, Long> receivedMillis = new IdentityHashMap<>();
    private final Map<AccessLine, Long> lossMillis = new HashMap<>();
    private final Map<Bng, Long> accountingOnMillis = new HashMap<>();
    /** When the first report of each session of a connection was committed. */
    private final Map<Connection, Map<String, Long>> committedMillis = new HashMap<>();
    /** The connections that have lost a lease by a permitted inference. */
    private final Set<Connection> takenForEnded = new HashSet<>();

    /** The connections with a session whose first report may have missed a lease. */
    private final Set<Connection> mayBeUnlisted = new HashSet<>();

    /** The connection that has last reported each address in conflict. */
    private final Map<String, Connection> inConflict = new HashMap<>();

    /** The BNG of a connection in conflict that the run has ended without a Stop after a permitted duplicate, by address. */
    private final Map<String, Bng> unresolvedConflicts = new HashMap<>();

    /** The line whose login began the current lease of each address. */
    private final Map<String, AccessLine> firstHolders = new HashMap<>();

    private final Set<AccessLine> returning = new HashSet<>();

    RunningSessions(Run run, Map<String, Long> capacities) {
        this.run = run;
        this.loop = run.loop();
        this.trace = run.trace();
        this.spare = new SpareAddresses(loop, capacities);
        this.heard = new HeardBngs(run);
        this.lookalikes = new Lookalikes(run.isp(), heard);
    }

    void rowChanged(String address, @Nullable UnitRow row) {
        spare.changed(address, row);
        Integer before = leaseGenerations.remove(address);
        Packet cause = loop.cause();
        if (!(row instanceof AllocationRow)) {
            unresolvedConflicts.remove(address);
            firstHolders.remove(address);
        }
        if (row instanceof AllocationRow lease) {
            leaseGenerations.put(address, lease.generation());
            trace.stored(address, lease.usage());
            if (before == null || before != lease.generation()) {
                trace.log(cause == null ? null : cause.line(), () -> "  lease of " + address + " begins");
                if (cause != null && cause.isAccessRequest()) {
                    if (before != null) {
                        leaseEnded(address, null);
                    }
                    granted(address, cause);
                    firstHolders.put(address, cause.line());
                }
            }
        } else {
            trace.log(
                    cause == null ? users.get(address) : cause.line(),
                    () -> "  " + address + " is " + (row instanceof FormerRow former ? former.kind() : "free"));
            AccessLine user = users.get(address);
            if (before != null
                    && row != null
                    && row.suspicion() != null
                    && user != null
                    && mayBeUnlisted.contains(user.connection())) {
                takenForEnded.add(user.connection());
                trace.reached(Scenario.MISSED_START_LEFT_SUSPECT);
            } else if (before != null) {
                leaseEnded(address, cause);
            }
        }
    }

    private void granted(String address, Packet login) {
        String attribute = Answer.attributeOf(address);
        if (address.equals(login.line().staticAddress()) || !spare.existsSince(attribute, receivedMillis.get(login))) {
            forcedMillis.put(address, loop.now());
            forcedLines.put(address, login.line());
        } else if (users.keySet().stream()
                .anyMatch(used -> !leaseGenerations.containsKey(used)
                        && Answer.attributeOf(used).equals(attribute)
                        && !used.startsWith(Isp.STATIC_OUTSIDE_POOLS))) {
            trace.reached(Scenario.LIVE_ADDRESS_PASSED_OVER);
        }
    }

    private void leaseEnded(String address, @Nullable Packet cause) {
        AccessLine user = users.get(address);
        if (user == null) {
            return;
        }
        Connection connection = user.connection();
        if (mayLoseLease(connection)) {
            takenForEnded.add(connection);
            if (cause == null) {
                trace.reached(Scenario.LIVE_LEASE_ENDED_BY_SILENCE);
            } else if (cause.line() == null) {
                trace.reached(Scenario.LIVE_LEASE_ENDED_BY_ACCOUNTING_ON);
            }
        } else {
            trace.violated(Kind.LEASE_ENDED_IN_USE, user, address, user + " still uses " + address);
        }
    }

    private boolean mayLoseLease(Connection connection) {
        return isMisreported(connection)
                || committedMillis.getOrDefault(connection, Map.of()).keySet().stream()
                        .noneMatch(connection::hasSession);
    }

    private boolean isMisreported(Connection connection) {
        long since = connection.login().sentMillis();
        return takenForEnded.contains(connection)
                || lossMillis.getOrDefault(connection.line(), 0L) >= since
                || accountingOnMillis.getOrDefault(connection.bng(), 0L) >= since;
    }

    /** A report is lost, although its path works and the session's previous report may be lost too. */
    void lost(Packet report) {
        lossMillis.put(report.line(), loop.now());
    }

    @Override
    public void received(Packet packet) {
        receivedMillis.putIfAbsent(packet, loop.now());
        if (packet.line() == null) {
            accountingOnMillis.put(packet.bng(), loop.now());
        }
    }

    @Override
    public void answered(Packet packet, Answer answer) {
        heard.answered(packet, answer);
        if (!packet.isAccessRequest() && answer.refusal() == Reason.ADDRESS_TAKEN && isOfRunningSession(packet)) {
            inConflict.put(
                    packet.attributes().getOrDefault(Answer.IPV4, ""),
                    packet.line().connection());
        }
        String address = answer.attributes().getOrDefault(Answer.IPV4, "");
        AccessLine user = users.get(address);
        if (user != null
                && !user.equals(packet.line())
                && address.equals(packet.line().staticAddress())
                && mayLoseLease(user.connection())) {
            granted(address, packet); // a line of the same user name takes over the lease, so no new lease begins
        }
        if (!packet.isAccessRequest()
                && !packet.isStop()
                && answer.refusal() == null
                && isOfRunningSession(packet)
                && !hasFormerRemoteId(packet)) {
            committedMillis
                    .computeIfAbsent(packet.line().connection(), first -> new HashMap<>())
                    .putIfAbsent(packet.sessionId(), loop.now());
        }
    }

    /** A node has answered the report while a segment had no leader. */
    void answeredWithoutALeader(Packet report) {
        if (!report.isStop()
                && isOfRunningSession(report)
                && committedMillis
                                .getOrDefault(report.line().connection(), Map.of())
                                .getOrDefault(report.sessionId(), 0L)
                        == loop.now()) {
            mayBeUnlisted.add(report.line().connection());
        }
    }

    /** A report that a re-authentication with a new remote id has overtaken looks like another line's. */
    private static boolean hasFormerRemoteId(Packet report) {
        String current = report.line().remoteId();
        return !report.attributes().getOrDefault(Bng.REMOTE_ID, current).equals(current);
    }

    private static boolean isOfRunningSession(Packet report) {
        Connection connection = report.line() == null ? null : report.line().connection();
        return connection != null && connection.bng().equals(report.bng()) && connection.hasSession(report.sessionId());
    }

    /** A node could not commit the packet, and stays silent. Its replica is complete up to the given time. */
    void unanswered(Packet packet, long replicatedUntilMillis) {
        if (packet.isInterimUpdate() && isOfRunningSession(packet)) {
            Connection connection = packet.line().connection();
            long committed =
                    committedMillis.getOrDefault(connection, Map.of()).getOrDefault(packet.sessionId(), Long.MAX_VALUE);
            if (committed < replicatedUntilMillis
                    && !isMisreported(connection)
                    && !mayBeUnlisted.contains(connection)) {
                trace.violated(
                        Kind.RUNNING_SESSION_UNANSWERED,
                        packet.line(),
                        connection.addresses().values().iterator().next(),
                        packet.line() + " got no Accounting-Response");
            }
        }
    }

    /** After a permitted duplicate, the run continues as if the first line had gone offline without a Stop. */
    @Override
    public void accepted(AccessLine line, Login login, Answer answer) {
        for (String address : answer.addresses().values()) {
            AccessLine other = users.put(address, line);
            if (other == null || other.equals(line)) {
                continue;
            }
            Connection earlier = other.connection();
            if (forcedMillis.getOrDefault(address, 0L) >= Math.min(login.sentMillis(), earlier.sinceMillis())) {
                trace.reached(Scenario.LIVE_ADDRESS_REUSED_IN_FULL_POOL);
                if (earlier.equals(inConflict.get(address))) {
                    unresolvedConflicts.put(address, earlier.bng());
                }
            } else if (!lookalikes.areIndistinguishable(line, login, earlier)) {
                trace.violated(Kind.ADDRESS_ON_TWO_LINES, other, address, line + " and " + other + " use " + address);
            }
            other.hangUp(false);
        }
        if (returning.remove(line) && answer.addresses().size() < run.isp().families()) {
            trace.violated(Kind.LOCKED_OUT_AFTER_RESTART, line, null, line + " got only " + answer.addresses());
        }
    }

    @Override
    public void rejected(AccessLine line, Login login, Answer answer) {
        boolean isSecondLine =
                answer.refusal() == Reason.SUBSCRIBER_LIMIT && line.user().equals(AccessLine.SHARED_USER);
        AccessLine rival = line.staticAddress() == null ? null : forcedLines.get(line.staticAddress());
        Bng conflictBng = unresolvedConflicts.get(line.staticAddress());
        boolean conflictOutlastsRestart = conflictBng != null && !conflictBng.equals(login.bng());
        boolean isTaken = answer.refusal() == Reason.ADDRESS_TAKEN
                && (conflictOutlastsRestart
                        || mayBeReportedByDisplacedLine(line)
                        || (rival != null && !rival.equals(line)));
        if (returning.remove(line) && !isSecondLine && !isTaken) {
            trace.violated(
                    Kind.LOCKED_OUT_AFTER_RESTART, line, line.staticAddress(), line + " got " + answer.refusal());
        }
    }

    /** The line has taken its static address from another line of its name, whose reports at another BNG may omit their address. */
    private boolean mayBeReportedByDisplacedLine(AccessLine line) {
        AccessLine first = firstHolders.get(line.staticAddress());
        return first != null
                && first.connection() != null
                && first.user().equals(line.user())
                && !first.bng().equals(line.bng())
                && first.bng().profile.addresses() != BngProfile.Addresses.ALL;
    }

    @Override
    public void hungUp(Connection connection) {
        connection.addresses().values().forEach(address -> users.remove(address, connection.line()));
    }

    /** True if the line is online with every address family, and no other login has had to take one of its addresses. */
    boolean ownsAllAddresses(AccessLine line) {
        Connection connection = line.connection();
        return connection != null
                && connection.addresses().size() == run.isp().families()
                && connection.addresses().values().stream()
                        .allMatch(address -> forcedMillis.getOrDefault(address, 0L) < connection.sinceMillis());
    }

    /** The line is about to log in after the restart of its BNG. */
    void expectReturn(AccessLine line) {
        returning.add(line);
        if (!spare.existsSince(Answer.IPV4, loop.now())) {
            trace.reached(Scenario.RETURN_TO_FULL_POOL);
        }
    }
}
