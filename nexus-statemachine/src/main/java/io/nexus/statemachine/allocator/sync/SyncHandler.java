package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.crdt.Internal;
import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.lease.BngReleaseHandler;
import io.nexus.statemachine.allocator.lease.RenewHandler;
import io.nexus.statemachine.allocator.recovery.LearningHandler;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.RowOverlay;
import io.nexus.statemachine.allocator.state.SegmentState;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.command.SyncCommand.PageResult;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.rows.SyncRow.Differences;
import io.nexus.statemachine.rows.SyncRow.Phase;
import io.nexus.statemachine.rows.SyncRow.Table;
import io.nexus.statemachine.rows.TablePageRow;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Applies {@link SyncCommand}s. Lives for one batch. A BNG's call takes these steps:
 *
 * <ol>
 *   <li>The call keeps the BNG's claims in all its pools.
 *   <li>{@link ListedSessions} gives each session of a page a claim. A page row records the listed units.
 *   <li>After the last page, {@link ClaimSweeper} ends the claims that no page has listed. If there are many, later calls go on.
 *   <li>The answer names the sessions to end and the addresses in doubt, and says whether the segment wants the table.
 * </ol>
 */
@Internal
public final class SyncHandler {
    /** The most BNGs of one tenant. Each has at most one open table. */
    private static final int BNGS_MAX = LearningRow.BNGS_MAX;

    private static final long TABLE_INTERVAL_MILLIS = TimeUnit.MINUTES.toMillis(15);
    private static final long TOKEN_MILLIS_MAX = TimeUnit.MINUTES.toMillis(10);

    private final SegmentState state;
    private final BatchTransaction transaction;
    private final LearningHandler learning;
    private final Context context;
    private final ClaimSweeper sweeper;
    private final RowOverlay rows;
    private final long now;

    /** The parts of the batch that a call uses. */
    public record Context(
            BatchTransaction transaction,
            CommandDeduplicator deduplicator,
            BngReleaseHandler bngReleases,
            RenewHandler renewHandler) {}

    public SyncHandler(SegmentState state, Rows stored, LearningHandler learning, Context context) {
        this.state = state;
        this.transaction = context.transaction;
        this.learning = learning;
        this.context = context;
        this.sweeper = new ClaimSweeper(context);
        this.rows = new RowOverlay(stored);
        this.now = transaction.clockMillis();
    }

    /** Every few seconds, drops abandoned tables, and the rows and claims of BNGs that are silent beyond {@code silent_bng_max}. */
    public void advance(long previousMillis) {
        if (previousMillis / BngRow.PRECISION_MILLIS == now / BngRow.PRECISION_MILLIS
                || !transaction.rules().tracksClaims()) {
            return;
        }
        for (SyncRow row : List.copyOf(state.synchronizing.values())) {
            if (row.current().pages() > 0 && now - row.current().token().atMillis() > TOKEN_MILLIS_MAX) {
                close(row, Phase.VOID);
            } else if (row.current().pages() == 0
                    && now - row.caller().calledAtMillis()
                            > Math.max(TOKEN_MILLIS_MAX, transaction.guard().silenceMillis())) {
                state.synchronizing.remove(row.key());
                rows.put(row.key().ofRow(), null);
            }
        }
        state.pools.values().forEach(sweeper::endSilent);
        transaction.guard().endCommand();
    }

    /** Notes any other request of a BNG. Returns true if the BNG synchronizes, so that a grant gets no deadline. */
    public boolean onRequest(PoolState pool, String gateway, ClaimCommand.Caller caller) {
        SyncRow row = state.synchronizing.get(new SyncRow.Key(gateway, caller.tenant()));
        boolean synchronizes = caller.synchronizes()
                || pool.bngs().claims().synchronizes(gateway)
                || (row != null && now - row.caller().calledAtMillis() < TABLE_INTERVAL_MILLIS);
        if (synchronizes) {
            learning.onSync(pool, gateway, true);
        } else {
            learning.onRequest(pool);
        }
        return synchronizes;
    }

