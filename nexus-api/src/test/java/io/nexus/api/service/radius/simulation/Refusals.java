package io.nexus.api.service.radius.simulation;

import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that Nexus refuses a login only if it must: a pool is full, another line may be in the way, or a fault hit it. */
final class Refusals implements SimulatedCluster.LeaseListener {
    /** A login that has had no Start for this long blocks no other login. */
    static final int START_WAIT_MILLIS = 30_000;

    /** A login that was given the lease. */
    private record Holder(AccessLine line, VisibleLine visible, long sinceMillis) {}

    private static final class Lease {
        final String address;
        final List<Holder> holders = new ArrayList<>();
        final long beganMillis;
        /** When the latest report arrived that may concern the lease. */
        long reportedMillis;
        /** A report has created the lease or has disputed it, so any line may hold it. */
        boolean hasUnknownHolder;

        long endedMillis = Long.MAX_VALUE;
        /** Until when a doubtful restart reserves the address for its line. */
        long reservedUntilMillis;

        /** The longest lease time. Late reports stretch it, because they look like a longer interval. */
        long longestMillis;

        /** The undated restart whose queued work may end the lease. */
        @Nullable
        Packet queuedRestart;

        Lease(String address, long beganMillis) {
            this.beganMillis = beganMillis;
            this.address = address;
        }
    }

    private final Run run;
    private final EventLoop loop;
    private final Map<String, Long> capacities;
    private final HeardBngs heard;
    private final List<Lease> leases = new ArrayList<>();
    private final Map<String, Lease> active = new HashMap<>();

    /** The user name for which each static address stays reserved after its lease, from feature level 3. */
    private final Map<String, String> staticUsers = new HashMap<>();

    /** @param capacities how many addresses or prefixes the ISP's pools have, by attribute */
    Refusals(Run run, Map<String, Long> capacities, HeardBngs heard) {
        this.heard = heard;
        this.run = run;
        this.loop = run.loop();
        this.capacities = capacities;
    }

    @Override
    public void leaseBegan(String address) {
        Lease lease = new Lease(address, loop.now());
        leases.add(lease);
        active.put(address, lease);
        if (loop.cause() != null && loop.cause().isAccessRequest()) {
            hold(lease, loop.cause());
        } else {
            lease.hasUnknownHolder = true;
        }
        if (loop.cause() != null && loop.cause().line() != null) {
            trackStaticUser(address, loop.cause());
        }
    }

    /** A login reserves the address that its reply names. Another user's lease shows that the reservation has ended. */
    private void trackStaticUser(String address, Packet granted) {
        String user = granted.line().user();
        if (run.featureLevel() >= FeatureLevel.LEVEL_3
                && address.equals(granted.attributes().get("reply:" + Answer.IPV4))) {
            staticUsers.put(address, user);
        } else if (!user.equals(staticUsers.get(address))) {
            staticUsers.remove(address);
        }
    }

    @Override
    public void leaseGranted(String address, long millis) {
        Lease lease = active.get(address);
        lease.longestMillis = Math.max(lease.longestMillis, millis);
    }

    @Override
    public void leaseEnded(String address) {
        Lease lease = active.remove(address);
        lease.endedMillis = loop.now();
        Packet cause = lease.queuedRestart == null ? loop.cause() : lease.queuedRestart;

        if (run.featureLevel() >= FeatureLevel.LEVEL_3 && cause != null && isUndatedRestart(cause)) {
            long leaseMillis = Math.max(lease.longestMillis, run.isp().longestLeaseMillis());
            long interval = Math.max(cause.bng().longestIntervalMillis(), leaseMillis / 3);
            lease.reservedUntilMillis = loop.now() + interval * 3 / 2;
        }
    }

    /** FreeRADIUS adds a missing Event-Timestamp, so only Acct-Delay-Time always dates a restart. */
    private static boolean isUndatedRestart(Packet packet) {
        return packet.line() == null && !packet.attributes().containsKey("Acct-Delay-Time");
    }

    /** The cluster is about to process an Accounting-On or Accounting-Off. */
    void restarted(Packet restart) {
        if (run.model().queuesRestarts() && isUndatedRestart(restart)) {
            active.values().stream()
                    .filter(lease -> lease.hasUnknownHolder
                            || lease.holders.stream()
                                    .anyMatch(holder -> holder.visible().bng().equals(restart.bng())))
                    .forEach(lease -> lease.queuedRestart = restart);
        }
    }

    void restartFinished(Packet restart) {
        active.values().stream()
                .filter(lease -> restart.equals(lease.queuedRestart))
                .forEach(lease -> lease.queuedRestart = null);
    }

    private void hold(Lease lease, Packet login) {
        lease.queuedRestart = null;
        lease.holders.add(new Holder(
                login.line(),
                VisibleLine.of(login.bng(), login.attributes(), run.isp().releasedConfiguration()),
                loop.now()));
    }

    /** The cluster is about to process a report about a line. */
    void received(Packet report) {
        active.values().stream()
                .filter(lease -> lease.holders.stream()
                        .anyMatch(holder ->
                                holder.line().user().equals(report.line().user())))
                .forEach(lease -> lease.reportedMillis = loop.now());
    }

    /** A node has answered the packet. */
    void answered(Packet packet, Answer answer) {
        if (packet.isAccessRequest()) {
            leasesOf(answer.addresses().values()).forEach(lease -> hold(lease, packet));
            leasesOf(answer.addresses().values()).forEach(lease -> trackStaticUser(lease.address, packet));
            String fixed = packet.line().staticAddress();
            if (fixed != null
                    && answer.isTransient()) { // the login may have reached the lease, and its rollback failed
                leasesOf(List.of(fixed)).forEach(lease -> hold(lease, packet));
            }
        } else if (answer.refusal() != null) {
            leasesOf(packet.attributes().values()).forEach(lease -> lease.hasUnknownHolder |= !answer.isTransient());
        }
    }

