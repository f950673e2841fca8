package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.load.LoadResult;

/** Receives the progress of a run, on the thread that drives it. */
public interface ProgressListener {
    /** Reports that a step begins. */
    void step(String label);

    /** Reports the latest interval of a load run, about once a second. */
    void tick(String label, LoadResult.Tick tick, long done, long failed);
}
