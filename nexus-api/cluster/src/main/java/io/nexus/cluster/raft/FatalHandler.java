package io.nexus.cluster.raft;

/**
 * Handles a failure after which the node cannot continue, such as a failed Raft log or store, or a Ratis server that
 * has shut itself down. The handler must end the process with a non-zero status within seconds. It may be called more
 * than once and on any thread, including a Ratis thread.
 */
@FunctionalInterface
public interface FatalHandler {
    /**
     * Ends the process.
     *
     * @param what a sentence that describes the failure to the operator
     */
    void fatal(String what, Throwable cause);
}