    private Stream<Lease> leasesOf(Collection<String> addresses) {
        return addresses.stream().map(active::get).filter(Objects::nonNull);
    }

    /** The line's BNG has received an Access-Reject, or an Access-Accept that lacks an address family. */
    void check(AccessLine line, Login login, Answer answer) {
        List<Lease> recent = leases.stream()
                .filter(lease ->
                        lease.endedMillis >= login.sentMillis() - run.faults().lagMillisMax())
                .toList();
        boolean wasHit = line.disturbedMillis() >= login.sentMillis();
        boolean isJustified;
        if (answer.refusal() == null) {
            isJustified = wasHit
                    || capacities.keySet().stream()
                            .allMatch(attribute -> answer.addresses().containsKey(attribute)
                                    || isFull(attribute, recent, line, login));
        } else if (answer.isTransient()) {
            // A node asks for a retry if its replica lacks the line's previous login.
            long laggingSince = login.sentMillis() - run.faults().lagMillisMax();
            isJustified = wasHit
                    || recent.stream()
                            .flatMap(lease -> lease.holders.stream())
                            .anyMatch(holder -> holder.line().equals(line)
                                    && holder.sinceMillis() >= laggingSince
                                    && answer.refusal() == Reason.OVERLOADED);
        } else if (answer.refusal() == Reason.POOL_EXHAUSTED) {
            isJustified = capacities.keySet().stream().anyMatch(attribute -> isFull(attribute, recent, line, login));
        } else if (answer.refusal() == Reason.SUBSCRIBER_LIMIT) {
            isJustified = recent.stream()
                    .anyMatch(lease -> lease.hasUnknownHolder
                            || lease.holders.stream()
                                    .anyMatch(holder -> holder.line().user().equals(line.user())
                                            && mayBlock(lease, holder, line, login)));
        } else {
            isJustified = recent.stream()
                    .filter(lease -> lease.address.equals(line.staticAddress()))
                    .anyMatch(lease -> lease.hasUnknownHolder
                            || lease.holders.stream().anyMatch(holder -> mayBlock(lease, holder, line, login)));
        }
        if (!isJustified) {
            String what = line + " got " + (answer.refusal() == null ? "only " + answer.addresses() : answer.refusal());
            run.trace().violated(Violation.Kind.VALID_LOGIN_REFUSED, line, line.staticAddress(), what);
        }
    }

    private boolean isFull(String attribute, List<Lease> recent, AccessLine line, Login login) {
        Stream<Lease> reserved = leases.stream()
                .filter(lease -> lease.reservedUntilMillis >= login.sentMillis())
                .filter(lease -> lease.hasUnknownHolder
                        || !lease.holders.stream()
                                .allMatch(holder -> holder.visible().isProvablySame(login.visible())));
        Stream<String> staticOfOthers =
                staticUsers.keySet().stream().filter(address -> !line.user().equals(staticUsers.get(address)));
        return Stream.concat(Stream.concat(recent.stream(), reserved).map(lease -> lease.address), staticOfOthers)
                        .filter(address -> Answer.attributeOf(address).equals(attribute))
                        .distinct()
                        .count()
                >= capacities.get(attribute);
    }

    private boolean isOnlyLease(Lease lease, AccessLine line, Login login) {
        return leases.stream()
                .filter(other -> !other.equals(lease) && other.endedMillis >= login.sentMillis())
                .filter(other -> Answer.attributeOf(other.address).equals(Answer.attributeOf(lease.address)))
                .noneMatch(other ->
                        other.holders.stream().anyMatch(holder -> holder.line().equals(line)));
    }

    /** True if the earlier login is another line's, or if the packets give a server no reason to think otherwise. */
    private boolean mayBlock(Lease lease, Holder earlier, AccessLine line, Login login) {
        if (!earlier.line().equals(line)) {
            return true;
        }
        VisibleLine visible = login.visible();
        // Behind another proxy may be another BNG, where a MAC address identifies only the single line of a user name.
        boolean isOnlyLine = line.hasOwnName() && (run.isp().rejectsSecondLine() || isOnlyLease(lease, line, login));
        boolean needsProof = line.hasTakenSecondProxySince(lease.beganMillis) && !isOnlyLine;
        // A lease keeps only the port of its latest login, which says nothing about a session that is left at an
        // earlier BNG.
        boolean hasReturned = !earlier.visible().bng().equals(visible.bng())
                && lease.holders.stream()
                        .anyMatch(left -> left.sinceMillis() < earlier.sinceMillis()
                                && left.visible().bng().equals(visible.bng()));
        if ((needsProof && !line.hasOwnName()) || hasReturned) {
            return !visible.isProvablySameAtAnyBng(earlier.visible());
        }
        boolean isUnreported = lease.reportedMillis < lease.beganMillis;
        // While its BNG is silent, the Start of a login may be missing although the session is up.
        boolean neverStarted = isUnreported
                && heard.isRegularSince(earlier.visible().bng(), earlier.sinceMillis())
                && earlier.sinceMillis() < login.sentMillis() - START_WAIT_MILLIS
                && !visible.hasOtherCircuit(earlier.visible());
        boolean isRepeated =
                isUnreported && earlier.sinceMillis() >= login.sentMillis() && visible.equals(earlier.visible());
        boolean hasMoved = isOnlyLine && visible.mayHaveMovedFrom(earlier.visible());
        boolean isSame = needsProof
                ? visible.isProvablySameAtAnyBng(earlier.visible())
                : visible.isLikelySame(earlier.visible());
        return !neverStarted && !isRepeated && !hasMoved && !isSame;
    }
}
