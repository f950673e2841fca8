package io.nexus.api.service.radius.simulation;

import io.nexus.api.service.radius.simulation.Violation.Kind;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Reason;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps its own record of which line uses which address, and checks the cluster's leases and answers against it. It sees
 * only when a lease begins and ends, and knows nothing of the sessions that Nexus stores. In the extended model,
 * {@link Refusals} and {@link AbandonedLeases} add their checks.
 */
final class Invariants implements Checker, SimulatedCluster.LeaseListener {
    /** A redial this soon after the release is well within the pool's default hold time. */
    private static final int HELD_MILLIS = 120_000;

    /** A Start that seems newer than its own Stop by more than this looks like a reuse of the session id. */
    private static final int ID_REUSE_MILLIS = 5_000;

    /** The latest lease of an address. */
    private static final class Lease {
        final String address;
        final long beganMillis;

        @Nullable
        AccessLine line;

        /** The BNG has sent the Stops of the latest connection that used the lease. */
        boolean stopped;
        /** Another line or device has reported the address. */
        boolean disputed;
        /** The line had another lease of this family when this one began. */
        boolean isSecond;
        /** The BNGs whose logins were given the lease. */
        final Set<Bng> bngs = new HashSet<>();

        /** The login of the latest connection that used the lease. */
        @Nullable
        Login login;

        @Nullable
        Identity holder;

        long endedMillis = Long.MAX_VALUE;

        /** When the same line's previous lease of the address ended; 0 if another line had that one. */
        long previousEndedMillis;

        Lease(String address, @Nullable AccessLine line, long beganMillis) {
            this.beganMillis = beganMillis;
            this.address = address;
            this.line = line;
        }

        boolean isActive() {
            return endedMillis == Long.MAX_VALUE;
        }
    }

    private final EventLoop loop;
    private final Trace trace;
    private final Isp isp;
    private final int lagMillisMax;
    private final Map<String, Lease> leases = new TreeMap<>();
    private final Map<String, AccessLine> users = new TreeMap<>();
    /** The leases of each line's latest connection, by attribute. */
    private final Map<AccessLine, Map<String, Lease>> previous = new HashMap<>();

    /** The connections whose static address another line was granted. */
    private final Set<Connection> displaced = new HashSet<>();

    /** When each unanswered Stop of a bundle with several links arrived. Only the basic model records them. */
    private final Map<Packet, Long> linkStops = new HashMap<>();

    /** When the first Stop of each {@link Packet#session} arrived. */
    private final Map<String, Long> firstStopMillis = new HashMap<>();

    private final ApparentIntervals apparentIntervals = new ApparentIntervals();
    private final boolean isExtended;
    private final HeardBngs heard;
    private final Lookalikes lookalikes;
    private final Refusals refusals;
    private final AbandonedLeases abandoned;

    /** @param capacities how many addresses or prefixes the ISP's pools have, by attribute */
    Invariants(Run run, Map<String, Long> capacities) {
        this.isExtended = run.model().isExtended();
        this.heard = new HeardBngs(run);
        this.lookalikes = new Lookalikes(run.isp(), heard);
        this.refusals = new Refusals(run, capacities, heard);
        this.abandoned = new AbandonedLeases(run, users::containsKey);
        this.loop = run.loop();
        this.trace = run.trace();
        this.isp = run.isp();
        this.lagMillisMax = run.faults().lagMillisMax();
    }

    AbandonedLeases abandonedLeases() {
        return abandoned;
    }

    @Override
    public void leaseBegan(String address) {
        refusals.leaseBegan(address);
        abandoned.leaseBegan(address);
        Packet cause = loop.cause();
        // An expiry or a Stop begins a lease only by passing the address to another session that has reported it.
        Lease lease = new Lease(address, cause == null || cause.isStop() ? null : cause.line(), loop.now());
        trace.log(lease.line, () -> "  lease of " + address + " begins");
        lease.isSecond = leases.values().stream()
                .anyMatch(other -> other.isActive()
                        && Objects.equals(other.line, lease.line)
                        && Answer.attributeOf(other.address).equals(Answer.attributeOf(address)));
        Lease before = leases.put(address, lease);
        if (before != null && !Objects.equals(before.line, lease.line)) {
            trace.reached(Scenario.ADDRESS_REUSED_BY_ANOTHER_LINE);
        } else if (before != null) {
            lease.previousEndedMillis = before.endedMillis;
        }
    }

