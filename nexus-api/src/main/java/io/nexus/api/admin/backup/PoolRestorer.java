package io.nexus.api.admin.backup;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.error.Problem;
import io.nexus.api.raft.CommandRouter;
import io.nexus.api.service.CatalogueCalls;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.Idempotency;
import io.nexus.api.service.Outcomes;
import io.nexus.api.service.directory.PoolResolver;
import io.nexus.api.service.pool.SingleReplicaPools;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.RestoreCommand.BeginRestore;
import io.nexus.statemachine.command.RestoreCommand.PlacePool;
import io.nexus.statemachine.command.RestoreCommand.RestoreRows;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.LeftOut;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Restores pools and their rows from a backup through Raft commands. A restored pool gets a new instance number, so
 * each unit is located again by its prefix. The commands are idempotent and keep newer allocations, so a restore can be
 * repeated from the start. Thread-safe and non-blocking.
 */
public final class PoolRestorer {
    private final PoolResolver poolResolver;
    private final CommandRouter router;
    private final CommandIds ids;
    private final SingleReplicaPools lone;

    public PoolRestorer(PoolResolver poolResolver, CommandRouter router, CommandIds ids, SingleReplicaPools lone) {
        this.poolResolver = poolResolver;
        this.router = router;
        this.ids = ids;
        this.lone = lone;
    }

    /**
     * A pool as the backup describes it.
     *
     * @param origin identifies the cluster that was backed up
     * @param backup the unique id of the backup
     * @param entry the pool's entry in the backup's catalogue
     * @param historyFromMillis the backup may lack history entries that ended before this time; 0 if it lacks none
     * @param ended true if the pool had already been deleted at the time of the backup
     */
    public record Backed(
            long origin, long backup, PoolEntry entry, CountersRow counters, long historyFromMillis, boolean ended) {}

    /**
     * A pool that is ready to receive rows.
     *
     * @param entry the pool's entry in this cluster
     * @param differs true if the pool already existed with different settings
     */
    public record Placed(PoolEntry entry, boolean differs, Restoration restoration) {}

    /**
     * Maps a pool of a backup to the pool that receives its rows.
     *
     * @param from the pool's entry in the backup
     * @param here the pool's entry in this cluster
     */
    public record Share(long backup, PoolEntry from, PoolEntry here) {}

    /** An item of the backup that was skipped, and the reason. */
    public record Conflict(String what, String subscriber, String why) {}

    /**
     * The result of restoring a batch of rows.
     *
     * @param entered the number of the pool's rows processed so far
     */
    public record Entered(long entered, List<Conflict> conflicts) {
        public Entered {
            conflicts = List.copyOf(conflicts);
        }
    }

    /** States whether the pool may already exist. */
    public enum Demand {
        NONE,
        NEW,
        /**
         * Like {@code NEW}, but for a retry: a pool that came from a backup is accepted, as the first attempt may have
         * created it.
         */
        NEW_BUT_FOR_A_REPETITION
    }

    /**
     * Creates the pool unless it exists, and begins its restore. A new pool allocates nothing until its allocations are
     * restored.
     *
     * @param demand the call fails with {@code POOL_EXISTS} if this is not met
     */
    public CompletableFuture<Placed> pool(Backed backed, Demand demand, long deadlineNanos) {
        return pool(backed, demand, Idempotency.NONE, deadlineNanos);
    }

    /**
     * Like the overload above, but a retry gets the instance of its first attempt, so it cannot recreate a pool that
     * was deleted since.
     */
    public CompletableFuture<Placed> pool(Backed backed, Demand demand, Idempotency idempotency, long deadlineNanos) {
        CatalogueCalls.Call call = new CatalogueCalls(router, ids)
                .call(
                        "restore pool",
                        backed.origin() + "/" + backed.entry().instance(),
                        idempotency,
                        deadlineNanos,
                        backed.backup());
        CompletableFuture<Void> checked = demand != Demand.NONE && !backed.ended()
                ? requireNone(backed.entry().spec().id(), demand, deadlineNanos)
                : CompletableFuture.completedFuture(null);
        return checked.thenCompose(none -> call.submit(place(backed))).thenCompose(placed -> {
            PoolEntry here = Objects.requireNonNull(((Outcome.Accepted) Outcomes.accepted(placed)).pool());
            if (!backed.ended() && !Outcomes.isReplay(placed)) {
                poolResolver.cachePool(here.spec().id(), here);
            }
            return begin(backed, here, deadlineNanos);
        });
    }

    private PlacePool place(Backed backed) {
        List<String> nodes = lone.candidateNodes(backed.entry().spec(), "");
        return new PlacePool(backed.origin(), backed.entry(), backed.ended(), nodes);
    }

    private CompletableFuture<Void> requireNone(String id, Demand demand, long deadlineNanos) {
        return router.submit(META_SEGMENT, ids.next(), new Command.FindPool(id), deadlineNanos)
                .thenAccept(decided -> {
                    PoolEntry there = decided.outcome() instanceof Outcome.Accepted accepted ? accepted.pool() : null;
                    boolean mayBeOurs = there != null && there.returning() && demand == Demand.NEW_BUT_FOR_A_REPETITION;
                    if (there != null && !mayBeOurs) {
                        throw Problem.of(
                                        Reason.POOL_EXISTS,
                                        "Pool %s already exists. Add --again to restore its missing rows and keep the newer ones.",
                                        id)
                                .exception();
                    }
                });
    }

