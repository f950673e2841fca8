package io.nexus.server.admin.backup;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.crdt.Digest;
import io.nexus.crdt.RowChange;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CatalogueCalls;
import io.nexus.server.service.pool.PoolRepairService;
import io.nexus.server.service.pool.SingleReplicaPools;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.RestoreCommand.BeginRestore;
import io.nexus.statemachine.command.RestoreCommand.PlacePool;
import io.nexus.statemachine.command.RestoreCommand.RestoreRows;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.LeftOut;
import io.nexus.statemachine.model.LossCause;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Restores pools and their rows from a backup through Raft commands. A restored pool may get a new instance number, so
 * each unit is located again by its prefix. The commands are idempotent and keep newer allocations, so a restore can be
 * repeated from the start. Thread-safe and non-blocking.
 */
public final class PoolRestorer {
    private final CommandRouter router;
    private final SingleReplicaPools singleReplicaPools;
    private final Supplier<String> clusterId;

    public PoolRestorer(CommandRouter router, SingleReplicaPools singleReplicaPools, Supplier<String> clusterId) {
        this.clusterId = clusterId;
        this.router = router;
        this.singleReplicaPools = singleReplicaPools;
    }

    /** Returns the number by which a restore names the cluster that was backed up. */
    public static long originOf(String clusterId) {
        return Digest.of(clusterId.getBytes(StandardCharsets.UTF_8), new byte[0])
                .hi();
    }

    /**
     * A pool as the backup describes it.
     *
     * @param origin identifies the cluster that was backed up
     * @param backup the unique id of the backup
     * @param entry the pool's entry in the backup's catalogue
     * @param historyFromMillis the backup may lack history entries that ended before this time; 0 if it lacks none
     * @param deleted true if the pool had already been deleted at the time of the backup
     * @param waitSeconds how long the restored pool learns at least
     * @param earlierLosses see {@link LearningCommand.Begin}
     * @param lostSinceMillis the log time of the backup; 0 if unknown
     */
    public record BackupPool(
            long origin,
            long backup,
            PoolEntry entry,
            CountersRow counters,
            long historyFromMillis,
            boolean deleted,
            long waitSeconds,
            int earlierLosses,
            long lostSinceMillis) {}

    /**
     * A pool that is ready to receive rows.
     *
     * @param entry the pool's entry in this cluster
     * @param differs true if the pool already existed with different settings
     */
    public record TargetPool(PoolEntry entry, boolean differs, Restoration restoration) {}

    /**
     * Maps a pool of a backup to the pool that receives its rows.
     *
     * @param source the pool's entry in the backup
     * @param target the pool's entry in this cluster
     */
    public record PoolMapping(long backup, PoolEntry source, PoolEntry target) {}

    /** An item of the backup that was skipped, and the reason. */
    public record Conflict(String subject, String subscriber, String skipReason) {}

    /**
     * The result of restoring a batch of rows.
     *
     * @param processedRows the number of the pool's rows processed so far
     */
    public record RowsResult(long processedRows, List<Conflict> conflicts) {
        public RowsResult {
            conflicts = List.copyOf(conflicts);
        }
    }

    /** States whether the pool may already exist. */
    public enum Precondition {
        NONE,
        NEW,
        /**
         * Like {@code NEW}, but for a retry: a pool that came from a backup is accepted, as the first attempt may have
         * created it.
         */
        NEW_OR_RETRIED
    }

    /**
     * Creates the pool unless it exists, and begins its restore. A new pool allocates nothing until its allocations are
     * restored. A retry gets the instance of its first attempt, so it cannot recreate a pool that was deleted since.
     *
     * @param precondition the call fails with {@code POOL_EXISTS} if this is not met
     */
    public CompletableFuture<TargetPool> restorePool(
            BackupPool backupPool, Precondition precondition, Idempotency idempotency, CallContext context) {
        long waitMillis = PoolRepairService.waitMillis(backupPool.waitSeconds());
        CatalogueCalls.Call call = new CatalogueCalls(router)
                .call(
                        "restore pool",
                        backupPool.origin() + "/" + backupPool.entry().instance(),
                        idempotency,
                        context,
                        backupPool.backup());
        CompletableFuture<Void> checked = precondition != Precondition.NONE && !backupPool.deleted()
                ? requireAbsent(backupPool.entry().spec().id(), precondition, context)
                : CompletableFuture.completedFuture(null);
        return checked.thenCompose(none -> call.submit(place(backupPool))).thenCompose(placed -> {
            PoolEntry target = Objects.requireNonNull(((Outcome.Accepted) Outcomes.accepted(placed)).pool());
            if (!backupPool.deleted() && !Outcomes.isReplay(placed)) {
                context.resolver().cachePool(target.spec().id(), target);
            }
            return begin(backupPool, target, context)
                    .thenCompose(begun -> learn(backupPool, begun, waitMillis, context));
        });
    }