    @Override
    public void leaseGranted(String address, long millis) {
        refusals.leaseGranted(address, millis);
    }

    @Override
    public void leaseHeldBy(String address, Identity holder) {
        leases.get(address).holder = holder;
    }

    @Override
    public void leaseEnded(String address) {
        refusals.leaseEnded(address);
        abandoned.leaseEnded(address);
        Lease lease = leases.get(address);
        lease.endedMillis = loop.now();
        Packet cause = loop.cause();
        trace.log(lease.line, () -> "  lease of " + address + " ends by " + describe(cause));
        if (cause == null) {
            trace.reached(Scenario.LEASE_EXPIRED);
        }
        if (isExtended
                && lease.line != null
                && isInDoubt(lease)
                && (cause == null || !lease.line.equals(cause.line()))) {
            lease.line.disturb(); // the pool now holds this address for the line too
        }
        AccessLine user = users.get(address);
        if (user != null
                && (isExtended
                        ? cause == null && apparentIntervals.hasLostTwoReports(user.connection(), loop.now())
                        : isStopAfterMissedStart(cause, user, address))) {
            user.hangUp(false);
        } else if (user != null) {
            // The same command may pass the address to a session that has reported it.
            loop.after(0, () -> {
                if (!(isExtended && isLeased(address) && leases.get(address).line == null)) {
                    trace.violated(Kind.LEASE_ENDED_IN_USE, user, address, user + " still uses " + address);
                }
            });
        }
    }

    /** Below feature level 3, a lease may miss a repeated Start. The line's second session then claims the login and ends the lease. */
    private static boolean isStopAfterMissedStart(@Nullable Packet cause, AccessLine user, String address) {
        return cause != null
                && cause.isStop()
                && user.equals(cause.line())
                && !cause.bng().profile.sessionIdInLogin()
                && user.connection().mayHaveMissedStart(address);
    }

    private static String describe(@Nullable Packet cause) {
        return cause == null ? "expiry" : cause.line() + " " + cause.attributes();
    }

    /** A late report that names another line's or device's address looks like a conflict, which a redial may evade. */
    @Override
    public void received(Packet packet) {
        if (packet.line() == null) {
            refusals.restarted(packet);
        }
        if (packet.line() == null || packet.isAccessRequest()) {
            return;
        }
        refusals.received(packet);
        if (packet.isStop()) {
            firstStopMillis.putIfAbsent(packet.session(), loop.now());
        }
        if (isExtended && packet.isStart() && seemsNewerThanItsStop(packet)) {
            // The Start looks like that of a new session at its BNG, which the line may have left.
            leases.values().stream()
                    .filter(lease -> lease.isActive() && packet.line().equals(lease.line))
                    .forEach(lease -> lease.bngs.add(packet.bng()));
        }
        if (!isExtended
                && packet.isStop()
                && Integer.parseInt(packet.attributes().getOrDefault("Acct-Link-Count", "0")) > 1) {
            linkStops.put(packet, loop.now());
        }
        if (isExtended
                && isp.admitsPartially()
                && Vendor.POOR.contains(packet.bng().profile.vendor())) {
            disturbLookalikesOfPartialLogin(packet.line());
        }
        for (String attribute : List.of(Answer.IPV4, Answer.PREFIX)) {
            Lease lease = leases.get(packet.attributes().getOrDefault(attribute, ""));
            if (lease != null
                    && (!packet.line().equals(lease.line) || packet.line().hasChangedRecently())) {
                lease.disputed = true;
                if (isExtended && mayJoinLeaseOfLookalike(packet, lease)) {
                    lease.line.disturb();
                }
            }
        }
    }

    /** True for a late Start that looks like a further session of the line that has its address now. */
    private boolean mayJoinLeaseOfLookalike(Packet report, Lease lease) {
        return report.isStart()
                && seemsNewerThanItsStop(report)
                && lease.isActive()
                && lease.login != null
                && !report.line().equals(lease.line)
                && report.line().user().equals(lease.line.user())
                && report.bng().equals(lease.login.bng())
                && !lease.login.visible().identifiesLine();
    }

