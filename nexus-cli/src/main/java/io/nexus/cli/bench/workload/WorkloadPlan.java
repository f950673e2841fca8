package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.fleet.CallMode;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.RunLimits;
import java.time.Duration;

/**
 * The user's settings for a workload, including its limits on time and calls.
 *
 * @param target any, owner, client, or a node's name or id
 * @param callMode the transport of the calls
 * @param duration the maximum length of each measured phase
 * @param warmup the length of the unreported run before the first phase, or zero for none
 * @param count the maximum number of calls in each measured phase
 * @param subscribers the number of subscribers per pool, for workloads that allocate before they measure
 * @param timeout the timeout of one call
 * @param node the node that the catchup workload stops, or empty to let it choose
 */
public record WorkloadPlan(
        String target,
        CallMode callMode,
        LoadModel loadModel,
        Duration duration,
        Duration warmup,
        long count,
        int pools,
        int subscribers,
        Duration timeout,
        String node) {
    /** Returns how long to wait for calls in flight at the end of a phase, which exceeds the call timeout. */
    public Duration drain() {
        return timeout.plusSeconds(2);
    }

    public RunLimits limits() {
        return new RunLimits(duration, count, drain());
    }

    /** Returns the maximum number of calls in the warm-up. */
    public long warmupCount() {
        return warmup.isZero() ? 0 : Math.max(1_000, count / 4);
    }
}
