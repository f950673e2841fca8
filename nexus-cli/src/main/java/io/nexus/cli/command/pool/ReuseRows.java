package io.nexus.cli.command.pool;

import io.nexus.api.v1.AddressReuse;
import io.nexus.api.v1.OptedInBng;
import io.nexus.cli.output.Table;
import io.nexus.cluster.common.DurationText;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the rows of {@code nexus pool show} that say when the pool reuses the address of a RADIUS session. */
final class ReuseRows {
    /** Every BNG of the network may be opted in, so only this many of those that have not used the pool get a row. */
    private static final int IDLE_ROWS_MAX = 3;

    private ReuseRows() {}

    static void show(AddressReuse reuse, Table table) {
        table.row("reuse", reuse.getSummary());
        reuse.getObstaclesList().forEach(obstacle -> table.row("because", obstacle));
        Map<Boolean, List<OptedInBng>> byUse =
                reuse.getBngsList().stream().collect(Collectors.partitioningBy(OptedInBng::getUsesPool));
        List<OptedInBng> idle = byUse.getOrDefault(false, List.of());
        Stream.concat(
                        byUse.getOrDefault(true, List.of()).stream(),
                        idle.stream().limit(IDLE_ROWS_MAX))
                .forEach(bng -> table.row("opted in", describe(bng)));
        if (idle.size() > IDLE_ROWS_MAX) {
            table.row(
                    "opted in", "further BNGs that have not used this pool; `nexus bng show` shows the tables of each");
        }
    }

    private static String describe(OptedInBng bng) {
        return (bng.getName().isEmpty() ? "a BNG" : bng.getName())
                + ": a table every " + DurationText.describe(bng.getPeriodSeconds()) + ", "
                + (bng.getLastTableMs() == 0
                        ? "none so far"
                        : "the last at " + Instant.ofEpochSecond(bng.getLastTableMs() / 1_000))
                + (bng.getOverdue() ? "; overdue" : "")
                + (bng.getUsesPool() ? "" : "; has not used this pool");
    }
}
