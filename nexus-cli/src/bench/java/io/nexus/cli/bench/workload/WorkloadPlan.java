package io.nexus.cli.bench.workload;

import static io.nexus.cli.command.bench.BenchCommand.millis;

import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.RunLimits;
import io.nexus.cli.command.bench.BenchCommand;
import io.nexus.cli.command.bench.CallMode;
import io.nexus.cli.command.bench.Workloads;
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
 * @param blockLength the prefix length of the pools' blocks, or 0 for none
 * @param bngs the number of gateway ids, or 0 for the workload's default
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
        String node,
        int blockLength,
        int bngs) {
    private static final long DEFAULT_COUNT = 1_000_000;
    private static final long NEARLY_FULL_COUNT = 4_000;

    /** Returns the plan for the command line, with the workload's defaults for the options that it omits. */
    public static WorkloadPlan of(Workloads workload, BenchCommand options) {
        LoadModel loadModel = options.rate > 0
                ? new LoadModel.Open(options.rate, Math.max(1_024, options.inFlight))
                : new LoadModel.Closed(options.inFlight);
        long defaultCount = workload == Workloads.NEARLY_FULL ? NEARLY_FULL_COUNT : DEFAULT_COUNT;
        return new WorkloadPlan(
                options.target,
                options.callMode,
                loadModel,
                options.durationSeconds > 0 ? millis(options.durationSeconds) : workload.duration(),
                millis(options.warmupSeconds),
                options.count > 0 ? options.count : defaultCount,
                options.pools,
                options.subscribers > 0 ? options.subscribers : workload.subscribers(),
                millis(options.server.timeoutSeconds),
                options.node,
                options.blockLength,
                options.bngs);
    }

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
