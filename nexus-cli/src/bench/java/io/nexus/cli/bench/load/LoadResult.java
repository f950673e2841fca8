package io.nexus.cli.bench.load;

import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * The measurements of one load run.
 *
 * @param seconds the time from the start of the run to the last response
 * @param failures the number of failed calls by reason
 * @param notStarted the open-loop calls that were due but never started; if there are any, the percentiles are lower
 *     bounds
 */
public record LoadResult(
        LoadModel loadModel,
        double seconds,
        List<Kind> kinds,
        Map<String, Long> failures,
        long notStarted,
        List<Tick> timeline) {
    /**
     * The results for one kind of call.
     *
     * @param micros the latencies of the successful calls
     */
    public record Kind(String name, Histogram micros, long failed) {
        public long succeeded() {
            return micros.getTotalCount();
        }

        public double millis(double percentile) {
            return micros.getValueAtPercentile(percentile) / 1e3;
        }
    }

    /**
     * One interval of the timeline, about a second long.
     *
     * @param atSeconds the end of the interval, relative to the start of the run
     */
    public record Tick(double atSeconds, double perSecond, long failed, double p50Millis, double p99Millis) {}

    /** Returns the combined results of all kinds. */
    public Kind all() {
        Histogram sum = new Histogram(CallRecorder.MICROS_MAX, 3);
        long failed = 0;
        for (Kind kind : kinds) {
            sum.add(kind.micros());
            failed += kind.failed();
        }
        return new Kind("all", sum, failed);
    }

    public long succeeded() {
        return kinds.stream().mapToLong(Kind::succeeded).sum();
    }

    public long failed() {
        return kinds.stream().mapToLong(Kind::failed).sum();
    }

    public double perSecond() {
        return succeeded() / Math.max(1e-9, seconds);
    }

    /** Returns the throughput of the run's last third divided by that of its first, or 1 if the run was too short. */
    public double throughputGrowth() {
        int third = timeline.size() / 3;
        if (third < 2) {
            return 1;
        }
        double first = rate(timeline.subList(0, third));
        return first == 0 ? 1 : rate(timeline.subList(timeline.size() - third, timeline.size())) / first;
    }

    private static double rate(List<Tick> ticks) {
        return ticks.stream().mapToDouble(Tick::perSecond).average().orElse(0);
    }
}
