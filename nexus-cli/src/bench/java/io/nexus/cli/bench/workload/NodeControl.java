package io.nexus.cli.bench.workload;

import java.util.List;

/** Kills, restarts, pauses and measures the nodes of a cluster that the benchmark started. */
public interface NodeControl {
    /** Sends SIGKILL and waits until the process has exited. */
    void kill(String name);

    /** Starts the process without waiting for the node to become ready. */
    void start(String name);

    /** Sends SIGSTOP to all running nodes. */
    void pauseAll();

    /** Sends SIGCONT to all running nodes. */
    void resumeAll();

    /** Returns the names of the nodes whose processes are not running. */
    List<String> exitedNodes();

    /** Returns the CPU time that the running node processes have used. */
    double cpuSeconds();
}
