package io.nexus.server.simulation;

import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Follows the leaders' rows, keeps the latest {@link Lease} of each address, and publishes when one begins or ends. */
final class Leases implements Observer {
    /** A Start that seems newer than its own Stop by more than this looks like a reuse of the session id. */
    private static final int ID_REUSE_MILLIS = 5_000;

    private final Run run;
    private final EventLoop loop;
    private final Map<String, Lease> latest = new TreeMap<>();
    private final List<Lease> all = new ArrayList<>();
    private final Map<String, Integer> generations = new HashMap<>();

    private final Set<String> withheld = new TreeSet<>();

    /** When the first Stop of each {@link Packet#session} arrived. */
    private final Map<String, Long> firstStopMillis = new HashMap<>();

    Leases(Run run) {
        this.run = run;
        this.loop = run.loop();
    }

    /** Returns null if the address has never had a lease. */
    @Nullable
    Lease latest(String address) {
        return latest.get(address);
    }

    Stream<Lease> latest() {
        return latest.values().stream();
    }

    Stream<Lease> active() {
        return latest().filter(Lease::isActive);
    }

    Stream<Lease> activeSince(long millis) {
        return all.stream().filter(lease -> lease.endedMillis >= millis);
    }

    /** Returns the addresses that have no lease, and still go to no other user name. */
    Set<String> withheld() {
        return withheld;
    }

    boolean isLeased(String address) {
        return generations.containsKey(address);
    }

    void rowChanged(String address, @Nullable UnitRow row) {
        withheld.remove(address);
        if (row instanceof FormerRow former && former.withholding() != null) {
            withheld.add(address);
        }
        Integer generation = null;
        if (row instanceof AllocationRow lease) {
            generation = lease.generation();
            run.trace().stored(address, lease.usage());
        }
        Integer before = generation == null ? generations.remove(address) : generations.put(address, generation);
        if (before != null && !before.equals(generation)) {
            end(latest.get(address), row);
        }
        if (generation == null) {
            run.trace()
                    .logRow(
                            latest.containsKey(address) ? latest.get(address).line : null,
                            () -> "  " + address + " is " + describe(row));
        } else if (!generation.equals(before)) {
            begin(address, row.holder());
        }
    }

    static String describe(@Nullable UnitRow row) {
        if (!(row instanceof FormerRow former)) {
            return "free";
        }
        return former.suspicion() == null
                ? former.kind() + " for " + (former.freeAtMillis() - former.endedAtMillis()) / 1_000 + " s"
                : "suspect: " + former.suspicion().cause()
                        + (former.withholding() == null
                                ? ""
                                : ", withheld for " + former.withholding().owedMillis() / 1_000 + " s");
    }

    private void begin(String address, Identity holder) {
        Packet cause = loop.cause();
        // An expiry or a Stop begins a lease only by passing the address to another session that has reported it.
        // So does a login that carries out a pending restart, whose heir has another name.
        boolean isPassedOn = cause == null
                || cause.isStop()
                || (cause.isAccessRequest()
                        && !holder.subscriber()
                                .equalsIgnoreCase(cause.attributes().get("User-Name")));
        Lease lease = new Lease(address, holder.subscriber(), isPassedOn ? null : cause.line(), loop.now());
        run.trace().logRow(lease.line, () -> "  lease of " + address + " begins for " + holder.subscriber());
        lease.hasReportedName = (cause == null || !cause.isAccessRequest())
                && (lease.line == null || !holder.subscriber().equalsIgnoreCase(lease.line.user() + "@" + Isp.REALM));

        all.add(lease);
        Lease before = latest.put(address, lease);
        lease.originMillis =
                before != null && cause != null && !cause.isAccessRequest() ? before.originMillis : loop.now();
        if (before != null && !Objects.equals(before.line, lease.line)) {
            run.trace().reached(Scenario.ADDRESS_REUSED_BY_ANOTHER_LINE);
        }
        if (cause != null && cause.isAccessRequest()) {
            lease.logins.add(visible(cause));
        }
        run.publish(observer -> observer.leaseBegan(lease));
    }

    private void end(Lease lease, @Nullable UnitRow row) {
        Packet cause = loop.cause();
        lease.endedMillis = loop.now();
        lease.hasProbableEnd =
                row != null && row.suspicion() != null && row.suspicion().isFromUnprovenStop();
        run.trace()
                .logRow(
                        lease.line,
                        () -> "  lease of " + lease.address + " ends"
                                + (cause == null
                                        ? ""
                                        : " by " + cause.type() + " " + cause.sessionId() + " of " + cause.line()));
        if (cause == null) {
            run.trace().reached(Scenario.LEASE_EXPIRED);
        }
        run.publish(observer -> observer.leaseEnded(lease, row));
    }

    private VisibleLine visible(Packet login) {
        return VisibleLine.of(login.bng(), login.attributes(), run.isp().releasedConfiguration());
    }

    @Override
    public void received(Packet packet) {
        AccessLine line = packet.line();
        if (line == null || packet.isAccessRequest()) {
            return;
        }
        if (packet.isStop()) {
            firstStopMillis.putIfAbsent(packet.session(), loop.now());
        } else if (packet.isStart() && seemsNewerThanItsStop(packet)) {
            active().filter(lease -> line.equals(lease.line)).forEach(lease -> lease.bngs.add(packet.bng()));
        }
        for (String address : packet.addresses().values()) {
            Lease lease = latest.get(address);
            if (lease != null && (!line.equals(lease.line) || line.hasChangedRecently())) {
                lease.isDisputed = true;
            }
        }
    }

    private boolean seemsNewerThanItsStop(Packet start) {
        Long stopMillis = firstStopMillis.get(start.session());
        return stopMillis != null && loop.now() - start.delayMillis() > stopMillis + ID_REUSE_MILLIS;
    }

    @Override
    public void answered(Packet packet, Answer answer) {
        if (packet.isAccessRequest()
                && answer.refusal() == Reason.POOL_EXHAUSTED
                && run.isp().families() > 1) {
            // The login may have joined the lease of its other family, and a rollback does not always restore the line.
            active().filter(lease -> packet.line().equals(lease.line) && !lease.mayBeOfAnotherLine(visible(packet)))
                    .forEach(lease -> lease.logins.add(visible(packet)));
        }
        if (answer.refusesAddress()
                && !packet.isAccessRequest()
                && (!packet.isOfRunningSession() || packet.line().hasHad(Exemption.FAULT))) {
            packet.addresses().values().stream()
                    .filter(this::isLeased)
                    .forEach(address -> latest.get(address).isDisputed = true);
        }
        for (String address : answer.addresses().values()) {
            if (isLeased(address)) {
                latest.get(address).logins.add(visible(packet));
                latest.get(address).bngs.add(packet.bng());
            }
        }
    }

    @Override
    public void accepted(Connection connection) {
        connection.addresses().values().stream()
                .filter(this::isLeased)
                .forEach(address -> latest.get(address).line = connection.line());
    }
}