    private CompletableFuture<Placed> begin(Backed backed, PoolEntry here, long deadlineNanos) {
        CountersRow counters = backed.counters();
        BeginRestore begin = new BeginRestore(
                here,
                backed.ended(),
                backed.backup(),
                counters.floor(),
                counters.cursor(),
                counters.crossed(),
                backed.historyFromMillis());
        return submit(here.segment(), begin, deadlineNanos).thenApply(begun -> {
            boolean differs =
                    !here.spec().asAsked().equals(backed.entry().spec().asAsked());
            return new Placed(here, differs, ((Outcome.Restored) begun).restoration());
        });
    }

    private CompletableFuture<Outcome> submit(int segment, Command command, long deadlineNanos) {
        return router.submit(segment, ids.next(), command, deadlineNanos).thenApply(decided -> {
            if (decided.outcome() instanceof Outcome.Rejected rejected) {
                throw Outcomes.problem(rejected);
            }
            return decided.outcome();
        });
    }

    /**
     * Restores one batch of a pool's rows.
     *
     * @param first the number of the pool's rows that precede this batch
     * @param rows ALLOCATION, RESERVATION, HISTORY and PAST_RESERVATION rows
     */
    public CompletableFuture<Entered> rows(
            Share share, long first, List<RowChange> rows, Restoration.Stage then, long deadlineNanos) {
        PoolEntry here = share.here();
        Draft draft = new Draft(share.from(), here);
        rows.forEach(draft::add);
        long next = first + rows.size();
        RestoreRows command = new RestoreRows(here.instance(), share.backup(), first, next, draft.translated, then);
        return submit(here.segment(), command, deadlineNanos).thenApply(outcome -> {
            Outcome.Restored restored = (Outcome.Restored) outcome;
            restored.leftOut().forEach(draft::leftOut);
            return new Entered(restored.restoration().entered(), draft.conflicts);
        });
    }

    /** Translates a batch of rows to the instance and units of the target pool, and collects the conflicts. */
    private static final class Draft {
        private final PoolEntry from;
        private final PoolEntry here;
        private final AddressPlan plan;
        private final List<RowChange> translated = new ArrayList<>();
        private final List<Conflict> conflicts = new ArrayList<>();

        Draft(PoolEntry from, PoolEntry here) {
            this.from = from;
            this.here = here;
            this.plan = AddressPlan.of(here.spec());
        }

        void add(RowChange row) {
            byte kind = RowKeys.kind(row.key());
            Prefix prefix = AddressPlan.prefix(from.spec(), RowKeys.unit(row.key()));
            boolean isUnit =
                    prefix.length() == here.spec().unitLength(); // A smaller prefix must not grow into a whole unit.
            OptionalLong unit = isUnit ? plan.unitOnceContaining(prefix) : OptionalLong.empty();
            if (unit.isEmpty()) {
                conflicts.add(
                        new Conflict(prefix.toString(), subscriber(row), "the pool no longer contains this address"));
                return;
            }
            byte[] key = switch (kind) {
                case RowKeys.ALLOCATION -> RowKeys.allocation(here.instance(), unit.getAsLong());
                case RowKeys.RESERVATION -> RowKeys.reservation(here.instance(), unit.getAsLong());
                case RowKeys.HISTORY ->
                    RowKeys.history(here.instance(), unit.getAsLong(), RowKeys.endedAtMillis(row.key()));
                case RowKeys.PAST_RESERVATION ->
                    RowKeys.pastReservation(here.instance(), unit.getAsLong(), RowKeys.endedAtMillis(row.key()));
                default ->
                    throw Problem.field(
                                    "rows",
                                    "A row of kind %d does not describe an address and cannot be restored.",
                                    kind)
                            .exception();
            };
            translated.add(new RowChange(key, row.value()));
        }

        void leftOut(LeftOut left) {
            RowChange row = translated.get(left.row());
            String prefix = plan.prefix(RowKeys.unit(row.key())).toString();
            conflicts.add(new Conflict(prefix, subscriber(row), why(left)));
        }

        private static String why(LeftOut left) {
            return switch (left.why()) {
                case TAKEN -> "the address is now held by " + left.by();
                case HAS_OTHER -> "the subscriber now holds " + left.by() + ", so this address is quarantined";
                case ENDED -> "the allocation has ended since the backup";
                case RESERVED ->
                    left.by().isEmpty()
                            ? "the address can no longer be reserved"
                            : "the address is now reserved for " + left.by();
                case KNOWN_OTHERWISE -> "the existing history shows another holder or reservation for that time";
                case UNUSABLE -> "the row cannot be decoded";
            };
        }

        /** Returns the subscriber of a row, or an empty string if the row cannot be decoded. */
        private static String subscriber(RowChange row) {
            byte[] value = Objects.requireNonNull(row.value());
            try {
                return switch (RowKeys.kind(row.key())) {
                    case RowKeys.ALLOCATION -> UnitRow.decode(value).owner().subscriber();
                    case RowKeys.HISTORY -> HistoryRow.decode(value).owner().subscriber();
                    default -> ReservationRow.decode(value).claimant().toString();
                };
            } catch (RuntimeException e) {
                return "";
            }
        }
    }
}
