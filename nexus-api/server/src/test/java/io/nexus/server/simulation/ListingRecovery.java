package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import java.util.List;

/**
 * Ends the faults of a {@link ListingSimulation}, and checks that the timers alone bring the pools back into service:
 *
 * <ol>
 *   <li>The running sessions go on. The pools resume, and each offline line with its own user name logs in if there is room for it.
 *   <li>All lines hang up, some without a Stop, and all leases end.
 *   <li>A new subscriber logs in on each of those lines. The pools have only one address to spare, so the waits must have ended.
 * </ol>
 */
final class ListingRecovery {
    private static final int STEP_MILLIS_MAX = 30 * 60_000;
    private static final int REDIAL_MILLIS = 120_000;

    private final Run run;
    private final SimulatedCluster cluster;
    private final Leases leases;
    private final Refusals refusals;
    private final List<AccessLine> lines;

    ListingRecovery(Run run, SimulatedCluster cluster, Observations seen, List<AccessLine> lines) {
        this.run = run;
        this.cluster = cluster;
        this.leases = seen.leases();
        this.refusals = new Refusals(run, seen, lines);
        this.lines = lines;
    }

    void check(RadiusServer server) {
        run.trace().log(null, () -> "the faults end");
        run.heal();
        lines.forEach(AccessLine::retire);
        do {
            cluster.run(Bng.DRAIN_MILLIS);
        } while (!server.isOver());
        if (cluster.clocks.leaseTime().toEpochMilli() < run.loop().now() - Bng.DRAIN_MILLIS) {
            cluster.clocks.confirm();
        }
        checkLogins();
        checkExpiry();
        lines.forEach(AccessLine::replaceSubscriber);
        checkLogins();
    }

    private void checkLogins() {
        long beganMillis = run.loop().now();
        while (isUnfinished() && mayWait(beganMillis)) {
            for (AccessLine line : lines) {
                if (isWaiting(line) && line.mayLogIn()) {
                    line.logIn(Packet.Delivery.RELIABLE);
                    cluster.run(1_000);
                }
            }
            cluster.run(isUnfinished() ? REDIAL_MILLIS : Bng.RETRANSMIT_MILLIS);
        }
        cluster.learningPools()
                .forEach(pool -> run.finding(Kind.POOL_DID_NOT_RESUME, null, null)
                        .report(pool.spec().cidr() + " has " + cluster.learning(pool)));
        lines.stream()
                .filter(this::isWaiting)
                .forEach(line -> run.finding(Kind.LOCKED_OUT, line, refusals.likelyObstacle(line))
                        .unless(
                                Exemption.COLLISION_AWAITS_OPERATOR,
                                !refusals.hasRoomWithout(cluster.collisions(), line))
                        .report(line + " cannot log in"));
    }

    private void checkExpiry() {
        run.trace().log(null, () -> "all lines hang up");
        lines.forEach(line -> line.hangUp(line.random.chance(0.7)));
        long beganMillis = run.loop().now();
        do {
            cluster.run(60_000);
        } while (leases.active().findAny().isPresent() && mayWait(beganMillis));
        leases.active()
                .forEach(lease -> run.finding(Kind.LEASE_NEVER_ENDED, lease.line, lease.address)
                        .report(lease.address + " is still leased"));
    }

    /** A lease clock that is ahead runs at a tenth of its speed, so the bound is longer after a wrong clock, as in {@link Recovery}. */
    private boolean mayWait(long beganMillis) {
        long millisMax = STEP_MILLIS_MAX * (cluster.clocks.wrongUntilMillis() == 0 ? 1L : 10L);
        return run.loop().now() - beganMillis < millisMax;
    }

    private boolean isUnfinished() {
        return !cluster.learningPools().isEmpty() || lines.stream().anyMatch(this::isWaiting);
    }

    private boolean isWaiting(AccessLine line) {
        return line.connection() == null && !line.user().equals(AccessLine.SHARED_USER) && refusals.hasRoom(line);
    }
}
