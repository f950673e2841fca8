package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.lease.BngReleaseHandler;
import io.nexus.statemachine.allocator.lease.RenewHandler;
import io.nexus.statemachine.allocator.recovery.LearningHandler;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.ExpiryGuard;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.RowOverlay;
import io.nexus.statemachine.allocator.state.SegmentState;
import io.nexus.statemachine.allocator.state.SyncPoolIndex;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SegmentListingStep;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.command.SyncCommand.PageResult;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.rows.SyncRow.Phase;
import io.nexus.statemachine.rows.SyncRow.Table;
import io.nexus.statemachine.rows.TableChecks;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Applies {@link SyncCommand}s. Lives for one batch. A BNG's call takes these steps:
 *
 * <ol>
 *   <li>{@link TableReceiver} takes the call's page, and applies the table once it is complete.
 *   <li>The call keeps the BNG's claims in all its pools, except those that {@link Namesakes} leaves to another caller.
 *   <li>The answer names the sessions to end and the addresses in doubt. {@link TableSchedule} says whether it asks for the table.
 * </ol>
 */
public final class SyncHandler {
    /** The most BNGs of one tenant. Each has at most one open table. */
    private static final int BNGS_MAX = LearningRow.BNGS_MAX;

    private final SegmentState state;
    private final BatchTransaction transaction;
    private final LearningHandler learning;
    private final Context context;
    private final RowOverlay overlay;
    private final SyncRows rows;
    private final Parts parts;
    private final GainedAddresses gained;
    private final long now;

    /** The parts of the batch that a call uses. */
    public record Context(
            BatchTransaction transaction,
            CommandDeduplicator deduplicator,
            BngReleaseHandler bngReleases,
            RenewHandler renewHandler) {}

    /** What the handler shares with its {@link TableReceiver}s. */
    record Parts(
            BatchTransaction transaction,
            SyncRows rows,
            ClaimSweeper sweeper,
            LearningHandler learning,
            AwaitedTables awaited) {}

    public SyncHandler(SegmentState state, Rows stored, LearningHandler learning, Context context) {
        this.state = state;
        this.transaction = context.transaction;
        this.learning = learning;
        this.context = context;
        this.overlay = new RowOverlay(stored);
        this.rows = new SyncRows(state, overlay);
        this.now = transaction.clockMillis();
        this.parts = new Parts(transaction, rows, new ClaimSweeper(context), learning, new AwaitedTables(overlay, now));
        this.gained = new GainedAddresses(transaction, rows, parts.awaited);
    }

    public GainedAddresses gained() {
        return gained;
    }

    /** Ends the waits that tables have settled. Every few seconds, drops abandoned tables, and gives up on the BNGs that are silent beyond {@code silent_bng_max}. */
    public void advance(long previousMillis) {
        if (previousMillis / 1_000 != now / 1_000) {
            transaction.tables().advance(state.pools.values());
            state.pools.values().forEach(pool -> gained.advance(pool, previousMillis));
        }
        if (previousMillis / BngRow.PRECISION_MILLIS == now / BngRow.PRECISION_MILLIS
                || !transaction.rules().tracksClaims()) {
            return;
        }
        ExpiryGuard guard = transaction.guard();
        long silenceMillis = Math.max(TableReceiver.TOKEN_MILLIS_MAX, guard.silenceMillis());
        long patienceMillis = guard.keepsSilentBngs() ? Long.MAX_VALUE : silenceMillis;
        for (SyncRow row : List.copyOf(rows.all())) {
            if (row.current().pages() > 0 && now - row.current().token().atMillis() > TableReceiver.TOKEN_MILLIS_MAX) {
                rows.close(row, Phase.VOID);
            } else if (row.current().pages() == 0
                    && !isAwaited(row)
                    && (guard.silentMillis(row.caller().calledAtMillis())
                                    > (hasClaims(row) ? patienceMillis : silenceMillis)
                            || isUnneeded(row))) {
                rows.remove(row);
                state.syncPools.forget(row.key().gateway());
            }
        }
        for (PoolState pool : state.pools.values()) {
            parts.sweeper.endSilent(pool);
            parts.awaited.stopAwaiting(
                    pool, each -> pool.isSealed() || guard.silentMillis(each.sinceMillis()) > patienceMillis);
        }
        guard.endCommand();
    }