    public Outcome apply(long commandId, SyncCommand command) {
        if (command instanceof SyncCommand.Call call) {
            return call(commandId, call);
        } else if (command instanceof ListingStep step) {
            PoolState pool = state.pools.get(step.instance());
            if (pool == null) {
                return Rejections.unknownPool(step.instance());
            }
            Outcome refusal =
                    pool.isSealed() ? Rejections.sealed(pool) : state.recovery.rejectionForPool(pool.instance());
            return refusal != null
                    ? refusal
                    : new ListingHandler(context, learning, pool, step)
                            .apply(token((long) step.instance() << Integer.SIZE
                                    ^ step.label().hashCode()));
        } else if (command instanceof SyncCommand.Waive waive) {
            PoolState pool = state.pools.get(waive.instance());
            return pool == null
                    ? Rejections.unknownPool(waive.instance())
                    : learning.stopAwaiting(pool, bng -> bng.hasLabel(waive.bng()))
                            ? Outcome.Accepted.CHANGED
                            : Outcome.Accepted.UNCHANGED;
        }
        SyncCommand.RequestTable request = (SyncCommand.RequestTable) command;
        List<SyncRow> named = filter(
                List.copyOf(state.synchronizing.values()),
                row -> row.key().gateway().equals(request.gateway())
                        && (request.tenant() == 0
                                || request.tenant() == row.key().tenant()));
        named.forEach(row -> put(row.wantingTable(now)));
        return Outcome.Accepted.counted(named.size());
    }

    private Outcome call(long commandId, SyncCommand.Call call) {
        SyncRow.Key key = new SyncRow.Key(call.gateway(), call.tenant());
        if (!state.synchronizing.containsKey(key)
                && state.synchronizing.keySet().stream()
                                .filter(other -> other.tenant() == key.tenant())
                                .count()
                        >= BNGS_MAX) {
            return Rejections.invalid(
                    "gateway_id", "is new, and the limit of " + BNGS_MAX + " BNGs that synchronize has been reached");
        }
        put(called(key, call.process(), commandId));
        List<PoolState> pools = call.pools().stream()
                .sorted()
                .distinct()
                .map(state.pools::get)
                .filter(pool ->
                        pool != null && !pool.isSealed() && state.recovery.rejectionForPool(pool.instance()) == null)
                .toList();
        SyncCommand.Page page = call.page();
        ListedSessions listed = new ListedSessions(context, call.gateway(), commandId);
        PageResult result = page == null ? PageResult.TAKEN : take(row(key), page, pools, listed);
        for (PoolState pool : pools) {
            transaction.guard().called(pool, Bng.ofApi(call.gateway()), 0);
            learning.onSync(pool, call.gateway(), pool.bngs().claims().synchronizes(call.gateway()));
        }
        boolean hasBacklog = !sweep(row(key), pools);
        SyncRow row = row(key);
        OpenClaims open = new OpenClaims(
                transaction,
                call.gateway(),
                filter(
                        pools,
                        pool -> !pool.lostWrites().isLearning()
                                && completeAt(row) >= pool.lostWrites().endedMillis()));
        // The next call asks again if need be, so that a BNG which answers every response cannot spin.
        boolean isAnswer = page != null && !page.asked().isEmpty();
        // While two processes call, a change of process makes no table due.
        boolean namesEndings =
                row.caller().hasRival() ? page != null && page.isLast() && result == PageResult.TAKEN : hasListed(row);
        return new Outcome.Synchronized(
                token(row.current().token().epoch()),
                !hasBacklog && wantsTable(row, pools),
                hasBacklog || open.isCutShort(),
                result,
                Stream.concat(namesEndings ? open.endings().stream() : Stream.empty(), listed.conflicts().stream())
                        .distinct()
                        .toList(),
                isAnswer ? List.of() : open.asked(),
                listed.conflicts());
    }

