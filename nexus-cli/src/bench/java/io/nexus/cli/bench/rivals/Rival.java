package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.load.Job;

/** A system in the comparison, which its constructor starts. The jobs are thread-safe; the other methods are not. */
public interface Rival extends AutoCloseable {
    /** Returns the system's name and version. */
    String version();

    /** Describes the number of replicas and when writes reach the disk. */
    String durability();

    /** Returns a job that allocates an address to a new subscriber with each call. */
    Job allocate();

    /** Returns a job that looks up subscribers that have an address. */
    Job lookup();

    /** False if a call waits for others to fill a batch, so that a light load measures nothing of interest. */
    default boolean sendsAtOnce() {
        return true;
    }

    /** Returns the CPU time that the system's processes have used. */
    double cpuSeconds();

    /** Stops the system's processes. */
    @Override
    void close();
}
