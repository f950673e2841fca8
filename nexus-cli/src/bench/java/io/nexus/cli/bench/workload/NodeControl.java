package io.nexus.cli.bench.workload;

/** Kills, restarts and measures the nodes of a cluster that the benchmark started. */
public interface NodeControl {
    /** Sends SIGKILL and waits until the process has exited. */
    void kill(String name);

    /** Starts the process without waiting for the node to become ready. */
    void start(String name);

    /** Returns the CPU time that the running node processes have used. */
    double cpuSeconds();
}
