package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.common.Responses;
import io.nexus.cli.output.ProgressBar;
import io.nexus.cli.transfer.ImportResult.Counts;
import io.nexus.cli.transfer.ImportRow.State;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Compares the validated rows of a file with the cluster, and applies them unless the import is a dry run. */
public final class Importer {
    private final NexusClient client;
    private final Settings settings;
    private final PrintWriter progress;

    /**
     * The options of an import.
     *
     * @param applies false for a dry run
     * @param drains whether to drain existing pools that the file marks as draining
     * @param replaces whether rows replace conflicting allocations that were never renewed
     * @param maxInFlight the maximum number of requests in flight
     */
    public record Settings(boolean applies, boolean drains, boolean replaces, int maxInFlight) {}

    /**
     * Prepares one import.
     *
     * @param progress receives the progress bars
     */
    public Importer(NexusClient client, Settings settings, PrintWriter progress) {
        this.client = client;
        this.settings = settings;
        this.progress = progress;
    }

    /** Returns the cluster's pools by id, which validation needs. Blocks. */
    public Map<String, PoolSpec> existingPools() {
        Map<String, PoolSpec> existing = new TreeMap<>();
        for (Pool pool : Responses.await(client.listPools("")).getPoolsList()) {
            existing.put(pool.getSpec().getId(), pool.getSpec());
        }
        return existing;
    }

    /**
     * Runs the import and records the outcome in each row. Blocks.
     *
     * @param rows the allocations; of those that have not ended, no two have the same address in one pool, and no two
     *     have the same holder unless they allow any IAID
     */
    public ImportResult run(Collection<PoolSpec> filePools, ReservationPlan reserved, List<ImportRow> rows) {
        Map<String, PoolSpec> existing = existingPools();
        ImportPlan plan = new ImportPlan(rows);
        PoolPlan pools = new PoolPlan(filePools, existing, settings.drains);
        plan.compare(client, existing.keySet(), Instant.now().getEpochSecond(), count -> {});
        reserved.compare(client, existing.keySet());
        if (settings.applies) {
            pools.create(client);
            reserved.apply(client);
            long newCount = plan.counts().getOrDefault(State.NEW, 0L);
            ProgressBar bar = new ProgressBar(progress, System.console() != null, "import", newCount);
            new ImportRun(client, InstantSource.system(), settings.maxInFlight)
                    .run(rows, count -> bar.update(count, ""));
            bar.done("");
            pools.drain(client);
        }
        Map<State, Long> counts = plan.counts();
        return new ImportResult(
                new Counts(
                        pools.newCount() + pools.drainCount(),
                        0,
                        0,
                        pools.unchanged(),
                        pools.conflicts().size(),
                        0),
                new Counts(
                        reserved.newCount(),
                        0,
                        0,
                        reserved.unchanged(),
                        reserved.conflicts().size(),
                        0),
                new Counts(
                        counts.getOrDefault(State.NEW, 0L) + counts.getOrDefault(State.IMPORTED, 0L),
                        counts.getOrDefault(State.EXTENDED, 0L),
                        counts.getOrDefault(State.REPLACED, 0L),
                        counts.getOrDefault(State.UNCHANGED, 0L),
                        counts.getOrDefault(State.CONFLICTING, 0L),
                        counts.getOrDefault(State.ENDED, 0L)),
                pools.conflicts(),
                reserved.conflicts(),
                List.of());
    }
}