    /** A BNG has sessions without claims until its tables list them. Its row has to outlast an outage, or nothing would await those tables. */
    private boolean isAwaited(SyncRow row) {
        return BngSilence.hasCalledRecently(row, transaction)
                && (row.owesTable() || any(state.pools.values(), pool -> gained.awaits(pool, row)));
    }

    /** True for a silent BNG that has no session. Its row would use up one of the limited places, as with a pod's changing name. */
    private boolean isUnneeded(SyncRow row) {
        return transaction.rules().checksTables()
                && now - row.caller().calledAtMillis() > 2 * SyncCommand.OUTAGE_MILLIS
                && row.unplacedRanges().ranges().isEmpty()
                && !hasClaims(row);
    }

    private boolean hasClaims(SyncRow row) {
        return any(
                state.syncPools.usedBy(row.key().gateway()),
                pool -> pool.bngs().claims().contains(row.key().gateway()));
    }

    /** Notes any other request of a BNG. Returns true if the BNG synchronizes, so that a grant gets no deadline. */
    public boolean onRequest(PoolState pool, String gateway, ClaimCommand.Caller caller) {
        SyncRow row = rows.find(new SyncRow.Key(gateway, caller.tenant()));
        // Some requests do not state their scope, so the row may be that of a namesake without limits.
        boolean hasCalled = row != null
                && now - row.caller().calledAtMillis() < TableSchedule.INTERVAL_MILLIS
                && !Namesakes.of(row.key()).isForeign(pool, transaction.rules());
        boolean synchronizes = caller.synchronizes() || pool.bngs().claims().synchronizes(gateway) || hasCalled;
        if (synchronizes) {
            learning.tables(pool).onSync(gateway, true);
        } else {
            learning.renewals(pool).onRequest();
        }
        return synchronizes;
    }

    /**
     * Notes that a pool is new or has another definition, so that it may have gained addresses.
     *
     * @param earlier the plan before the change; null for a new pool
     * @param elsewhere what the BNGs have listed according to the node, which also sees the other segments
     */
    public void onPoolChanged(PoolState pool, @Nullable AddressPlan earlier, List<SyncCommand.Lister> elsewhere) {
        List<SyncCommand.Lister> listers = new ArrayList<>(elsewhere);
        for (SyncRow row : rows.all()) {
            List<Prefix> prefixes =
                    row.unplacedRanges().overlapping(pool.entry().spec());
            if (!prefixes.isEmpty()) {
                listers.add(
                        new SyncCommand.Lister(row.key().gateway(), row.key().tenant(), prefixes));
            }
        }
        if (!listers.isEmpty()) {
            parts.awaited.begin(pool, earlier, listers);
        }
    }

    /** Notes the release of a whole BNG. If the BNG still runs, its table gets the leases back. */
    public void onRelease(Command.ReleaseGateway release, long tenant) {
        requestTable(release.gateway(), tenant);
        PoolState pool = state.pools.get(release.instance());
        if (pool != null && release.isOfEverything()) {
            new BngReleaseEffects(state, parts, release.gateway()).stopWaiting(pool);
        }
    }