    private boolean seemsNewerThanItsStop(Packet start) {
        Long stopMillis = firstStopMillis.get(start.session());
        long delayMillis = 1_000 * Long.parseLong(start.attributes().getOrDefault("Acct-Delay-Time", "0"));
        return stopMillis != null && loop.now() - delayMillis > stopMillis + ID_REUSE_MILLIS;
    }

    /** The reports of a session without one address family may mean the lease of that family of any look-alike line. */
    private void disturbLookalikesOfPartialLogin(AccessLine line) {
        if (line.connection() == null || line.connection().addresses().size() < isp.families()) {
            users.values().stream()
                    .filter(other -> !other.equals(line) && other.user().equals(line.user()))
                    .forEach(AccessLine::disturb);
        }
    }

    @Override
    public void answered(Packet packet, Answer answer) {
        answer.addresses().values().stream()
                .filter(this::isLeased)
                .forEach(address -> leases.get(address).bngs.add(packet.bng()));
        noteTakeover(packet, answer);
        noteStopOfEarlierBundle(packet);
        heard.answered(packet, answer);
        if (packet.isInterimUpdate() && answer.refusal() == null) {
            apparentIntervals.committed(packet, loop.now());
        }
        refusals.answered(packet, answer);
        abandoned.answered(packet, answer);
    }

    /** A lease that begins while a link's Stop is under way may count that Stop, and wait for those of the bundle's other links. */
    private void noteStopOfEarlierBundle(Packet packet) {
        Long receivedMillis = linkStops.remove(packet);
        if (receivedMillis != null
                && leases.values().stream()
                        .anyMatch(lease -> lease.isActive()
                                && packet.line().equals(lease.line)
                                && lease.beganMillis >= receivedMillis
                                && !packet.attributes().containsKey(Answer.attributeOf(lease.address)))) {
            packet.line().disturb();
        }
    }

    /** Notes that Nexus has granted a connection's static address to another line, whose BNG may never learn of it. */
    private void noteTakeover(Packet packet, Answer answer) {
        String address = answer.addresses().getOrDefault(Answer.IPV4, "");
        AccessLine user = users.get(address);
        if (user != null
                && !user.equals(packet.line())
                && user.user().equals(packet.line().user())
                && address.equals(packet.line().staticAddress())) {
            displaced.add(user.connection());
        }
    }

    @Override
    public void accepted(AccessLine line, Login login, Answer answer) {
        Map<String, String> addresses = answer.addresses();
        if (isExtended) {
            refusals.check(line, login, answer);
            endIndistinguishableConnections(line, login, addresses);
        }
        checkPolicies(line, login, addresses);
        checkRedial(line, login, addresses);
        for (String address : addresses.values()) {
            AccessLine other = users.put(address, line);
            if (other != null) {
                trace.violated(Kind.ADDRESS_ON_TWO_LINES, line, address, line + " and " + other + " use " + address);
            }
            if (isLeased(address)) {
                if (isExtended && !line.equals(leases.get(address).line)) {
                    line.disturb(); // the lease still lists the other line's login
                }
                leases.get(address).line = line;
                leases.get(address).login = login;
                leases.get(address).stopped = false;
            } else if (!address.startsWith(Isp.STATIC_OUTSIDE_POOLS)) {
                trace.violated(Kind.LEASE_ENDED_IN_USE, line, address, line + " got " + address + " without a lease");
            }
        }
        if (isExtended) {
            forgetAddresses(line);
        }
        if (isExtended
                ? login.visible().identifiesLine() && !login.bng().profile.looksLikeTwins()
                : login.bng().profile.identifiesRedials(isp.releasedConfiguration())) {
            Map<String, Lease> own = new TreeMap<>();
            addresses.forEach((attribute, address) -> own.compute(attribute, (key, none) -> leases.get(address)));
            previous.put(line, own);
        }
    }

