package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.LearningRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Checks that a pool that has lost writes resumes within three intervals of its BNGs' first reports. */
final class LearningDeadline implements Observer {
    private static final int CHECK_PERIOD_MILLIS = 5_000;

    /** Covers the time in the network and the period of the check. */
    private static final int SLACK_MILLIS = 15_000;

    private final Run run;
    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final Map<PoolEntry, HeardBngs> heard = new HashMap<>();
    private final Map<PoolEntry, Set<Bng>> bngs = new HashMap<>();
    private final Map<PoolEntry, Long> learningSinceMillis = new HashMap<>();

    LearningDeadline(Run run, SimulatedCluster cluster) {
        this.run = run;
        this.loop = run.loop();
        this.cluster = cluster;
        for (PoolEntry pool : cluster.pools()) {
            heard.put(pool, new HeardBngs(run));
            bngs.put(pool, new HashSet<>());
        }
    }

    @Override
    public void answered(Packet packet, Answer answer) {
        for (String address : (packet.isAccessRequest() ? answer.addresses() : packet.addresses()).values()) {
            PoolEntry pool = cluster.poolOf(address);
            if (pool != null) {
                bngs.get(pool).add(packet.bng());
                heard.get(pool).answered(packet, answer);
            }
        }
    }

    /** A login has reached the pool, although its answer may lack the address. */
    @Override
    public void leaseBegan(Lease lease) {
        if (loop.cause() != null && loop.cause().isAccessRequest()) {
            bngs.get(cluster.poolOf(lease.address)).add(loop.cause().bng());
        }
    }

    /** True if the pool shows that it waits for a silent BNG, and a BNG or proxy has really stopped reporting the pool's addresses. */
    boolean awaitsSilentBng(PoolEntry pool) {
        return cluster.learning(pool).bngs().stream()
                        .anyMatch(bng -> bng.isSilent(cluster.clocks.timestamp(pool.segment())))
                && (run.model().has(Hazard.SECOND_PROXY)
                        || !bngs.get(pool).stream()
                                .allMatch(bng -> heard.get(pool).isHeardSince(bng, loop.now())));
    }

    /** Lets the time after a repair pass. */
    void watch(long millis, LongFunction<@Nullable Exemption> exemptionSince) {
        learningSinceMillis.clear();
        for (long left = millis; left > 0; left -= CHECK_PERIOD_MILLIS) {
            cluster.pools().forEach(pool -> check(pool, exemptionSince));
            cluster.run(CHECK_PERIOD_MILLIS);
        }
    }

    private void check(PoolEntry pool, LongFunction<@Nullable Exemption> exemptionSince) {
        LearningRow row = cluster.learning(pool);
        if (row == null || row.phase() != LearningRow.Phase.LEARNING) {
            if (learningSinceMillis.remove(pool) != null) {
                run.trace().log(null, () -> pool.spec().cidr() + " has resumed");
                run.trace().reached(Scenario.POOL_RESUMED);
            }
            return;
        }
        long interval = bngs.get(pool).stream()
                .mapToLong(Bng::longestIntervalMillis)
                .reduce(run.isp().longestLeaseMillis() / 3, Math::max);
        // A BNG with few sessions can pause for 1.5 intervals, which the pool must take for the interval of unmeasured
        // ones.
        long assumed =
                row.bngs().stream().mapToLong(each -> each.intervalMillis()).reduce(interval, Math::max);
        long since = loop.now() - 3 * Math.min(assumed, interval * 3 / 2) - SLACK_MILLIS;
        if (learningSinceMillis.computeIfAbsent(pool, first -> loop.now()) <= since
                && bngs.get(pool).stream().allMatch(bng -> heard.get(pool).isHeardSince(bng, since + SLACK_MILLIS))
                && cluster.isLearning(pool)) {
            run.finding(Kind.SLOW_LEARNING, null, null)
                    .unless(exemptionSince.apply(since))
                    .report(pool.spec().cidr() + " has " + row);
            learningSinceMillis.put(pool, loop.now());
        }
    }
}
