package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.Block;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.output.ProgressBar;
import io.nexus.cli.output.Terminal;
import io.nexus.cli.transfer.ImportResult.Counts;
import io.nexus.cli.transfer.ImportRow.State;
import io.nexus.statemachine.model.Reason;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Compares the validated rows of a file with the cluster, and applies them unless the import is a dry run. Both modes make
 * the same plan from linearizable reads, and an import writes only what the plan accepts.
 *
 * <p>The plan repeats the allocator's rules, so {@code ImporterTest} compares the two on random clusters.
 */
public final class Importer {
    /** A smaller difference may be the delay of a response. */
    private static final long CLOCK_WARNING_SECONDS = 5;

    private final NexusClient client;
    private final Settings settings;
    private final PrintWriter progress;
    private final ClusterClock clock;
    private final ImportReceipts receipts;
    private final List<Replacements> replacements = new ArrayList<>();
    /** Addresses that are allocated before they are reserved, because the reservation would quarantine them. */
    private final Set<ImportRow.Unit> afterAllocation = new HashSet<>();

    private final ImportPoolReader reader;
    private PoolChanges poolChanges = PoolChanges.NONE;
    private final StaticMarks marks;
    /** Static addresses are marked before they are allocated, because a second run leaves a permanent allocation as it is. */
    private final List<ImportRow> markedFirst = new ArrayList<>();
    /** The static addresses that an early mark would quarantine. */
    private final List<ImportRow> markedLast = new ArrayList<>();

    private long allocationsToRead;
    private long allocationsRead;
    private long replaceableCount;
    private long outdatedCount;

    /**
     * The options of an import.
     *
     * @param applies false for a dry run
     * @param drains whether to drain existing pools that the file marks as draining
     * @param replaces whether rows replace conflicting leases that no session has used since their import
     * @param maxInFlight the maximum number of requests in flight
     * @param receipts the file that records which allocations imports have written
     */
    public record Settings(boolean applies, boolean drains, boolean replaces, int maxInFlight, Path receipts) {}

    /**
     * Prepares one import.
     *
     * @param progress receives the progress bars
     */
    public Importer(NexusClient client, Settings settings, PrintWriter progress) {
        this(client, settings, progress, InstantSource.system());
    }

    Importer(NexusClient client, Settings settings, PrintWriter progress, InstantSource localClock) {
        this.clock = new ClusterClock(localClock);
        this.receipts = new ImportReceipts(settings.receipts);
        this.marks = new StaticMarks(client);
        this.client = client;
        this.reader = new ImportPoolReader(client);
        this.settings = settings;
        this.progress = progress;
    }

    /** Returns the cluster's pools by id, which validation needs. Blocks. */
    public Map<String, PoolSpec> existingPools() {
        return reader.specs();
    }

    /** Makes the import change pools and pool groups too. Call this before it runs. */
    public void setPoolChanges(PoolChanges changes) {
        changes.requirePermitted(client);
        poolChanges = changes;
    }

    /** Runs the import of a file without blocks. */
    public ImportResult run(Collection<PoolSpec> filePools, ReservationPlan reserved, List<ImportRow> rows) {
        return run(filePools, List.of(), reserved, rows);
    }

