package io.nexus.cli.bench.load;

import java.util.List;

/** The operation that a load run repeats. Several threads call it concurrently. */
public interface Job {
    /** Returns the report's names for the kinds of calls. A ticket is completed with an index into this list. */
    List<String> kinds();

    /**
     * Starts one call without blocking, and must not throw. The job must complete the ticket exactly once, on any
     * thread, possibly before this method returns.
     */
    void start(Ticket ticket);

    /** Returns true to end an open loop before its limits. The calls in flight still complete. */
    default boolean isFinished() {
        return false;
    }

    /** The handle through which a job reports the outcome of one call in flight. */
    interface Ticket {
        /** Returns the call's sequence number, which starts at 0 and is unique within the run. */
        long number();

        /** Returns the call's concurrency slot. No two calls in flight have the same slot. */
        int slot();

        /**
         * Completes the call as a success.
         *
         * @param kind an index into {@link Job#kinds}
         */
        void succeeded(int kind);

        /**
         * Completes the call as a failure.
         *
         * @param reason a short label from a small set, by which failures are counted
         */
        void failed(int kind, String reason);
    }
}
