package io.nexus.api.service.radius.simulation;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.LearningRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/** Checks that a pool that has lost writes resumes within three intervals if its BNGs report. */
final class LearningDeadline {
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

    /** A node has answered the packet. */
    void answered(Packet packet, Answer answer) {
        for (String address : (packet.isAccessRequest() ? answer.addresses() : packet.addresses()).values()) {
            PoolEntry pool = cluster.poolOf(address);
            if (pool != null) {
                bngs.get(pool).add(packet.bng());
                heard.get(pool).answered(packet, answer);
            }
        }
    }

    /** A login has reached the pool, although its answer may lack the address. */
    void leased(String address, Packet login) {
        bngs.get(cluster.poolOf(address)).add(login.bng());
    }

    /** Lets the time after a repair pass. */
    void watch(long millis, LongPredicate isExemptSince) {
        learningSinceMillis.clear();
        for (long left = millis; left > 0; left -= CHECK_PERIOD_MILLIS) {
            cluster.pools().forEach(pool -> check(pool, isExemptSince));
            cluster.run(CHECK_PERIOD_MILLIS);
        }
    }

    private void check(PoolEntry pool, LongPredicate isExemptSince) {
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
        long since = loop.now() - 3 * interval - SLACK_MILLIS;
        if (learningSinceMillis.computeIfAbsent(pool, first -> loop.now()) <= since
                && !isExemptSince.test(since)
                && bngs.get(pool).stream().allMatch(bng -> heard.get(pool).isHeardSince(bng, since + interval))) {
            cluster.commit(pool.segment(), new Command.Tick()); // like a login, any entry ends a wait that is over
            if (cluster.learning(pool).phase() == LearningRow.Phase.LEARNING) {
                run.trace()
                        .violated(
                                Violation.Kind.POOL_DID_NOT_RESUME,
                                null,
                                null,
                                pool.spec().cidr() + " has " + row);
            }
        }
    }
}
