package io.nexus.server.simulation;

import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.UnitRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The limits of an {@link ImpatientSchedule}. A lease in use may end only if the packets suggest that its connection has ended.
 * Even then, no other line gets the address while its pools have a spare one, and {@link ForcedGrants} decides the other cases.
 */
final class ImpatientLimits implements Limits {
    private final Run run;
    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final Observations seen;
    private final ForcedGrants forcedGrants;
    private final IdentityHashMap<Packet, Long> receivedMillis = new IdentityHashMap<>();
    private final IdentityHashMap<Packet, SimulatedNode> receivers = new IdentityHashMap<>();
    private final UnconfirmedSessions unconfirmed;

    /** When the first report of each session of a connection was committed. */
    private final Map<Connection, Map<String, Long>> committedMillis = new HashMap<>();

    private final Map<Connection, Long> lastCommitMillis = new HashMap<>();

    /** The connections with a session whose first report may have missed a lease. */
    private final Set<Connection> mayBeUnlisted = new HashSet<>();

    ImpatientLimits(Run run, SimulatedCluster cluster, Observations seen) {
        this.cluster = cluster;
        this.run = run;
        this.loop = run.loop();
        this.seen = seen;
        unconfirmed = new UnconfirmedSessions(run, seen);
        forcedGrants = run.observe(new ForcedGrants(run, seen, unconfirmed));
    }

    @Override
    public void began(AddressUse use) {
        forcedGrants.judge(use);
    }

    @Override
    public @Nullable Exemption ofDuplicate(AddressUse earlier, Connection later) {
        return forcedGrants.ofDuplicate(earlier, later);
    }

    @Override
    public @Nullable Exemption ofLeaseEnd(AddressUse use, @Nullable UnitRow row) {
        Exemption inference = whyItMayLoseItsLease(use);
        if (inference == null && !use.line.equals(seen.leases().latest(use.address).line)) {
            inference = use.whyLeaseEnded; // another line has held the address since the session's own lease ended
        }
        if (inference == null
                && use.whyLeaseEnded == Exemption.MISSED_START
                && row != null
                && row.suspicion() != null
                && isRolledBackUnheard(use)) {
            return Exemption.MISSED_START;
        }
        boolean isByStop = loop.cause() != null && loop.cause().isStop();
        if (inference == null
                && isByStop
                && row != null
                && row.suspicion() != null
                && mayBeUnlisted.contains(use.connection)) {
            return Exemption.MISSED_START;
        }
        if (loop.cause() == null) {
            run.trace().reached(Scenario.LIVE_LEASE_ENDED_BY_SILENCE);
        } else if (loop.cause().line() == null) {
            run.trace().reached(Scenario.LIVE_LEASE_ENDED_BY_ACCOUNTING_ON);
        }
        return inference;
    }

    /** True if a login of the line ends the lease that it has begun, and no report has been committed since the session lost its own. */
    private boolean isRolledBackUnheard(AddressUse use) {
        Packet cause = loop.cause();
        return cause != null
                && cause.isAccessRequest()
                && use.line.equals(cause.line())
                && receivedMillis.get(cause) <= seen.leases().latest(use.address).beganMillis
                && lastCommitMillis.getOrDefault(use.connection, 0L) < use.leaseEndedMillis;
    }

    /** A node must answer each Interim-Update of a session whose first report has reached its replica. */
    @Override
    public @Nullable Exemption ofSilence(Packet report) {
        if (!report.isInterimUpdate()
                || !report.isOfRunningSession()
                || firstCommitMillis(report) >= receivers.get(report).replicatedUntilMillis()) {
            return Exemption.NO_QUORUM;
        }
        Connection connection = report.line().connection();
        Exemption ended = whyItSeemsEnded(connection, receivers.get(report).replicatedUntilMillis());
        return ended == null && mayBeUnlisted.contains(connection) ? Exemption.MISSED_START : ended;
    }

    /**
     * A session cannot get back an address that another login has had to take. One that Nexus has taken for ended looks like another
     * line's if it has a new remote id, and the one-line policy refuses it if another line of its user name has logged in.
     */
    @Override
    public @Nullable Exemption ofReauthentication(Connection connection, Login login, Answer answer) {
        Exemption taken = whyUnprotected(connection);
        boolean hasLostItsPlace = answer.refusal() == Reason.SUBSCRIBER_LIMIT
                && run.isp().rejectsSecondLine()
                && seen.tables().usesOf(connection).anyMatch(this::isReplacedByNamesake);
        return taken == null
                        && (hasLostItsPlace || connection.changedAttributes().containsKey(Bng.REMOTE_ID))
                ? whyItSeemsEnded(connection, login.sentMillis() - run.faults().lagMillisMax())
                : taken;
    }