    public Outcome apply(long commandId, SyncCommand command) {
        if (command instanceof SyncCommand.Call call) {
            return call(commandId, call);
        } else if (command instanceof ListingStep step) {
            if (step.action() == ListingStep.Action.OPT_OUT) {
                state.tableFailures.removeIf(
                        row -> row.instance() == step.instance() && row.label().equals(step.label()),
                        transaction.tables().rows());
            }
            PoolState pool = state.pools.get(step.instance());
            if (pool == null) {
                return Rejections.unknownPool(step.instance());
            }
            Outcome refusal =
                    pool.isSealed() ? Rejections.sealed(pool) : state.recovery.rejectionForPool(pool.instance());
            return refusal != null
                    ? refusal
                    : new ListingHandler(context, learning, pool, step)
                            .apply(token(ListingStep.epoch(step.instance(), step.label())));
        } else if (command instanceof SegmentListingStep step) {
            return new SegmentListingHandler(state, transaction.tables())
                    .apply(step, token(ListingStep.epoch(SegmentListingStep.ALL_POOLS, step.label())));
        } else if (command instanceof SyncCommand.BeginRelease release) {
            requestTable(release.gateway(), release.tenant());
            return new Outcome.Surveyed(
                    token(0), new BngReleaseEffects(state, parts, release.gateway()).begin(release.pools()), false);
        } else if (command instanceof SyncCommand.Waive waive) {
            PoolState pool = state.pools.get(waive.instance());
            if (pool == null) {
                return Rejections.unknownPool(waive.instance());
            }
            boolean wasLearning = learning.tables(pool).stopAwaiting(bng -> bng.hasLabel(waive.bng()));
            boolean hadGained = parts.awaited.stopAwaiting(
                    pool, each -> each.bng().gateway().equals(waive.bng()));
            boolean wasShared = forgetSilentScopes(pool, waive.bng());
            return wasLearning || hadGained || wasShared ? Outcome.Accepted.CHANGED : Outcome.Accepted.UNCHANGED;
        }
        SyncCommand.RequestTable request = (SyncCommand.RequestTable) command;
        return Outcome.Accepted.counted(requestTable(request.gateway(), request.tenant()));
    }

    /**
     * Leaves a {@linkplain Namesakes shared pool} to the only scope that still calls there, and asks for its table. Returns false
     * if nothing changes.
     */
    private boolean forgetSilentScopes(PoolState pool, String gateway) {
        List<SyncRow> calling =
                filter(rows.named(gateway), row -> BngSilence.SINCE_LAST_CALL.isCalling(row, pool.instance(), now));
        if (calling.size() != 1) {
            return false;
        }
        SyncRow caller = calling.get(0);
        Namesakes namesakes = Namesakes.of(caller.key());
        if (!namesakes.isShared(pool) || namesakes.isForeign(pool, transaction.rules())) {
            return false;
        }
        transaction.guard().usedBy(pool, Bng.ofApi(gateway), caller.key().tenant(), true);
        rows.put(caller.wantingTable(now));
        return true;
    }

    /** Returns the number of BNGs whose table is now due. A caller without limits reaches the BNGs of all scopes. */
    private int requestTable(String gateway, long tenant) {
        List<SyncRow> named = filter(
                rows.named(gateway), row -> tenant == 0 || tenant == row.key().tenant());
        named.forEach(row -> rows.put(row.wantingTable(now)));
        return named.size();
    }

