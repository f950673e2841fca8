package io.nexus.cluster.metrics;

import com.codahale.metrics.Clock;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.Meter;
import com.codahale.metrics.Timer;

/**
 * A timer backed by an {@link HdrReservoir}. It also exposes the sum of all durations, which a Prometheus summary
 * needs.
 */
final class HdrTimer extends Timer {
    /** Prometheus derives rates from the count. Dropwizard's moving averages would read the clock at every update. */
    private static final Meter NO_RATES = new Meter() {
        @Override
        public void mark(long events) {}
    };

    private final HdrReservoir reservoir;

    HdrTimer() {
        this(new HdrReservoir(System::nanoTime));
    }

    private HdrTimer(HdrReservoir reservoir) {
        super(NO_RATES, new Histogram(reservoir), Clock.defaultClock());
        this.reservoir = reservoir;
    }

    double sumSeconds() {
        return reservoir.sum() / 1e9;
    }
}
