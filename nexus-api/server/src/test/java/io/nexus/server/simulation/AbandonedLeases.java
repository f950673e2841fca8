package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.rows.UnitRow;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a lease ends within about 1.5 lease times after its last use, for example after a lost Stop, provided that
 * its BNG is healthy. A BNG is healthy while Interim-Updates of any of its sessions reach the cluster in every interval.
 * A session's first Interim-Update does not count, because an event may have caused it at a BNG that sends no further ones.
 */
final class AbandonedLeases implements Observer {
    private static final int CHECK_PERIOD_MILLIS = 20_000;
    /** Covers the period of the expiry, the precision of the stored times and the lag of a replica. */
    private static final int SLACK_MILLIS = 20_000;

    /** The packets that may have concerned one lease. */
    private final class Activity {
        final Set<Bng> bngs = new LinkedHashSet<>();
        final Set<AccessLine> lines = new LinkedHashSet<>();
        final MeasuredIntervals intervals = new MeasuredIntervals(run.isp());
        long usedMillis;
        /** The lease may wait for a silent BNG, such as one with the same names at the second proxy. */
        boolean hasUnknownBng;
        /** The value of {@link #usedMillis} when the lease was last found overdue. */
        long judgedMillis = -1;
    }

    private final Run run;
    private final EventLoop loop;
    private final Predicate<String> isInUse;
    private final Map<String, Activity> leases = new TreeMap<>();
    private final Map<String, Set<String>> addressesByClass = new HashMap<>();
    private final Map<String, Set<String>> addressesBySession = new HashMap<>();
    private final Map<String, Long> firstUpdateMillisBySession = new HashMap<>();
    private final Map<String, Long> loginMillisByClass = new HashMap<>();
    private final HeardBngs heard;

    AbandonedLeases(Run run, Predicate<String> isInUse) {
        this.heard = new HeardBngs(run);
        this.run = run;
        this.loop = run.loop();
        this.isInUse = isInUse;
    }

    @Override
    public void leaseBegan(Lease began) {
        String address = began.address;
        leases.put(address, new Activity());
        Packet cause = loop.cause();
        if (cause == null || cause.line() == null || cause.isStop()) {
            leases.get(address).hasUnknownBng =
                    true; // the lease has passed to another session that reported the address
        } else {
            use(address, cause, true);
        }
    }

    @Override
    public void leaseEnded(Lease ended, @Nullable UnitRow row) {
        String address = ended.address;
        if (loop.cause() == null
                && !leases.get(address).bngs.stream().allMatch(bng -> heard.isHeardSince(bng, loop.now()))) {
            run.trace().reached(Scenario.LEASE_OF_SILENT_BNG_EXPIRED);
        }
        leases.remove(address);
    }

    private void use(String address, Packet packet, boolean isCommitted) {
        Activity lease = leases.get(address);
        if (lease != null) {
            lease.usedMillis = loop.now();
            lease.hasUnknownBng |= packet.isThroughSecondProxy();
            lease.bngs.add(packet.bng());
            lease.lines.add(packet.line());
            if (!packet.isAccessRequest()) {
                lease.intervals.reported(
                        packet,
                        loop.now(),
                        isCommitted && !isOlderThanItsLogin(packet) && !packet.understatesDelay(loop.now()));
            }
        }
    }

    /** True for a Stop whose session ended before a late duplicate of its login arrived. A server must take it for an earlier session's. */
    private boolean isOlderThanItsLogin(Packet report) {
        return report.isStop()
                && loop.now() - report.delayMillis()
                        < loginMillisByClass.getOrDefault(report.attributes().getOrDefault("Class", ""), 0L);
    }

