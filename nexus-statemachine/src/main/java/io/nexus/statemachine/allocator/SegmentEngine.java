package io.nexus.statemachine.allocator;

import io.nexus.crdt.Position;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.SeatCommand;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.Engine;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RecentRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one segment: it decides which subscriber holds which address in the segment's pools. It passes
 * each command of a batch to a handler and returns the outcomes with the row updates.
 *
 * <p>All in-memory state (bitmaps, counters, deadlines and recent command ids) is derived from the rows, and
 * {@link #load} rebuilds it. The engine is single-threaded, except that any thread may call {@link #due} and
 * {@link #dedupWindowMillis}.
 */
public final class SegmentEngine implements Engine {
    private static final byte[] EVERYTHING = new byte[0];

    private final int segment;
    private final NavigableMap<Integer, PoolState> pools = new TreeMap<>();
    private final ExpiryIndex expiry = new ExpiryIndex();
    private final RecentCommands recent = new RecentCommands();

    private final HistorySweep sweep = new HistorySweep();
    private final Adoption adoption = new Adoption();
    private final Set<Integer> cutOff = ConcurrentHashMap.newKeySet(); // pool instances with pending BNG releases
    private final int releasedPerBatch;

    private volatile @Nullable Rows rows;
    private long clockMillis;

    /**
     * Creates an engine, which must be loaded before it applies a batch.
     *
     * @param segment the segment number, starting at 1
     */
    public SegmentEngine(int segment) {
        this(segment, GatewayReleases.ROWS_PER_BATCH);
    }

    /**
     * Creates an engine for tests.
     *
     * @param releasedPerBatch the most rows that BNG releases change in a batch; must be the same on every replica
     */
    SegmentEngine(int segment, int releasedPerBatch) {
        this.segment = segment;
        this.releasedPerBatch = releasedPerBatch;
    }

    /* --------------- loading --------------- */

    @Override
    public void load(Rows stored, @Nullable Position position) {
        Invariant.check(
                position == null || position.stream() == segment, "the rows do not belong to segment %d", segment);
        pools.clear();
        expiry.clear();
        recent.clear();
        sweep.clear();
        adoption.clear();
        cutOff.clear();
        rows = stored;
        clockMillis = position == null ? 0 : position.clockMillis();
        // The scan is in key order: pools, then their counters, then their allocations, then the recent commands.
        stored.scan(EVERYTHING, this::loadRow);
        pools.values().forEach(PoolState::checkLoaded);
    }

    private void loadRow(byte[] key, byte[] value) {
        switch (RowKeys.kind(key)) {
            case RowKeys.POOL -> {
                PoolRow row = PoolRow.decode(value);
                pools.put(row.entry().instance(), new PoolState(row.entry(), row.sealed()));
                keepHistory(row.entry());
            }
            case RowKeys.COUNTERS -> poolOf(key).found(CountersRow.decode(value));
            case RowKeys.ALLOCATION -> loadUnit(poolOf(key), RowKeys.unit(key), UnitRow.decode(value));
            case RowKeys.RESERVATION ->
                poolOf(key)
                        .found(RowKeys.unit(key), ReservationRow.decode(value).claimant());
            case RowKeys.CUTOFFS -> {
                poolOf(key).sessions().found(CutoffsRow.decode(value));
                cutOff.add(RowKeys.instance(key));
            }
            case RowKeys.HISTORY, RowKeys.PAST_RESERVATION, RowKeys.SEAT -> {} // no derived state
            case RowKeys.RECENT -> recent.add(RowKeys.seq(key), RecentRow.decode(value));
            case RowKeys.RECOVERY -> adoption.found(value);
            case RowKeys.RESTORATION -> adoption.restored().found(poolOf(key), value);
            case RowKeys.BRANCHES -> BranchesRow.decode(value); // only validated; readers use this row
            default -> Invariant.check(false, "a row has unknown kind %d in segment %d", RowKeys.kind(key), segment);
        }
    }

    private void keepHistory(PoolEntry pool) {
        sweep.keep(pool.instance(), pool.spec().terms().historySeconds());
    }

    private PoolState poolOf(byte[] key) {
        int instance = RowKeys.instance(key);
        return Invariant.present(pools.get(instance), "a row refers to unknown pool instance %d", instance);
    }

    private void loadUnit(PoolState pool, long unit, UnitRow row) {
        if (row instanceof FormerRow left) {
            pool.found(unit, left);
            expiry.put(pool.instance(), unit, pool.isSealed() ? 0 : left.freeAtMillis());
        } else if (row instanceof AllocationRow allocation) {
            pool.found(unit, allocation);
            if (allocation.expiresAtMillis() != 0) {
                expiry.put(pool.instance(), unit, allocation.expiresAtMillis());
            }
        }
    }

    @Override
    public @Nullable Belief belief(int instance, long unit) {
        PoolState here = pools.get(instance);
        if (here != null && here.isInside(unit)) {
            return here.belief(unit);
        }
        var next = here == null ? pools.ceilingEntry(instance) : pools.higherEntry(instance);
        return next == null ? null : next.getValue().belief(0);
    }

    /* --------------- accessors for tests --------------- */

    @Nullable
    PoolState pool(int instance) {
        return pools.get(instance);
    }

    ExpiryIndex expiry() {
        return expiry;
    }

    RecentCommands recent() {
        return recent;
    }

    /* --------------- applying commands --------------- */

    @Override
    public Applied apply(Batch batch, int incarnation, long seq) {
        Rows stored = Invariant.present(rows, "segment %d is not loaded", segment);
        clockMillis = Math.max(clockMillis, batch.stampMillis());
        try (BatchTransaction draft = new BatchTransaction(stored, expiry, clockMillis, incarnation, seq)) {
            Turn turn = new Turn(stored, draft);
            List<Outcome> outcomes = new ArrayList<>(batch.commands().size());
            for (Envelope envelope : batch.commands()) {
                outcomes.add(turn.decide(envelope.commandId(), envelope.command()));
            }
            return new Applied(clockMillis, outcomes, turn.updates());
        }
    }

    /**
     * Keeps the addresses of these leases from other subscribers. Recovery calls this on its private copy of the rows;
     * no log entry does. The caller commits the updates as it does those of {@link #apply}.
     */
    public List<RowUpdate> hold(List<LeaseHold> leases, int incarnation, long seq) {
        Rows stored = Invariant.present(rows, "segment %d is not loaded", segment);
        try (BatchTransaction draft = new BatchTransaction(stored, expiry, clockMillis, incarnation, seq)) {
            for (LeaseHold lease : leases) {
                PoolState pool = pools.get(lease.instance());
                if (pool != null) {
                    lease.apply(draft, pool);
                }
            }
            return draft.updates();
        }
    }

    @Override
    public List<Command> due(long nowMillis, int limit) {
        List<Command> due = new ArrayList<>(expiry.due(nowMillis, limit));
        due.addAll(sweep.due(rows, nowMillis));
        cutOff.forEach(instance -> due.add(new Command.FinishRelease(instance)));
        return due;
    }

    @Override
    public long dedupWindowMillis(long nowMillis) {
        return recent.windowMillis(nowMillis);
    }

    /** The handlers of one batch, and the dispatch of its commands to them. */
    private final class Turn {
        private final BatchTransaction draft;
        private final CommandDeduplicator replays;
        private final AllocateHandler grants;
        private final Renewals renewals;
        private final ReleaseHandler endings;
        private final Reserving reserving;
        private final GatewayReleases releases;
        private final Sealing sealing;
        private final Shrinking shrinking;
        private final SeatBook seatBook;
        private final PoolGroupBindingHandler seats;
        private final SegmentDeduplicator deduplicator;
        private final LoginHandler logins;
        private final ReportHandler.Context reports;
        private final BngRestartHandler restarts;

        Turn(Rows stored, BatchTransaction draft) {
            this.draft = draft;
            replays = new CommandDeduplicator(stored, recent);
            releases = new GatewayReleases(draft, replays, releasedPerBatch, cutOff);
            renewals = new Renewals(draft, replays);
            endings = new ReleaseHandler(draft, replays);
            grants = new AllocateHandler(draft, replays, releases, renewals, endings);
            reserving = new Reserving(draft);
            sealing = new Sealing(draft, replays, releases, expiry, adoption.restored());
            shrinking = new Shrinking(draft, replays, releases, adoption.restored());
            seatBook = new SeatBook(stored);
            seats = new PoolGroupBindingHandler(pools, seatBook, draft, replays, grants, renewals, endings);
            deduplicator = new SegmentDeduplicator(pools, draft, replays, recent.windowMillis(clockMillis));
            LeaseUsageWriter usages = new LeaseUsageWriter(draft, replays);
            logins = new LoginHandler(pools, draft, releases, usages);
            reports = new ReportHandler.Context(
                    draft, replays, releases, renewals, usages, new AddressReclaimer(draft, grants), adoption);
            restarts = new BngRestartHandler(draft, releases, usages);
        }

        Outcome decide(long commandId, Command proposed) {
            Command command = DedupCommand.unwrap(proposed);
            Command step = SessionCommand.Login.unwrap(command);
            if (!cutOff.isEmpty()) { // first, so that no command sees a released allocation as live
                for (CommandScope subject : CommandScope.allOf(step)) {
                    releases.settle(subject, pools.get(subject.instance()));
                }
            }
            Command asked = command instanceof Command.Foresee foresee ? foresee.wish() : step;
            Rejected waits = adoption.refusal(asked, draft, pools);
            if (waits != null) {
                return waits;
            }
            return proposed instanceof DedupCommand
                    ? deduplicator.decide(commandId, proposed, inner -> decideSettled(commandId, inner))
                    : decideSettled(commandId, command);
        }

        private Outcome decideSettled(long commandId, Command command) {
            if (command instanceof Command.Allocate allocate) {
                return grants.allocate(commandId, allocate, pools.get(allocate.instance()));
            } else if (command instanceof Command.Foresee foresee) {
                return grants.foresee(foresee.wish(), pools.get(foresee.wish().instance()));
            } else if (command instanceof Command.Renew renew) {
                return renewals.renew(commandId, renew, pools.get(renew.instance()));
            } else if (command instanceof Command.Release release) {
                return endings.release(commandId, release, pools.get(release.instance()));
            } else if (command instanceof Command.Offer offer) {
                return grants.offer(commandId, offer, pools.get(offer.instance()));
            } else if (command instanceof Command.Confirm confirm) {
                return renewals.confirm(commandId, confirm, pools.get(confirm.instance()));
            } else if (command instanceof Command.Decline decline) {
                return endings.decline(commandId, decline, pools.get(decline.instance()));
            } else if (command instanceof Command.Expire expire) {
                return endings.expire(expire, pools.get(expire.instance()));
            } else if (command instanceof Command.Reserve reserve) {
                return reserving.reserve(reserve, pools.get(reserve.instance()));
            } else if (command instanceof Command.Unreserve unreserve) {
                return reserving.unreserve(unreserve, pools.get(unreserve.instance()));
            } else if (command instanceof Command.ForgetHistory forget) {
                return draft.history().forget(forget, pools.get(forget.instance()));
            } else if (command instanceof Command.ReleaseGateway release) {
                return releases.release(commandId, release, pools.get(release.instance()));
            } else if (command instanceof Command.FinishRelease finish) {
                return releases.finish(finish, pools.get(finish.instance()));
            } else if (command instanceof SeatCommand seat) {
                return seats.decide(commandId, seat);
            } else if (command instanceof SessionCommand session) {
                return decideSession(commandId, session);
            } else if (command instanceof DedupCommand.Pin pin) {
                return new Outcome.Pinned(pin.targets());
            } else if (command instanceof Command.Tick) {
                return Accepted.UNCHANGED;
            } else if (command instanceof Command.BeginIncarnation begin) {
                return adoption.begin(begin.incarnation());
            } else if (command instanceof Command.AdoptOrphans adopt) {
                return adoption.adopt(adopt, draft, pools);
            } else if (command instanceof RestoreCommand restore) {
                return new RestoredRows(adoption.restored(), draft, reserving, pools)
                        .decide(restore, this::openPool, old -> sealing.seal(commandId, old, pools.get(old)));
            } else if (command instanceof Command.OpenPool open) {
                return openPool(open.pool());
            } else if (command instanceof ShrinkPool shrink) {
                return shrinking.decide(shrink, pools.get(shrink.instance()));
            } else if (command instanceof Command.SealPool seal) {
                return sealing.seal(commandId, seal.instance(), pools.get(seal.instance()));
            } else if (command instanceof Command.EndPool end) {
                return endPool(commandId, pools.get(end.instance()));
            }
            return Rejected.because(
                    Reason.INVARIANT_BROKEN,
                    "Command %s cannot be applied in segment %d.",
                    command.getClass().getSimpleName(),
                    segment);
        }

        private Outcome decideSession(long commandId, SessionCommand command) {
            if (command instanceof SessionCommand.Login login) {
                return logins.login(login, step -> decideSettled(commandId, step));
            } else if (command instanceof SessionCommand.RollBackLogin rollback) {
                return logins.rollBack(rollback);
            } else if (command instanceof SessionCommand.Report report) {
                return ReportHandler.apply(reports, commandId, report, pools.get(report.instance()));
            }
            int instance = command instanceof SessionCommand.FindBngs find
                    ? find.instance()
                    : ((SessionCommand.EndBngSessions) command).instance();
            Rejected waits = adoption.refusalOfPool(instance);
            if (waits != null) {
                return waits;
            }
            return command instanceof SessionCommand.FindBngs find
                    ? restarts.find(find, pools.get(instance))
                    : restarts.end((SessionCommand.EndBngSessions) command, pools.get(instance));
        }

        private Outcome openPool(PoolEntry entry) {
            PoolState known = pools.get(entry.instance());
            boolean contradicts = known != null
                    && known.entry().revision() == entry.revision()
                    && !known.entry().equals(entry)
                    && !known.entry().equals(entry.shrunk());
            if (entry.segment() != segment || contradicts) {
                return Rejected.because(
                        Reason.INVARIANT_BROKEN,
                        "Pool instance %d of segment %d conflicts with the state of segment %d.",
                        entry.instance(),
                        entry.segment(),
                        segment);
            }
            if (known != null) {
                return known.isSealed() ? Refusals.sealed(known) : amend(known, entry);
            }
            PoolState pool;
            try {
                pool = new PoolState(entry, false);
            } catch (IllegalArgumentException e) { // the catalogue should have rejected this pool
                return Refusals.invalid("cidr", String.valueOf(e.getMessage()));
            }
            pools.put(entry.instance(), pool);
            keepHistory(entry);
            draft.pools().put(pool, false, clockMillis);
            adoption.restored().opened(pool);
            return Accepted.of(true, entry);
        }

        private Outcome endPool(long commandId, @Nullable PoolState pool) {
            if (pool == null || pool.isSealed()) {
                return Accepted.UNCHANGED;
            }
            shrinking.giveUpAll(pool);
            return pool.allocated() == 0
                    ? sealing.seal(commandId, pool.instance(), pool)
                    : Rejected.because(
                            Reason.OVERLOADED,
                            "%d allocations remain in pool instance %d. Send the command again.",
                            pool.allocated(),
                            pool.instance());
        }

        private Outcome amend(PoolState pool, PoolEntry next) {
            if (pool.entry().revision() >= next.revision()) {
                return Accepted.of(false, pool.entry());
            }
            boolean forgetsOrder = pool.terms().policy() == AllocPolicy.LRU
                    && next.spec().terms().policy() != AllocPolicy.LRU;
            try {
                pool.amend(next);
            } catch (IllegalArgumentException e) { // the catalogue should have rejected this pool
                return Refusals.invalid("cidr", String.valueOf(e.getMessage()));
            }
            keepHistory(next);
            draft.pools().put(pool, false, clockMillis);
            if (forgetsOrder) {
                draft.await(pool, pool.leftovers().units());
            }
            shrinking.giveUp(pool);
            return Accepted.of(true, next);
        }

        List<RowUpdate> updates() {
            releases.forgetCarriedOut(pools);
            List<RowUpdate> updates = draft.updates();
            adoption.write(updates);
            updates.addAll(seatBook.updates());
            if (!updates.isEmpty() || replays.isAnythingNew()) {
                replays.write(clockMillis, draft.seq(), updates);
            }
            return updates;
        }
    }
}
