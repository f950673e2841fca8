package io.nexus.cluster.membership.placement;

import static java.util.Map.entry;

import com.codahale.metrics.Counter;
import io.nexus.cluster.metrics.Meters;
import java.util.Map;
import java.util.function.IntSupplier;

/** Metrics for replica moves and under-replicated segments. Thread-safe. */
public final class PlacementMetrics {
    private static final String MOVES = "nexus_moves_in_progress";
    private static final String ENDED = "nexus_moves_total";
    private static final String DEGRADED = "nexus_segments_under_replicated";
    private static final String REFUSED = "nexus_placement_refused_total";

    /** Metric name to help text. */
    public static final Map<String, String> HELP = Map.ofEntries(
            entry(MOVES, "Replica moves in progress"),
            entry(ENDED, "Replica moves ended while this node led the meta group, by result: done or given_up"),
            entry(DEGRADED, "Raft groups with an unhealthy member, excluding single-replica groups"),
            entry(REFUSED, "Placement commands that the meta group rejected or could not commit"));

    private final Meters meters;
    private final Counter done;
    private final Counter givenUp;
    private final Counter refused;

    public PlacementMetrics(Meters meters) {
        this.meters = meters;
        this.done = meters.counter(ENDED, "result", "done");
        this.givenUp = meters.counter(ENDED, "result", "given_up");
        this.refused = meters.counter(REFUSED);
    }

    void moves(IntSupplier count) {
        meters.gauge(MOVES, count::getAsInt);
    }

    void degraded(IntSupplier count) {
        meters.gauge(DEGRADED, count::getAsInt);
    }

    void ended(boolean complete) {
        (complete ? done : givenUp).inc();
    }

    void refused() {
        refused.inc();
    }
}