    private Outcome call(long commandId, SyncCommand.Call call) {
        SyncRow.Key key = new SyncRow.Key(call.gateway(), call.tenant());
        if (rows.find(key) == null
                && rows.all().stream()
                                .filter(other -> other.key().tenant() == key.tenant())
                                .count()
                        >= BNGS_MAX) {
            return Rejections.invalid(
                    "gateway_id", "is new, and the limit of " + BNGS_MAX + " BNGs that synchronize has been reached");
        }
        RoaringBitmap reached =
                state.recovery.rejectsAllPools() ? new RoaringBitmap() : state.syncPools.open(call.pools());
        SyncRow called = called(key, call.process(), commandId);
        Namesakes namesakes = Namesakes.of(key, rows.named(call.gateway()), BngSilence.seenBy(called, transaction));
        boolean isRoutine = isRoutine(call, called, namesakes, reached);
        List<PoolState> pools =
                isRoutine ? state.syncPools.relevantTo(call.gateway(), reached) : state.syncPools.statesOf(reached);
        rows.put(transaction.rules().checksTables() && !isRoutine ? reaching(called, pools, namesakes) : called);
        SyncCommand.Page page = call.page();
        ListedSessions listed = new ListedSessions(context, key, commandId);
        TableReceiver receiver = new TableReceiver(parts, namesakes, pools);
        PageResult result = page == null ? PageResult.TAKEN : receiver.take(page, listed);
        List<PoolState> own = filter(pools, pool -> !namesakes.isForeign(pool, transaction.rules()));
        own.forEach(pool -> transaction.guard().called(pool, Bng.ofApi(call.gateway()), 0));
        for (PoolState pool : filter(pools, pool -> !namesakes.isRenewedByOther(pool, transaction.rules()))) {
            learning.tables(pool).onSync(call.gateway(), pool.bngs().claims().synchronizes(call.gateway()));
        }
        boolean isSweeping = !receiver.sweep();
        SyncRow row = rows.get(key);
        pools.forEach(pool -> stopAwaitingIfTaught(pool, row, namesakes));

        OpenClaims open = new OpenClaims(
                transaction,
                call.gateway(),
                filter(
                        own,
                        pool -> !pool.lostWrites().isLearning()
                                && !pool.lostWrites().precedesRepair(row.completeAtMillis())),
                receiver.poolsOwedByOthers());
        // The next call asks again if need be, so that a BNG which answers every response cannot spin. After a first
        // denial, that pause also gives a BNG time to get over a fault.
        boolean asks = (page == null || page.asked().isEmpty()) && !receiver.hasDenied();
        // The answers of a rival settle nothing, so hurrying them would never end.
        boolean hasMoreQuestions = open.isCutShort()
                && (asks || (page != null && !page.asked().isEmpty()))
                && all(own, pool -> namesakes.mayFree(pool, transaction.rules(), now));
        List<SyncCommand.Ending> endings;
        if (transaction.rules().checksTables()) {
            endings = hasSwept(row, own, namesakes) ? open.endings() : filter(open.endings(), listed::confirms);
        } else { // while two processes call, a change of process makes no table due
            boolean isLastPage = page != null && page.isLast() && result == PageResult.TAKEN;
            endings = (row.caller().hasRival() ? isLastPage : hasListed(row)) ? open.endings() : List.of();
        }
        TableSchedule.Request request = isSweeping
                ? TableSchedule.Request.NONE
                : new TableSchedule(rows, learning, transaction.rules(), now)
                        .request(row, pools, namesakes, page != null);
        return new Outcome.Synchronized(
                token(row.current().token().epoch()),
                request == TableSchedule.Request.NOW,
                isSweeping || hasMoreQuestions,
                result,
                Stream.concat(endings.stream(), listed.conflicts().stream())
                        .distinct()
                        .toList(),
                asks ? open.asked() : List.of(),
                listed.conflicts(),
                transaction.rules().checksTables() ? listed.details(request == TableSchedule.Request.LATER) : null);
    }

    /**
     * True if the call can neither change nor depend on a pool other than those of {@link SyncPoolIndex#relevantTo}. A page, a sweep, a
     * namesake and a further pool each concern pools in which the BNG has nothing.
     */
    private boolean isRoutine(SyncCommand.Call call, SyncRow row, Namesakes namesakes, RoaringBitmap reached) {
        Phase phase = row.current().phase();
        return transaction.rules().checksTables()
                && call.page() == null
                && phase != Phase.OPTING_IN
                && phase != Phase.SWEEPING
                && namesakes.others().isEmpty()
                && reached.equals(row.checks().pools());
    }

    /** Returns the BNG's row after a call. The first call, and the first after a restart or an outage, make a table due. */
    private SyncRow called(SyncRow.Key key, long process, long commandId) {
        SyncRow row = rows.find(key);
        if (row == null) {
            Table first = Table.begin(0, token(commandId), Phase.OPTING_IN);
            return new SyncRow(key, new SyncRow.Caller(process, now, 0, 0), now, first, null, TableChecks.NONE);
        }
        boolean wasSilent = now - row.caller().calledAtMillis() > SyncCommand.OUTAGE_MILLIS;
        boolean mayFollowOutage = mayFollowOutage(row);
        SyncRow.Caller caller = mayFollowOutage && row.caller().hasRival()
                ? SyncRow.Caller.firstOfTwo(process, now)
                : row.caller().after(process, now);
        boolean isBack =
                wasSilent || mayFollowOutage || (process != row.caller().process() && !caller.hasRival());
        return new SyncRow(
                key,
                caller,
                isBack ? now : row.wantedAtMillis(),
                row.current(),
                row.complete(),
                wasSilent ? row.checks().askedAt(0) : row.checks());
    }