    /** True if the lease has ended in use, and another line of the user name has been online since. */
    private boolean isReplacedByNamesake(AddressUse use) {
        return use.whyLeaseEnded != null
                && seen.tables().all().stream()
                        .anyMatch(other -> !other.line.equals(use.line)
                                && other.line.user().equals(use.line.user())
                                && other.untilMillis >= use.leaseEndedMillis);
    }

    private @Nullable Exemption whyItMayLoseItsLease(AddressUse use) {
        Exemption doubt = unconfirmed.doubtOf(use, loop.now());
        boolean isUnreported = committedMillis.getOrDefault(use.connection, Map.of()).keySet().stream()
                .noneMatch(use.connection::hasSession);
        return doubt == null && isUnreported ? Exemption.UNREPORTED_SESSION : doubt;
    }

    /** A connection also seems ended for as long as one of its leases has not come back. */
    private @Nullable Exemption whyItSeemsEnded(Connection connection, long knownUntilMillis) {
        return seen.tables()
                .usesOf(connection)
                .flatMap(use -> Stream.of(
                        unconfirmed.doubtOf(use, knownUntilMillis),
                        unconfirmed.hasOwnLeaseSince(use, knownUntilMillis) ? null : use.whyLeaseEnded))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    @Override
    public void leaseBegan(Lease lease) {
        if (loop.cause() != null && loop.cause().isAccessRequest()) {
            granted(lease.address, loop.cause());
        }
    }

    private void granted(String address, Packet login) {
        String attribute = Answer.attributeOf(address);
        if (address.equals(login.line().staticAddress())
                || !seen.spare().hasSpareSince(attribute, receivedMillis.get(login), cluster.reservations())) {
            forcedGrants.add(address, login.line());
        } else if (seen.tables().current().stream()
                .anyMatch(use -> !seen.leases().isLeased(use.address)
                        && Answer.attributeOf(use.address).equals(attribute))) {
            run.trace().reached(Scenario.LIVE_ADDRESS_PASSED_OVER);
        }
    }

    /** A report is lost, although its path works and the session's previous report may be lost too. */
    void lost(Packet report) {
        unconfirmed.reportLost(report.line());
    }

    /** The node could not commit the report, and stays silent. */
    void failedAt(SimulatedNode node, Packet report) {
        receivers.put(report, node);
    }

    @Override
    public void received(Packet packet) {
        receivedMillis.putIfAbsent(packet, loop.now());
        if (packet.line() == null) {
            unconfirmed.accountingOnReceived(packet.bng());
        }
    }

    @Override
    public void answered(Packet packet, Answer answer) {
        AddressUse use = seen.tables().useOf(answer.attributes().getOrDefault(Answer.IPV4, ""));
        if (use != null
                && !use.line.equals(packet.line())
                && use.address.equals(packet.line().staticAddress())
                && whyItMayLoseItsLease(use) != null) {
            granted(use.address, packet); // a line of the same user name takes over the lease, so no new lease begins
        }
        if (!packet.isAccessRequest()
                && answer.refusal() == null
                && packet.isOfRunningSession()
                && !packet.hasFormerRemoteId()) {
            committedMillis
                    .computeIfAbsent(packet.line().connection(), first -> new HashMap<>())
                    .putIfAbsent(packet.sessionId(), loop.now());
            lastCommitMillis.put(packet.line().connection(), loop.now());
            unconfirmed.committed(packet, receivedMillis.get(packet));
        }
    }

    /** A node has answered the report while a segment had no leader. */
    void answeredWithoutALeader(Packet report) {
        if (report.isOfRunningSession() && firstCommitMillis(report) == loop.now()) {
            mayBeUnlisted.add(report.line().connection());
        }
    }

    private long firstCommitMillis(Packet report) {
        return committedMillis
                .getOrDefault(report.line().connection(), Map.of())
                .getOrDefault(report.sessionId(), Long.MAX_VALUE);
    }

    /** True if the line is online with every address family, and no other login has had to take one of its addresses. */
    boolean ownsAllAddresses(AccessLine line) {
        Connection connection = line.connection();
        return connection != null
                && connection.addresses().size() == run.isp().families()
                && seen.tables().usesOf(connection).noneMatch(this::isShared)
                && whyUnprotected(connection) == null;
    }

    private @Nullable Exemption whyUnprotected(Connection connection) {
        return seen.tables()
                .usesOf(connection)
                .map(use -> use.whyUnprotected)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** True if a lease of the line has ended in use, and a further link or a rewritten user name may have got it back. */
    boolean mayBeKnownAsAnotherLine(AccessLine line) {
        return seen.tables()
                .usesOf(line.connection())
                .anyMatch(use -> use.whyLeaseEnded != null
                        && (use.connection.links() > 1 || seen.leases().latest(use.address).hasReportedName));
    }

    /** A restart can pass the lease of a duplicate address to the other line. */
    private boolean isShared(AddressUse use) {
        return seen.tables().all().stream()
                .anyMatch(other -> other.address.equals(use.address)
                        && !other.line.equals(use.line)
                        && other.untilMillis >= use.fromMillis);
    }
}
