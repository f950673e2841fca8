package io.nexus.cli.command.pool;

import io.nexus.api.v1.AddressReuse;
import io.nexus.api.v1.OptedInBng;
import io.nexus.cli.output.Table;
import io.nexus.cluster.common.DurationText;
import java.time.Instant;

/** Writes the rows of {@code nexus pool show} that say when the pool reuses the address of a RADIUS session. */
final class ReuseRows {
    private ReuseRows() {}

    static void show(AddressReuse reuse, Table table) {
        table.row("reuse", reuse.getSummary());
        reuse.getObstaclesList().forEach(obstacle -> table.row("because", obstacle));
        reuse.getBngsList().forEach(bng -> table.row("opted in", describe(bng)));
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
