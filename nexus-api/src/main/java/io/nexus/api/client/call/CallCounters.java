package io.nexus.api.client.call;

import java.util.concurrent.atomic.LongAdder;

/** Counts a client's attempts, retries and hedges since its creation. Thread-safe. */
public final class CallCounters {
    final LongAdder attempts = new LongAdder();
    final LongAdder retries = new LongAdder();
    final LongAdder direct = new LongAdder();
    final LongAdder fallback = new LongAdder();
    final LongAdder lookups = new LongAdder();
    final LongAdder hedges = new LongAdder();
    final LongAdder hedgesWon = new LongAdder();
    final LongAdder refused = new LongAdder();

    /**
     * A snapshot of a client's call counters.
     *
     * @param attempts unary requests sent; streamed calls are counted only per node
     * @param retries attempts other than the first of their call, including hedges
     * @param direct write attempts sent to the presumed leader of the segment
     * @param fallback write attempts sent to another node, which forwards them
     * @param hedges reads also sent to a second node because the first was slow
     * @param hedgesWon hedges that responded first
     * @param refused calls that failed with CLIENT_BUSY because too many were in flight
     */
    public record Totals(
            long attempts, long retries, long direct, long fallback, long hedges, long hedgesWon, long refused) {}

    public Totals totals() {
        return new Totals(
                attempts.sum(),
                retries.sum(),
                direct.sum(),
                fallback.sum(),
                hedges.sum(),
                hedgesWon.sum(),
                refused.sum());
    }

    /** Counts a routed write on a stream. */
    public void countStreamedWrite(boolean isAtLeader) {
        (isAtLeader ? direct : fallback).increment();
    }
}