    /**
     * If the packets of two lines are those that one redialling line would send, the run continues as if that had happened:
     * the first line has gone offline without a Stop.
     */
    private void endIndistinguishableConnections(AccessLine line, Login login, Map<String, String> addresses) {
        for (String address : addresses.values()) {
            AccessLine other = users.get(address);
            if (other != null && lookalikes.areIndistinguishable(line, login, other.connection())) {
                trace.log(other, () -> "cannot be told from " + line);
                other.hangUp(false);
                line.disturb();
                leases.get(address).disputed = true;
            }
        }
    }

    /** The line's BNG has received the answer to a re-authentication, which must confirm the addresses in use. */
    @Override
    public void reauthenticated(AccessLine line, Login login, Answer answer) {
        trace.reached(Scenario.REAUTHENTICATION);
        Map<String, String> used = line.connection().addresses();
        if (answer.isTransient()
                || login.bng().profile.looksLikeTwins()
                || used.size() < isp.families()
                || (displaced.contains(line.connection())
                        && !line.connection().wasAcknowledgedBefore(login.sentMillis()))
                || used.values().stream().anyMatch(this::isDisputed)) {
            line.disturb();
            return;
        }
        if (login.visible().sessionId().isEmpty()
                && used.values().stream()
                        .map(leases::get)
                        .filter(Objects::nonNull)
                        .anyMatch(lease -> seemsAtAnotherBng(line, login, lease))) {
            return;
        }
        boolean wasHit = line.disturbedMillis() >= login.sentMillis();
        if (answer.refusal() != null) {
            trace.violated(Kind.VALID_LOGIN_REFUSED, line, null, line + " is online and got " + answer.refusal());
        } else if (!answer.addresses().equals(used)
                && !(wasHit && used.values().containsAll(answer.addresses().values()))) {
            String lost = used.values().stream()
                    .filter(address -> !answer.addresses().containsValue(address))
                    .findFirst()
                    .orElse(null);
            trace.violated(
                    Kind.REDIAL_LOST_ADDRESS, line, lost, line + " uses " + used + " and got " + answer.addresses());
        }
    }

    private boolean isDisputed(String address) {
        return leases.containsKey(address) && leases.get(address).disputed;
    }

    private void checkPolicies(AccessLine line, Login login, Map<String, String> addresses) {
        if (addresses.size() == 2) {
            trace.reached(Scenario.DUAL_STACK_LOGIN);
        } else if (addresses.size() < isp.families()) {
            trace.reached(Scenario.PARTIAL_LOGIN);
            if (!isp.admitsPartially()) {
                trace.violated(Kind.POLICY_IGNORED, line, null, line + " got only " + addresses);
            }
        }
        if (line.staticAddress() != null) {
            trace.reached(Scenario.STATIC_ADDRESS_LOGIN);
            if (!line.staticAddress().equals(addresses.get(Answer.IPV4))) {
                trace.violated(Kind.POLICY_IGNORED, line, null, line + " did not get its static address");
            }
        }
        users.forEach((address, other) -> {
            if (!other.user().equals(line.user())) {
                return;
            }
            boolean cloned = other.mac(0).equals(line.mac(0));
            trace.reached(cloned ? Scenario.CLONED_MAC_ON_TWO_LIVE_LINES : Scenario.SHARED_NAME_ON_TWO_LIVE_LINES);
            VisibleLine visible = login.visible();
            if (visible.mac().isEmpty()
                    && visible.circuit().isEmpty()
                    && visible.portId().isEmpty()) {
                trace.reached(Scenario.LOOKALIKES_ON_TWO_LIVE_LINES);
            }
            VisibleLine otherVisible = other.connection().login().visible();
            if (isExtended
                    && cloned
                    && !other.equals(line)
                    && visible.portId().equals(otherVisible.portId())
                    && visible.circuit().equals(otherVisible.circuit())) {
                // The reports of a clone on an equal port look like those of a standby BNG, so they keep both lines'
                // leases.
                line.disturb();
                other.disturb();
            }
            // Two lines that have passed the policy in a doubt may both redial. An overdue line does not count.
            boolean hadLease = addresses.values().stream()
                    .filter(this::isLeased)
                    .map(leases::get)
                    .anyMatch(own -> own.beganMillis < login.sentMillis()
                            || own.previousEndedMillis >= login.sentMillis() - lagMillisMax);
            boolean mayBeRedial = cloned
                    || (isExtended
                            && (hadLease
                                    || other.connection().mayBeOverdueSince(login.sentMillis())
                                    || Lookalikes.isLikelyRedial(login, other.connection())));
            boolean wasOnline = other.connection().sinceMillis() < login.sentMillis() - (isExtended ? lagMillisMax : 0);
            // A partial login goes on without a pool whose leader failed to answer, and that pool may know the other
            // line.
            boolean unchecked = addresses.size() < isp.families() && line.disturbedMillis() >= login.sentMillis();
            if (isp.rejectsSecondLine() && wasOnline && !unchecked && !mayBeRedial && isLeased(address)) {
                trace.violated(
                        Kind.POLICY_IGNORED, line, address, line + " was accepted while " + other + " is online");
            }
        });
    }