    private PlacePool place(BackupPool backupPool) {
        List<String> nodes =
                singleReplicaPools.candidateNodes(backupPool.entry().spec(), "");
        return new PlacePool(backupPool.origin(), backupPool.entry(), backupPool.deleted(), nodes);
    }

    private CompletableFuture<Void> requireAbsent(String id, Precondition precondition, CallContext context) {
        return router.submit(META_SEGMENT, context.ids().next(), new Command.FindPool(id), context)
                .thenAccept(result -> {
                    PoolEntry existing = result.outcome() instanceof Outcome.Accepted accepted ? accepted.pool() : null;
                    boolean mayBeOurs =
                            existing != null && existing.returning() && precondition == Precondition.NEW_OR_RETRIED;
                    if (existing != null && !mayBeOurs) {
                        throw Problem.of(
                                        Reason.POOL_EXISTS,
                                        "Pool %s already exists. Add --again to restore its missing rows and keep the newer ones.",
                                        id)
                                .exception();
                    }
                });
    }

    private CompletableFuture<TargetPool> begin(BackupPool backupPool, PoolEntry target, CallContext context) {
        CountersRow counters = backupPool.counters();
        BeginRestore begin = new BeginRestore(
                target,
                backupPool.deleted(),
                backupPool.backup(),
                counters.floor(),
                counters.cursor(),
                counters.crossed(),
                backupPool.historyFromMillis());
        return submit(target.segment(), begin, context).thenApply(begun -> {
            boolean differs =
                    !target.spec().asAsked().equals(backupPool.entry().spec().asAsked());
            return new TargetPool(target, differs, ((Outcome.Restored) begun).restoration());
        });
    }

    /**
     * Tells the pool that the writes since the backup are lost. The client sends no rows before this call has succeeded,
     * so a new pool cannot serve without it.
     */
    private CompletableFuture<TargetPool> learn(
            BackupPool source, TargetPool target, long waitMillis, CallContext context) {
        PoolEntry pool = target.entry();
        Restoration.Stage stage = target.restoration().stage();
        // A pool that takes in its own backup has lost nothing, and must keep serving.
        boolean isOriginal = stage != Restoration.Stage.FILLING
                && source.origin() == originOf(clusterId.get())
                && source.entry().instance() == pool.instance();
        if (source.deleted() || stage == Restoration.Stage.COMPLETE || (isOriginal && waitMillis == 0)) {
            return CompletableFuture.completedFuture(target);
        }
        Command begin = new LearningCommand.Begin(
                pool.instance(),
                source.backup(),
                waitMillis,
                source.earlierLosses(),
                source.lostSinceMillis(),
                LossCause.ofOperator(router.featureLevel()));
        return submit(pool.segment(), begin, context).thenApply(begun -> target);
    }

    private CompletableFuture<Outcome> submit(int segment, Command command, CallContext context) {
        return router.submit(segment, context.ids().next(), command, context).thenApply(result -> {
            if (result.outcome() instanceof Outcome.Rejected rejected) {
                throw Outcomes.problem(rejected);
            }
            return result.outcome();
        });
    }

    /**
     * Restores one batch of a pool's rows.
     *
     * @param first the number of the pool's rows that precede this batch
     * @param rows ALLOCATION, RESERVATION, BLOCK, OPT_IN, HISTORY, HISTORY_NOTE and PAST_RESERVATION rows
     */
    public CompletableFuture<RowsResult> restoreRows(
            PoolMapping mapping, long first, List<RowChange> rows, Restoration.Stage nextStage, CallContext context) {
        PoolEntry target = mapping.target();
        RowTranslator translator = new RowTranslator(mapping.source(), target);
        rows.forEach(translator::add);
        long next = first + rows.size();
        RestoreRows command =
                new RestoreRows(target.instance(), mapping.backup(), first, next, translator.translated, nextStage);
        return submit(target.segment(), command, context).thenApply(outcome -> {
            Outcome.Restored restored = (Outcome.Restored) outcome;
            restored.leftOut().forEach(translator::addSkipped);
            return new RowsResult(restored.restoration().entered(), translator.conflicts);
        });
    }

    /** Translates a batch of rows to the instance and units of the target pool, and collects the conflicts. */
    private static final class RowTranslator {
        private final PoolEntry source;
        private final PoolEntry target;
        private final AddressPlan plan;
        private final List<RowChange> translated = new ArrayList<>();
        private final List<Conflict> conflicts = new ArrayList<>();

