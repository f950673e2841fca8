package io.nexus.cli.bench.report;

import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.bench.load.MachineCpuTime;
import io.nexus.cli.bench.verify.Verification;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the results of a benchmark run. Not thread-safe. */
public final class BenchReport {
    private final String workload;
    private final Instant startedAt;
    private final Map<String, Object> options;
    private final List<String> nodes;
    private final Verification verification;
    private final List<Phase> phases = new ArrayList<>();
    private final List<Visibility> visibility = new ArrayList<>();
    private final List<Figure> figures = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /**
     * One measured load run.
     *
     * @param cpuSeconds the CPU time used during the phase, by node name; this process is listed as "client"
     * @param machine the CPU utilization of the machine that runs this process
     */
    public record Phase(
            String name, LoadResult result, Map<String, Double> cpuSeconds, MachineCpuTime.Utilization machine) {}

    /**
     * The time from a write's acknowledgement until it is visible on one node, by this process's clock.
     *
     * @param role the node's role for the segment: owner (leader), member (voting replica), follower (read replica), or
     *     "several" if it differed between samples
     * @param missing the number of sampled writes that did not become visible in time
     * @param floorMillis the median latency of a lookup that does not wait, which is the part of the figures that the
     *     call itself costs
     */
    public record Visibility(
            String node,
            String role,
            long samples,
            long missing,
            double p50Millis,
            double p99Millis,
            double maxMillis,
            double floorMillis) {}

    /** A single value that a workload measures. Its name identifies it in the JSON report. */
    public record Figure(String name, double value, String unit) {}

    /**
     * @param options the run's options, including defaults
     */
    public BenchReport(
            String workload,
            Instant startedAt,
            Map<String, Object> options,
            List<String> nodes,
            Verification verification) {
        this.workload = workload;
        this.startedAt = startedAt;
        this.options = new LinkedHashMap<>(options);
        this.nodes = List.copyOf(nodes);
        this.verification = verification;
    }

    public void add(Phase phase) {
        phases.add(phase);
    }

    public void add(Visibility row) {
        visibility.add(row);
    }

    public void add(Figure figure) {
        figures.add(figure);
    }

    public void note(String text) {
        notes.add(text);
    }

    public String workload() {
        return workload;
    }

    public Instant startedAt() {
        return startedAt;
    }

    public Map<String, Object> options() {
        return options;
    }

    public List<String> nodes() {
        return nodes;
    }

    public Verification verification() {
        return verification;
    }

    public List<Phase> phases() {
        return List.copyOf(phases);
    }

    public List<Visibility> visibility() {
        return List.copyOf(visibility);
    }

    public List<Figure> figures() {
        return List.copyOf(figures);
    }

    public List<String> notes() {
        return List.copyOf(notes);
    }
}