    /**
     * True if the BNG has missed a call, and another process or scope was calling under its id until then. The other may have called an
     * interval earlier, so even a short outage could make it seem silent.
     */
    private boolean mayFollowOutage(SyncRow row) {
        long calledAt = row.caller().calledAtMillis();
        return now - calledAt > SyncCommand.CALL_INTERVAL_MILLIS * 3 / 2
                && transaction.rules().excludesOutagesFromSilence()
                && (row.caller().hasRival()
                        || any(
                                rows.named(row.key().gateway()),
                                other -> !other.key().equals(row.key())
                                        && calledAt - other.caller().calledAtMillis() < SyncCommand.OUTAGE_MILLIS));
    }

    /** Returns the row with the pools that this call reaches. The BNG's earlier tables say nothing about a further pool. */
    private SyncRow reaching(SyncRow row, List<PoolState> pools, Namesakes namesakes) {
        List<PoolState> further = filter(pools, pool -> !row.checks().pools().contains(pool.instance()));
        for (PoolState pool : further) {
            if (any(namesakes.others(), other -> other.checks().pools().contains(pool.instance()))) {
                learning.tables(pool).awaitAgain(row.key().gateway());
            }
        }
        SyncRow next = row.with(row.checks().reaching(instancesOf(pools)));
        boolean mayPlaceMore = any(
                further,
                pool -> !row.unplacedRanges().overlapping(pool.entry().spec()).isEmpty());
        return mayPlaceMore ? next.wantingTable(now) : next;
    }

    /**
     * A learning pool knows a BNG only by its gateway id, so it needs the tables of every caller with that id. That holds in a
     * foreign pool too, because the scope that has used it may be that of a key which the caller no longer has.
     */
    private void stopAwaitingIfTaught(PoolState pool, SyncRow row, Namesakes namesakes) {
        String gateway = row.key().gateway();
        if (learning.tables(pool).awaits(gateway)
                && TableSchedule.hasTaught(row, pool)
                && all(namesakes.rivalsAt(pool.instance(), now), rival -> TableSchedule.hasTaught(rival, pool))) {
            learning.tables(pool).stopAwaiting(Bng.ofApi(gateway)::equals);
        }
    }

    static RoaringBitmap instancesOf(List<PoolState> pools) {
        return RoaringBitmap.bitmapOf(
                pools.stream().mapToInt(PoolState::instance).toArray());
    }

    /** The token ends before this batch, because a batch that changes nothing leaves its number to the next. */
    private TableToken token(long epoch) {
        return new TableToken(epoch, transaction.incarnation(), Math.max(0, transaction.seq() - 1), now);
    }

    /**
     * True if a table of the current process has denied all sessions that it lacked. Otherwise the BNG may have taken over a newer
     * session than one that has to end, and a wrong table may have omitted it. Only a page that lists the session then gets the order.
     */
    private boolean hasSwept(SyncRow row, List<PoolState> pools, Namesakes namesakes) {
        return !row.caller().hasRival()
                && row.completeAtMillis() >= row.wantedAtMillis()
                && all(pools, pool -> namesakes.mayFree(pool, transaction.rules(), row.completeAtMillis()));
    }

    /** False while a table is due, because a new process may have taken over a newer session than the one that has to end. */
    private static boolean hasListed(SyncRow row) {
        return row.completeAtMillis() >= row.wantedAtMillis()
                || (row.current().phase() == Phase.DONE && row.current().token().atMillis() >= row.wantedAtMillis());
    }

    public Collection<RowUpdate> updates() {
        return overlay.updates().values();
    }
}
