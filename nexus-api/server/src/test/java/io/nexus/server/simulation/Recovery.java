package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Ends the faults of a run, and checks that the cluster recovers in three steps:
 *
 * <ol>
 *   <li>The running sessions go on. Within 30 minutes the pools resume, and each offline line with its own user name logs in if the
 *       session tables leave room for it.
 *   <li>All lines hang up, some without a Stop, and the operator sets {@code leases.silent_bng_max} to five minutes. All leases
 *       and all waits end within four hours.
 *   <li>All lines with their own user name log in again. No lease or wait is left that could excuse a refusal.
 * </ol>
 */
final class Recovery implements Observer {
    private static final int WAIT_MILLIS = 30 * 60_000;

    /** A line gives up on an excused refusal after the longest lease time of a pool and one more attempt. */
    private static final int EXCUSED_WAIT_MILLIS = 420_000;

    private static final int REDIAL_MILLIS = 120_000;
    private static final int SILENCE_LIMIT_MILLIS = 300_000;

    /** Flapping can make Nexus expect reports at long intervals, which moves the deadlines far beyond a lease time. */
    private static final int EXPIRY_WAIT_MILLIS = 4 * 3_600_000;

    private record Refusal(Answer answer, @Nullable Exemption exemption) {}

    private final Run run;
    private final SimulatedCluster cluster;
    private final Leases leases;
    private final Refusals refusals;
    private final List<AccessLine> lines;
    private final FaultSchedule schedule;
    private final Map<AccessLine, Refusal> latestRefusals = new HashMap<>();

    Recovery(
            Run run,
            SimulatedCluster cluster,
            Leases leases,
            Refusals refusals,
            List<AccessLine> lines,
            FaultSchedule schedule) {
        this.run = run;
        this.cluster = cluster;
        this.leases = leases;
        this.refusals = refusals;
        this.lines = lines;
        this.schedule = schedule;
    }

    void check() {
        run.trace().log(null, () -> "the faults end");
        run.heal();
        lines.forEach(AccessLine::retire);
        do {
            cluster.run(Bng.DRAIN_MILLIS);
        } while (!schedule.isOver());
        checkLogins(true);
        checkExpiry();
        checkLogins(false);
    }

    private void checkLogins(boolean mayAwaitEvidence) {
        long began = run.loop().now();
        while (isUnfinished()
                && run.loop().now() - began
                        < (mayAwaitEvidence && areAllExcused() ? EXCUSED_WAIT_MILLIS : waitMillis())) {
            schedule.resumeStalledPools();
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
        for (AccessLine line : lines.stream().filter(this::isWaiting).toList()) {
            Refusal refusal = latestRefusals.get(line);
            run.finding(Kind.LOCKED_OUT, line, refusals.likelyObstacle(line))
                    .unless(Exemption.COLLISION_AWAITS_OPERATOR, !refusals.hasRoomWithout(cluster.collisions(), line))
                    .unless(mayAwaitEvidence && refusal != null ? refusal.exemption : null)
                    .report(line + " gets " + (refusal == null ? "no answer" : refusal.answer));
        }
    }

    /** A lease clock that is ahead runs at a tenth of its speed, and rows from the future show too long an interval. */
    private long waitMillis() {
        return cluster.clocks.wrongUntilMillis() != 0 ? 10 * WAIT_MILLIS : WAIT_MILLIS;
    }

    private boolean isUnfinished() {
        return !cluster.learningPools().isEmpty() || lines.stream().anyMatch(this::isWaiting);
    }

    private boolean areAllExcused() {
        return cluster.learningPools().isEmpty()
                && lines.stream()
                        .filter(this::isWaiting)
                        .map(latestRefusals::get)
                        .allMatch(refusal -> refusal != null && refusal.exemption != null);
    }

    private boolean isWaiting(AccessLine line) {
        return line.connection() == null && !line.user().equals(AccessLine.SHARED_USER) && refusals.hasRoom(line);
    }

    @Override
    public void received(Packet packet) {
        if (packet.isAccessRequest()) {
            latestRefusals.remove(packet.line());
        }
    }

    @Override
    public void rejected(AccessLine line, Login login, Answer answer) {
        latestRefusals.put(line, new Refusal(answer, refusals.exemptionOf(line, login, answer)));
    }

    private void checkExpiry() {
        run.trace().log(null, () -> "all lines hang up");
        lines.forEach(line -> line.hangUp(line.random.chance(0.7)));
        cluster.run(Connection.STOP_BUFFER_MILLIS_MAX + Bng.DRAIN_MILLIS);
        cluster.limitSilence(SILENCE_LIMIT_MILLIS);
        long deadline = run.loop().now() + EXPIRY_WAIT_MILLIS;
        while ((leases.active().findAny().isPresent() || !leases.withheld().isEmpty())
                && run.loop().now() < deadline) {
            cluster.run(60_000);
        }
        leases.active()
                .forEach(lease -> run.finding(Kind.LEASE_NEVER_ENDED, lease.line, lease.address)
                        .report(lease.address + " is still leased"));
        leases.withheld()
                .forEach(address ->
                        run.finding(Kind.LEASE_NEVER_ENDED, null, address).report(address + " is still withheld"));
    }
}