        RowTranslator(PoolEntry source, PoolEntry target) {
            this.source = source;
            this.target = target;
            this.plan = AddressPlan.of(target.spec());
        }

        void add(RowChange row) {
            if (RowKeys.isPoolNote(row.key())) {
                translated.add(new RowChange(RowKeys.poolNote(target.instance()), row.value()));
                return;
            }
            byte kind = RowKeys.kind(row.key());
            if (kind == RowKeys.OPT_IN) {
                translated.add(
                        new RowChange(RowKeys.optIn(target.instance(), ""), row.value())); // the value has the label
                return;
            }
            Prefix prefix = AddressPlan.prefix(source.spec(), RowKeys.unit(row.key()));
            if (kind == RowKeys.BLOCK) {
                addBlock(prefix, row);
                return;
            }
            boolean isUnit =
                    prefix.length() == target.spec().unitLength(); // A smaller prefix must not grow into a whole unit.
            OptionalLong unit = isUnit ? plan.unitOnceContaining(prefix) : OptionalLong.empty();
            if (unit.isEmpty()) {
                conflicts.add(
                        new Conflict(prefix.toString(), subscriber(row), "the pool no longer contains this address"));
                return;
            }
            byte[] key = switch (kind) {
                case RowKeys.ALLOCATION -> RowKeys.allocation(target.instance(), unit.getAsLong());
                case RowKeys.RESERVATION -> RowKeys.reservation(target.instance(), unit.getAsLong());
                case RowKeys.HISTORY ->
                    RowKeys.history(target.instance(), unit.getAsLong(), RowKeys.endedAtMillis(row.key()));
                case RowKeys.HISTORY_NOTE ->
                    RowKeys.unitNote(target.instance(), unit.getAsLong(), RowKeys.endedAtMillis(row.key()));
                case RowKeys.PAST_RESERVATION ->
                    RowKeys.pastReservation(target.instance(), unit.getAsLong(), RowKeys.endedAtMillis(row.key()));
                default ->
                    throw Problem.field(
                                    "rows",
                                    "A row of kind %d does not describe an address and cannot be restored.",
                                    kind)
                            .exception();
            };
            translated.add(new RowChange(key, row.value()));
        }

        /** Skips a block that the target pool does not have. It is only a routing hint, so nothing is lost. */
        private void addBlock(Prefix inside, RowChange row) {
            int length = source.spec().options().blockLength();
            BlockLayout layout = BlockLayout.of(target.spec());
            if (layout != null
                    && length == layout.length()
                    && inside.family() == target.spec().cidr().family()) {
                layout.block(Prefix.masked(inside.family(), inside.hi(), inside.lo(), length))
                        .ifPresent(block ->
                                translated.add(new RowChange(RowKeys.block(target.instance(), block), row.value())));
            }
        }

        void addSkipped(LeftOut skipped) {
            RowChange row = translated.get(skipped.row());
            Prefix prefix = RowKeys.isPoolNote(row.key()) || RowKeys.kind(row.key()) == RowKeys.OPT_IN
                    ? target.spec().cidr()
                    : plan.prefix(RowKeys.unit(row.key()));
            conflicts.add(new Conflict(prefix.toString(), subscriber(row), skipReason(skipped)));
        }

        private static String skipReason(LeftOut skipped) {
            return switch (skipped.why()) {
                case TAKEN -> "the address is now held by " + skipped.by();
                case HAS_OTHER -> "the subscriber now holds " + skipped.by() + ", so this address is quarantined";
                case ENDED -> "the allocation has ended since the backup";
                case RESERVED ->
                    skipped.by().isEmpty()
                            ? "the address can no longer be reserved"
                            : "the address is now reserved for " + skipped.by();
                case KNOWN_OTHERWISE -> "the existing history shows another holder or reservation for that time";
                case UNUSABLE -> "the row cannot be decoded";
            };
        }

        /** Returns the subscriber of a row, or an empty string if the row cannot be decoded. */
        private static String subscriber(RowChange row) {
            byte[] value = Objects.requireNonNull(row.value());
            try {
                return switch (RowKeys.kind(row.key())) {
                    case RowKeys.ALLOCATION -> UnitRow.decode(value).holder().subscriber();
                    case RowKeys.HISTORY -> HistoryRow.decode(value).holder().subscriber();
                    case RowKeys.HISTORY_NOTE -> "";
                    default -> ReservationRow.decode(value).claimant().toString();
                };
            } catch (RuntimeException e) {
                return "";
            }
        }
    }
}