    /** Returns the BNG's row after a call. The first call, and the first after a restart or an outage, make a table due. */
    private SyncRow called(SyncRow.Key key, long process, long commandId) {
        SyncRow row = state.synchronizing.get(key);
        if (row == null) {
            return new SyncRow(
                    key,
                    new SyncRow.Caller(process, now, 0, 0),
                    now,
                    new Table(0, token(commandId), Phase.OPTING_IN, 0, 0, Differences.NONE),
                    null);
        }
        SyncRow.Caller caller = row.caller().after(process, now);
        boolean isBack = (process != row.caller().process() && !caller.hasRival())
                || now - row.caller().calledAtMillis() > SyncCommand.OUTAGE_MILLIS;
        return new SyncRow(key, caller, isBack ? now : row.wantedAtMillis(), row.current(), row.complete());
    }

    /** The token ends before this batch, because a batch that changes nothing leaves its number to the next. */
    private TableToken token(long epoch) {
        return new TableToken(epoch, transaction.incarnation(), Math.max(0, transaction.seq() - 1), now);
    }

    private boolean wantsTable(SyncRow row, List<PoolState> pools) {
        String gateway = row.key().gateway();
        // Each BNG has its own minute in the period, which is the same in all segments.
        long dueAt = Math.max(
                row.wantedAtMillis(),
                now
                        - Math.floorMod(
                                now + UnitBitmap.mix(gateway.hashCode()) % TABLE_INTERVAL_MILLIS,
                                TABLE_INTERVAL_MILLIS));
        for (PoolState pool : pools) {
            dueAt = Math.max(dueAt, pool.lostWrites().endedMillis() + 1);
        }
        if (!row.caller().isAloneAt(now)) { // such a table only adds claims, so one is enough
            return row.current().phase() != Phase.DONE || row.current().token().atMillis() < dueAt;
        }
        return completeAt(row) < Math.max(dueAt, row.caller().otherCalledAtMillis())
                || any(pools, pool -> learning.awaitsTable(pool, gateway));
    }

    /** False while a table is due, because a new process may have taken over a newer session than the one that has to end. */
    private static boolean hasListed(SyncRow row) {
        return completeAt(row) >= row.wantedAtMillis()
                || (row.current().phase() == Phase.DONE && row.current().token().atMillis() >= row.wantedAtMillis());
    }

    private static long completeAt(SyncRow row) {
        Table complete = row.complete();
        return complete == null ? 0 : complete.token().atMillis();
    }

    /** True if this log has not issued the token, or if the token is too old or precedes that of the BNG's current table. */
    private boolean isOutdated(TableToken token, TableToken current) {
        if (token.epoch() != current.epoch() || token.incarnation() != transaction.incarnation()) {
            return true;
        }
        if (token.seq() >= transaction.seq() || token.atMillis() > now) {
            return true;
        }
        long oldestSeq = current.incarnation() == token.incarnation() ? current.seq() : 0;
        return token.seq() < oldestSeq || now - token.atMillis() > TOKEN_MILLIS_MAX;
    }

    private PageResult take(SyncRow before, SyncCommand.Page page, List<PoolState> pools, ListedSessions listed) {
        TableToken token = page.token();
        Table current = before.current();
        if (isOutdated(token, current.token())) {
            return PageResult.OUTDATED;
        }
        List<PoolState> covered = covered(pools, token);
        if (!page.asked().isEmpty()) {
            TablePageRow answer = listed.apply(page, covered);
            if (before.caller().isAloneAt(token.atMillis())) {
                covered.forEach(pool -> sweeper.endDenied(pool, before.key().gateway(), page, answer));
            }
            return PageResult.TAKEN;
        }
        SyncRow row = page.table() == current.id()
                ? before
                : close(before, Phase.VOID)
                        .with(new Table(page.table(), token, Phase.COLLECTING, 0, 0, Differences.NONE));
        Table table = row.current();
        byte[] earlier = rows.get(row.key().ofPage(page.number()));
        // Either shows that the BNG has read its sessions twice under one token.
        boolean hasChanged = earlier != null && TablePageRow.decode(earlier).digest() != page.digest();
        boolean hasShrunk = page.isLast() && page.number() + 1 < table.pages();
        if (table.phase() == Phase.VOID || hasChanged || hasShrunk) {
            close(row, Phase.VOID);
            return PageResult.REPEATED;
        }
        if (table.phase() != Phase.COLLECTING) {
            return PageResult.TAKEN;
        }
        rows.put(row.key().ofPage(page.number()), listed.apply(page, covered).encode());
        boolean isComplete = page.isLast()
                && IntStream.range(0, page.number())
                        .allMatch(number -> rows.get(row.key().ofPage(number)) != null);
        put(row.with(table.in(
                isComplete ? Phase.SWEEPING : Phase.COLLECTING,
                Math.max(table.pages(), page.number() + 1),
                0,
                listed.differences())));
        return page.isLast() && !isComplete ? PageResult.INCOMPLETE : PageResult.TAKEN;
    }

