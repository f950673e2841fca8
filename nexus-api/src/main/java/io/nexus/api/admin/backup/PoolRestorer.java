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
 * Brings pools back from a backup, by commands in the log. A pool becomes a new instance, so units are found again by
 * their prefixes. What is so already is not changed, and nobody loses what he has: a restore may be repeated from its
 * beginning. Thread-safe, never blocks.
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
     * One pool of a backup.
     *
     * @param origin the cluster that the backup is of
     * @param backup a number that no other backup has
     * @param entry in the catalogue of the backup
     * @param historyFromMillis what ended before may be missing there though the pool kept it; 0: nothing is
     * @param ended it was gone when the backup was made
     */
    public record Backed(
            long origin, long backup, PoolEntry entry, CountersRow counters, long historyFromMillis, boolean ended) {}

    /**
     * A pool that rows can be entered into.
     *
     * @param entry as it is here
     * @param differs it was there before, with other settings
     */
    public record Placed(PoolEntry entry, boolean differs, Restoration restoration) {}

    /**
     * What a backup has of one pool.
     *
     * @param from the pool's entry in the backup
     * @param here its entry as it was placed
     */
    public record Share(long backup, PoolEntry from, PoolEntry here) {}

    /** Something of a backup that was not entered. */
    public record Conflict(String what, String subscriber, String why) {}

    /** @param entered rows of the pool that were gone through by now */
    public record Entered(long entered, List<Conflict> conflicts) {
        public Entered {
            conflicts = List.copyOf(conflicts);
        }
    }

    /** What a pool must be before it comes back. */
    public enum Demand {
        NONE,
        NEW,
        /** The caller asked before and was not answered: what came out of a backup may be what it made. */
        NEW_BUT_FOR_A_REPETITION
    }

    /* --------------- the pool --------------- */

    /**
     * Makes the pool, unless it exists. Nobody is given anything in it before it is known who had what.
     *
     * @param demand else it fails with POOL_EXISTS
     */
    public CompletableFuture<Placed> pool(Backed backed, Demand demand, long deadlineNanos) {
        return pool(backed, demand, Idempotency.NONE, deadlineNanos);
    }

    /** A retry gets the instance of its first attempt, so it does not bring back a pool that was deleted since. */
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
                                        "pool %s exists already: --again enters what it lacks, and leaves what is newer",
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

    /* --------------- its rows --------------- */

    /**
     * Enters rows of the pool.
     *
     * @param first how many rows of the pool come before these
     * @param rows keys and values of ALLOCATION, RESERVATION, HISTORY and PAST_RESERVATION rows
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

    /** The rows of one call, in terms of the pool as it is here. */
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
            boolean isUnit = prefix.length() == here.spec().unitLength(); // who had a part is not given the whole
            OptionalLong unit = isUnit ? plan.unitOnceContaining(prefix) : OptionalLong.empty();
            if (unit.isEmpty()) {
                conflicts.add(new Conflict(prefix.toString(), subscriber(row), "the pool has no such address now"));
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
                    throw Problem.field("rows", "a row of kind %d is none of a unit", kind)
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
                case TAKEN -> left.by() + " has it now";
                case HAS_OTHER -> "the subscriber has " + left.by() + " now; it rests";
                case ENDED -> "it has ended since";
                case RESERVED -> left.by().isEmpty() ? "it cannot be reserved now" : "it is for " + left.by() + " now";
                case KNOWN_OTHERWISE -> "it is known otherwise who had it then, or for whom it was reserved";
                case UNUSABLE -> "the row cannot be read";
            };
        }

        /** As well as it can be read. */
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