    /**
     * Runs the import and records the outcome in each row. Blocks.
     *
     * @param rows the allocations; of those that have not ended, no two have the same address in one pool, and no two
     *     have the same holder unless they allow any IAID
     */
    public ImportResult run(
            Collection<PoolSpec> filePools, List<Block> fileBlocks, ReservationPlan reserved, List<ImportRow> rows) {
        Map<String, PoolSpec> existing = existingPools();
        PoolPlan pools = new PoolPlan(filePools, existing, settings.drains);
        BlockPlan blocks = new BlockPlan(client, fileBlocks);
        blocks.compare(existing, pools.newPools());
        try (receipts) {
            compare(existing.keySet(), pools, reserved, rows);
            if (settings.applies) {
                apply(pools, blocks, reserved, rows);
            }
        }
        List<String> notes = new ArrayList<>(pools.notes());
        notes.addAll(blocks.notes(settings.applies));
        notes.addAll(notes(rows));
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
                count(rows),
                pools.conflicts(),
                reserved.conflicts(),
                notes);
    }

    private void compare(Set<String> existing, PoolPlan pools, ReservationPlan reserved, List<ImportRow> rows) {
        Map<String, List<ImportRow>> rowsByPool = new TreeMap<>();
        rows.forEach(row -> rowsByPool
                .computeIfAbsent(row.poolId(), id -> new ArrayList<>())
                .add(row));
        reserved.pools().forEach(id -> rowsByPool.putIfAbsent(id, List.of()));
        Set<String> toRead = new HashSet<>(rowsByPool.keySet());
        toRead.retainAll(existing);

        Map<String, TargetPool> targets = new TreeMap<>();
        pools.newPools()
                .forEach(spec -> targets.put(
                        spec.getId(),
                        new TargetPool(Pool.newBuilder().setSpec(spec).build())));
        for (String id : toRead) {
            Pool pool = reader.pool(id);
            allocationsToRead += pool.getAllocated();
            targets.put(
                    id,
                    new TargetPool(pool.toBuilder()
                            .setSpec(poolChanges.revised(PoolPlan.asFinished(pool.getSpec())))
                            .build()));
        }
        reserved.compare(reader, toRead);
        reserved.compare(targets);

        ProgressBar bar = bar("compare", allocationsToRead);
        rowsByPool.forEach((id, poolRows) -> {
            TargetPool pool = targets.get(id);
            if (pool != null) {
                comparePool(pool, toRead.contains(id), poolRows, reserved, bar);
            } else {
                poolRows.stream()
                        .filter(row -> row.state() != State.ENDED)
                        .forEach(row -> row.markConflict(Reason.NO_SUCH_POOL.name(), "the pool cannot be created"));
            }
        });
        reserved.keepAccepted();
        bar.done("");
    }

    private void comparePool(
            TargetPool pool, boolean exists, List<ImportRow> rows, ReservationPlan reserved, ProgressBar bar) {
        String id = pool.spec().id();
        long nowSeconds = clock.instant().getEpochSecond();
        ImportPlan plan = new ImportPlan(rows, pool, nowSeconds, receipts::isUntouched);
        if (exists) {
            reader.forEachAllocation(id, held -> {
                plan.compare(held);
                reserved.compare(
                        held.getPoolId().equals(id)
                                ? held
                                : held.toBuilder().setPoolId(id).build());
                bar.update(++allocationsRead, "");
            });
        }
        plan.compare(reserved);
        plan.decide(address -> reserved.claimantOf(new ImportRow.Unit(id, address)), settings.replaces);
        replaceableCount += plan.replaceableCount()
                + new HoldCheck(client, pool, plan, reserved, nowSeconds, settings.replaces).run(settings.maxInFlight);
        outdatedCount += plan.outdatedCount();
        plan.applySubscriberLimit();
        if (pool.spec().terms().quarantineSeconds() > 0) {
            rows.stream()
                    .filter(ImportRun::isPending)
                    .map(ImportRow::unit)
                    .filter(reserved::adds)
                    .forEach(afterAllocation::add);
        }
        for (ImportRow row : rows) {
            if (row.followsBilling() && ImportRun.isPending(row)) {
                ReservedRow existing = reserved.at(row.unit());
                if (existing == null || existing.isStatic()) {
                    (pool.spec().terms().quarantineSeconds() > 0 ? markedLast : markedFirst).add(row);
                }
            }
        }
        replacements.add(new Replacements(client, pool, plan, receipts::isUntouched));
    }

    private void apply(PoolPlan pools, BlockPlan blocks, ReservationPlan reserved, List<ImportRow> rows) {
        pools.create(client);
        poolChanges.applyBeforeRows(client);
        blocks.apply(settings.maxInFlight); // before a login can bind one of them to another BNG
        reserved.removePlaceholders(client);
        reserved.apply(client, unit -> !afterAllocation.contains(unit));
        replacements.forEach(replacement -> replacement.apply(settings.maxInFlight));
        marks.apply(markedFirst);
        allocate(rows);
        marks.apply(markedLast);
        reserved.apply(client);
        poolChanges.applyAfterRows(client);
        pools.drain(client);
    }

    private void allocate(List<ImportRow> rows) {
        long total = rows.stream().filter(ImportRun::isPending).count();
        ProgressBar bar = bar("import", total);
        ImportRun run =
                new ImportRun(client, clock, settings.maxInFlight, receipts::isUntouched, (row, written, isUnused) -> {
                    if (isUnused) {
                        receipts.add(written, row.isSession());
                    }
                    clock.observe(row, written);
                });
        run.run(rows, count -> bar.update(count, ""));
        List<ImportRow> shortRows = clock.takeShortRows();
        if (!shortRows.isEmpty()) {
            receipts.reload();
            run.extendAgain(shortRows);
        }
        bar.done(String.format(Locale.ROOT, "%,.0f/s", total / Math.max(0.001, bar.seconds())));
    }

    private ProgressBar bar(String label, long total) {
        return new ProgressBar(progress, Terminal.isAttached(), label, total);
    }

    private static Counts count(List<ImportRow> rows) {
        Map<State, Long> counts = new EnumMap<>(State.class);
        rows.forEach(row -> counts.merge(row.state(), 1L, Long::sum));
        return new Counts(
                counts.getOrDefault(State.NEW, 0L) + counts.getOrDefault(State.IMPORTED, 0L),
                counts.getOrDefault(State.EXTENDED, 0L),
                counts.getOrDefault(State.REPLACED, 0L),
                counts.getOrDefault(State.UNCHANGED, 0L),
                counts.getOrDefault(State.CONFLICTING, 0L),
                counts.getOrDefault(State.ENDED, 0L));
    }

    private List<String> notes(List<ImportRow> rows) {
        List<String> notes = new ArrayList<>();
        if (replaceableCount > 0) {
            notes.add("Add --replace to let the file win for " + Plurals.count(replaceableCount, "conflicting row")
                    + ". It releases only imported leases that no session has used since.");
        } else if (rows.stream().anyMatch(row -> !row.reclaims() && row.reason().equals(Reason.ADDRESS_TAKEN.name()))) {
            notes.add("--replace cannot resolve these conflicts. If the file is right, end the allocations in the way"
                    + " with `nexus release` and import again.");
        }
        if (outdatedCount > 0) {
            notes.add("Nexus keeps answering with the older of two leases for " + Plurals.count(outdatedCount, "client")
                    + ", because it had that lease first. Both addresses are held."
                    + (settings.replaces
                            ? ""
                            : " Add --replace to prefer the newer lease where no session has used either."));
        }
        if (clock.leadSeconds() >= CLOCK_WARNING_SECONDS) {
            notes.add("This machine's clock is about " + clock.leadSeconds() + " seconds ahead of the cluster's. The"
                    + " imported leases have the right end, but rows that count as ended may still be in use. Correct"
                    + " the clock and import again.");
        }
        marks.warning().ifPresent(notes::add);
        receipts.warning().ifPresent(notes::add);
        return notes;
    }
}
