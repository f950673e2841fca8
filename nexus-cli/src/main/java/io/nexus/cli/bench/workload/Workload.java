package io.nexus.cli.bench.workload;

/** A benchmark scenario. */
public interface Workload {
    /** Prepares the pools, measures, and adds the results to the context's report. The caller cleans up. */
    void run(WorkloadContext context) throws InterruptedException;
}
