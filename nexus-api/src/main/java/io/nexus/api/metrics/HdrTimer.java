package io.nexus.api.metrics;

import com.codahale.metrics.Timer;

/**
 * A timer backed by an {@link HdrReservoir}. It also exposes the sum of all durations, which a Prometheus summary
 * needs.
 */
final class HdrTimer extends Timer {
    private final HdrReservoir reservoir;

    HdrTimer() {
        this(new HdrReservoir(System::nanoTime));
    }

    private HdrTimer(HdrReservoir reservoir) {
        super(reservoir);
        this.reservoir = reservoir;
    }

    double sumSeconds() {
        return reservoir.sum() / 1e9;
    }
}