    private void checkRedial(AccessLine line, Login login, Map<String, String> addresses) {
        previous.getOrDefault(line, Map.of()).forEach((attribute, lease) -> {
            boolean kept = lease.address.equals(addresses.get(attribute));
            boolean failed = !addresses.containsKey(attribute) && line.disturbedMillis() >= login.sentMillis();
            if (kept) {
                trace.reached(lease.isActive() ? Scenario.REDIAL_WITHOUT_STOP : Scenario.REDIAL_AFTER_STOP);
            } else if (!failed
                    && !mayGetAnotherAddress(line, login, lease, addresses.get(attribute))
                    && (isExtended || !sharesIdentity(lease, login))
                    && !lease.disputed
                    && line.equals(lease.line)
                    && ((lease.isActive() && (!lease.stopped || line.hasOwnName())) || isHeld(lease, line, login))) {
                String what = line + " had " + lease.address + " and got " + addresses.values();
                trace.violated(Kind.REDIAL_LOST_ADDRESS, line, lease.address, what);
            }
        });
    }

    /**
     * True if the lease may seem to be at another BNG, or if the line got another lease that an earlier doubt left it or whose
     * session it seems to continue. The basic model permits only a lease that the line has left at another BNG.
     */
    private boolean mayGetAnotherAddress(AccessLine line, Login login, Lease lease, @Nullable String given) {
        Lease other = given == null ? null : leases.get(given);
        if (isExtended && seemsAtAnotherBng(line, login, lease)) {
            return true;
        }
        if (other == null || !other.isActive() || other.beganMillis >= login.sentMillis()) {
            return false;
        }
        if (!isExtended) {
            return line.equals(other.line)
                    && other.login != null
                    && !other.login.bng().equals(login.bng());
        }
        return line.equals(other.line) || (other.login != null && Lookalikes.seemsToReauthenticate(login, other.login));
    }

    /** True if another line had a lease of this family under the same identity, in another pool of the group. */
    private boolean sharesIdentity(Lease lease, Login login) {
        return leases.values().stream()
                .anyMatch(other -> other.endedMillis >= login.sentMillis()
                        && !Objects.equals(other.line, lease.line)
                        && Objects.equals(other.holder, lease.holder)
                        && Answer.attributeOf(other.address).equals(Answer.attributeOf(lease.address)));
    }

    private static boolean seemsAtAnotherBng(AccessLine line, Login login, Lease lease) {
        return (line.hasTakenSecondProxySince(lease.beganMillis) || lease.bngs.size() > 1)
                && !login.visible().isProvablySameAtAnyBng(login.visible());
    }

    /** A pool holds a released address for its user name, and a node finds that hold once its replica has it. */
    private boolean isHeld(Lease ended, AccessLine line, Login login) {
        return ended.equals(leases.get(ended.address))
                && ended.endedMillis > loop.now() - HELD_MILLIS
                && ended.endedMillis < login.sentMillis() - lagMillisMax
                && line.hasOwnName()
                && !(isExtended && ended.isSecond)
                && isUndisturbed(line);
    }

