package io.nexus.cli.bench.load;

/** The load model, closed loop or open loop, which determines when the next call starts. */
public sealed interface LoadModel {
    /** Returns the maximum number of calls in flight. */
    int inFlight();

    /** A closed loop: a call starts when another completes, so the server's speed sets the rate. */
    record Closed(int inFlight) implements LoadModel {
        public Closed {
            requirePositive(inFlight);
        }
    }

    /**
     * An open loop: calls start on a fixed schedule whether or not earlier ones have completed, as real subscribers'
     * requests do. Latency is measured from the scheduled start, so a server pause counts against every call that was
     * due during it (Gil Tene's correction for coordinated omission).
     *
     * @param perSecond the rate, which must be positive
     * @param inFlight the maximum number of calls in flight; further calls wait, and the wait counts as latency
     */
    record Open(double perSecond, int inFlight) implements LoadModel {
        public Open {
            requirePositive(inFlight);
            if (!(perSecond > 0)) {
                throw new IllegalArgumentException("The rate must be positive, but is " + perSecond);
            }
        }

        /**
         * Returns the scheduled start of call {@code number}, in nanoseconds from the start of the run, without drift.
         */
        public long startNanos(long number) {
            return (long) (number * (1e9 / perSecond));
        }

        /** Returns the number of calls that are due by the given time, including the one at time 0. */
        public long dueBy(long nanos) {
            if (nanos < 0) {
                return 0;
            }
            long guess = (long) (nanos / (1e9 / perSecond));
            while (startNanos(guess) > nanos) {
                guess--;
            }
            while (startNanos(guess + 1) <= nanos) {
                guess++;
            }
            return guess + 1;
        }
    }

    private static void requirePositive(int inFlight) {
        if (inFlight < 1) {
            throw new IllegalArgumentException("The number of calls in flight must be positive, but is " + inFlight);
        }
    }
}