    @Override
    public void answered(Packet packet, Answer answer) {
        if (packet.line() == null) {
            return;
        }
        boolean isCommitted = !answer.isTransient();
        if (packet.isAccessRequest()) {
            answer.addresses().values().forEach(address -> use(address, packet, isCommitted));
            addressesBySession
                    .computeIfAbsent(packet.session(), added -> new TreeSet<>())
                    .addAll(answer.addresses().values());
            if (answer.attributes().containsKey("Class")) {
                loginMillisByClass.put(answer.attributes().get("Class"), loop.now());
                addressesByClass
                        .computeIfAbsent(answer.attributes().get("Class"), added -> new TreeSet<>())
                        .addAll(answer.addresses().values());
            }
            if (answer.addresses().size() < run.isp().families()) {
                useLeasesOfName(
                        packet,
                        isCommitted,
                        address -> true); // the login may have reached a lease, and its rollback failed
            }
            return;
        }
        useReportedLeases(packet, isCommitted);
        if (!packet.isInterimUpdate()) {
            firstUpdateMillisBySession.remove(packet.session());
        } else if (loop.now() - firstUpdateMillisBySession.computeIfAbsent(packet.session(), first -> loop.now())
                        > Bng.DRAIN_MILLIS
                && reachesAPool(packet)
                // A report that is applied twice yields no heartbeat for the other pools.
                && !packet.line().hasHadFaultSince(loop.now() - Faults.COMMAND_DELAY_MILLIS_MAX)) {
            heard.answered(packet, answer);
        }
        if (packet.isStop()) {
            addressesBySession
                    .getOrDefault(packet.session(), Set.of())
                    .forEach(address -> use(address, packet, isCommitted));
        }
    }

    /** A report that names no address of a family may mean any such lease of its user name, unless its Class names one. A link's Class does not name its bundle's. */
    private void useReportedLeases(Packet report, boolean isCommitted) {
        Set<String> tagged = addressesByClass.get(report.attributes().getOrDefault("Class", ""));
        if (tagged != null) {
            tagged.forEach(address -> use(address, report, isCommitted));
        }
        for (String attribute : List.of(Answer.IPV4, Answer.PREFIX)) {
            String named = report.attributes().get(attribute);
            if (named != null) {
                use(named, report, isCommitted);
            } else if (tagged == null
                    || report.attributes().containsKey("Acct-Link-Count")
                    || tagged.stream()
                            .noneMatch(address -> Answer.attributeOf(address).equals(attribute))) {
                useLeasesOfName(
                        report,
                        isCommitted,
                        address -> Answer.attributeOf(address).equals(attribute));
            }
        }
    }

    private boolean reachesAPool(Packet report) {
        return report.addresses().isEmpty()
                || report.addresses().values().stream().anyMatch(leases::containsKey);
    }

    private void useLeasesOfName(Packet packet, boolean isCommitted, Predicate<String> addresses) {
        leases.forEach((address, lease) -> {
            if (addresses.test(address)
                    && lease.lines.stream()
                            .anyMatch(line -> line.user().equals(packet.line().user()))) {
                use(address, packet, isCommitted);
            }
        });
    }

    /**
     * Checks all leases periodically while the lines dial.
     *
     * @param wasInterrupted whether the path from a BNG to the cluster has had an outage since a given time
     */
    void watch(BiPredicate<Bng, Long> wasInterrupted) {
        for (int millis = 0; millis < run.model().trafficMillis(); millis += CHECK_PERIOD_MILLIS) {
            loop.after(millis, () -> leases.forEach((address, lease) -> check(address, lease, wasInterrupted)));
        }
    }

    private void check(String address, Activity lease, BiPredicate<Bng, Long> wasInterrupted) {
        boolean isOverdue = !isInUse.test(address)
                && lease.judgedMillis != lease.usedMillis
                && !lease.bngs.isEmpty()
                && lease.bngs.stream().allMatch(bng -> {
                    long leaseMillis = Math.max(run.isp().longestLeaseMillis(), 3 * bng.longestIntervalMillis());
                    // Reports with gaps, as through a flapping path, look like those of a BNG with a long interval.
                    boolean wasUnsteady = wasInterrupted.test(bng, lease.usedMillis - 3 * leaseMillis)
                            || !heard.isHeardSince(bng, lease.usedMillis - leaseMillis);
                    long since = loop.now() - (wasUnsteady ? 4 * leaseMillis : leaseMillis * 3 / 2) - SLACK_MILLIS;
                    return lease.usedMillis < since
                            && heard.isHeardSince(bng, since)
                            && !wasInterrupted.test(bng, since);
                });
        if (isOverdue) {
            String what = address + " has been unused for " + (loop.now() - lease.usedMillis) / 1_000 + " s";
            lease.judgedMillis = lease.usedMillis;
            run.finding(Kind.SLOW_EXPIRY, null, address)
                    .unless(Exemption.FAULT, lease.hasUnknownBng)
                    .unless(Exemption.UNKNOWN_INTERVAL, !lease.intervals.areAllKnown())
                    .report(what);
        }
    }
}