    @Override
    public void rejected(AccessLine line, Login login, Answer answer) {
        if (isExtended) {
            refusals.check(line, login, answer);
        }
        if (answer.isTransient()) {
            return;
        }
        boolean nameInUse = leases.values().stream()
                .anyMatch(lease -> lease.endedMillis >= login.sentMillis()
                        && lease.line != null
                        && !lease.line.equals(line)
                        && lease.line.user().equals(line.user()));
        if (answer.refusal() == Reason.POOL_EXHAUSTED) {
            trace.reached(Scenario.POOL_EXHAUSTED);
        } else if ((answer.refusal() == Reason.ADDRESS_TAKEN || answer.refusal() == Reason.ADDRESS_DECLINED)
                && line.staticAddress() != null) {
            trace.reached(Scenario.STATIC_ADDRESS_REFUSED);
        } else if (isp.rejectsSecondLine()) {
            trace.reached(Scenario.SECOND_LINE_REJECTED);
        } else {
            trace.violated(Kind.UNEXPECTED_ANSWER, line, null, line + " was rejected: " + answer.refusal());
        }
        long stillLeased = previous.getOrDefault(line, Map.of()).values().stream()
                .filter(lease -> lease.isActive() && !lease.stopped && !lease.disputed && line.equals(lease.line))
                .filter(lease -> !(isExtended && seemsAtAnotherBng(line, login, lease)))
                .count();
        if (stillLeased == isp.families() && !(isp.rejectsSecondLine() && nameInUse)) {
            trace.violated(Kind.REDIAL_LOST_ADDRESS, line, null, line + " was rejected although it has its leases");
        }
    }

    @Override
    public void forgetAddresses(AccessLine line) {
        previous.remove(line);
    }

    @Override
    public void stopped(AccessLine line) {
        previous.getOrDefault(line, Map.of()).values().forEach(lease -> lease.stopped = true);
    }

    @Override
    public void hungUp(Connection connection) {
        connection.addresses().values().forEach(address -> users.remove(address, connection.line()));
    }

    /** The line is offline and all its requests are finished, so an undisturbed line has no lease. */
    @Override
    public void offline(AccessLine line, boolean rejected) {
        if (isUndisturbed(line)) {
            trace.reached(rejected ? Scenario.NOTHING_KEPT_AFTER_REJECT : Scenario.RELEASE_BY_LAST_STOP);
            requireNoLease(line, rejected ? Kind.REJECT_KEPT_LEASE : Kind.STOP_KEPT_LEASE);
        }
    }

    /** True if every doubt about the line has lapsed, and so has a lease that was extended while the doubt lasted. */
    boolean isUndisturbed(AccessLine line) {
        return loop.now() - line.disturbedMillis() > 2 * isp.longestLeaseMillis() + Bng.DRAIN_MILLIS
                && !(isExtended
                        && leases.values().stream()
                                .anyMatch(lease -> lease.isActive() && line.equals(lease.line) && isInDoubt(lease)));
    }

    /** At feature level 2 a doubt lasts for as long as the BNG is silent, so only the end of the lease settles it. */
    private static boolean isInDoubt(Lease lease) {
        return lease.beganMillis <= lease.line.disturbedMillis() + Bng.DRAIN_MILLIS;
    }

    /** The line was online when its BNG failed, has sent nothing since, and the Accounting-On has been answered. */
    void rebooted(AccessLine line) {
        trace.reached(Scenario.RELEASE_BY_ACCOUNTING_ON);
        requireNoLease(line, Kind.REBOOT_KEPT_LEASE);
    }

    @Override
    public void restartFinished(Packet restart) {
        refusals.restartFinished(restart);
    }

    boolean hasLeases() {
        return leases.values().stream().anyMatch(Lease::isActive);
    }

    /** All lines have been silent for longer than any lease may be kept. */
    void finished() {
        leases.forEach((address, lease) -> {
            if (lease.isActive()) {
                trace.violated(Kind.LEASE_NEVER_ENDED, lease.line, address, address + " is still leased");
            }
        });
    }

    private void requireNoLease(AccessLine line, Kind kind) {
        leases.forEach((address, lease) -> {
            if (lease.isActive() && line.equals(lease.line)) {
                trace.violated(kind, line, address, line + " is offline and still has " + address);
            }
        });
    }

    private boolean isLeased(String address) {
        return leases.containsKey(address) && leases.get(address).isActive();
    }
}