    /** A table that was read before a pool's restore or recovery had ended does not speak for that pool. */
    private static List<PoolState> covered(List<PoolState> pools, TableToken token) {
        return filter(pools, pool -> pool.lostWrites().endedMillis() < token.atMillis());
    }

    /** Continues the opt-in or the sweep of a complete table. Returns false if work remains. */
    private boolean sweep(SyncRow row, List<PoolState> pools) {
        Table table = row.current();
        String gateway = row.key().gateway();
        if (table.phase() == Phase.OPTING_IN) {
            long next = sweeper.optIn(pools, gateway, table.cursor());
            put(row.with(table.in(next == 0 ? Phase.VOID : Phase.OPTING_IN, 0, next, Differences.NONE)));
            return next == 0;
        } else if (table.phase() != Phase.SWEEPING) {
            return true;
        } else if (!row.caller().isAloneAt(table.token().atMillis())) {
            close(row, Phase.DONE);
            return true;
        }
        TablePageRow whole = merge(row);
        List<PoolState> covered =
                filter(covered(pools, table.token()), pool -> whole.units().containsKey(pool.instance()));
        long before = sweeper.ended();
        long next = sweeper.endUnlisted(covered, gateway, table.token(), whole, table.cursor());
        Table swept = table.in(Phase.SWEEPING, table.pages(), next, new Differences(0, sweeper.ended() - before, 0));
        if (next != 0) {
            put(row.with(swept));
            return false;
        }
        close(
                new SyncRow(
                        row.key(),
                        row.caller(),
                        covered.size() < pools.size() ? now : row.wantedAtMillis(),
                        swept,
                        swept),
                Phase.DONE);
        covered.forEach(pool -> learning.stopAwaiting(pool, Bng.ofApi(gateway)::equals));
        return true;
    }

    /** Returns what all pages have listed, for the pools for which each of them speaks. */
    private TablePageRow merge(SyncRow row) {
        TablePageRow whole = page(row, 0);
        for (int number = 1; number < row.current().pages(); number++) {
            TablePageRow page = page(row, number);
            whole.pending().or(page.pending());
            whole.units().keySet().retainAll(page.units().keySet());
            whole.units().forEach((instance, units) -> units.or(page.units().get(instance)));
        }
        return whole;
    }

    private TablePageRow page(SyncRow row, int number) {
        return TablePageRow.decode(Invariant.present(
                rows.get(row.key().ofPage(number)), "page %d of a complete table is missing", number));
    }

    /** Deletes the pages of the current table. */
    private SyncRow close(SyncRow row, Phase phase) {
        IntStream.range(0, row.current().pages())
                .forEach(number -> rows.put(row.key().ofPage(number), null));
        put(row.with(row.current().in(phase, 0, 0, Differences.NONE)));
        return row(row.key());
    }

    private SyncRow row(SyncRow.Key key) {
        return Objects.requireNonNull(state.synchronizing.get(key));
    }

    private void put(SyncRow row) {
        state.synchronizing.put(row.key(), row);
        rows.put(row.key().ofRow(), row.encode());
    }

    public Collection<RowUpdate> updates() {
        return rows.updates().values();
    }
}
