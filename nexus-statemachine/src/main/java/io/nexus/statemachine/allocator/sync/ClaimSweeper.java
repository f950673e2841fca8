package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.lease.LeaseSuccession;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import io.nexus.statemachine.rows.TablePageRow;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Changes many claims of one BNG, a bounded number in each batch. A <em>cursor</em> has a pool instance in its upper half
 * and a unit in its lower half; 0 is the start, and as a result it means that the sweep is over. Lives for one batch.
 */
final class ClaimSweeper {
    private static final int UNITS_PER_BATCH = 2_048;

    private final SyncHandler.Context context;
    private final BatchTransaction transaction;
    private int visited;
    private long removed;
    private long firstDenials;

    /**
     * A complete table or an answer.
     *
     * @param followsDenials it was read after all of the BNG's first denials had been applied, so it can confirm them
     * @param owedPools the instances of the pools in which it confirms none, because another BNG owes them a table
     */
    record Reading(
            String gateway, TableToken token, TablePageRow listed, boolean followsDenials, RoaringBitmap owedPools) {}

    ClaimSweeper(SyncHandler.Context context) {
        this.context = context;
        this.transaction = context.transaction();
    }

    /** Counts the units of which this batch has found that their BNG no longer has the session. */
    long removed() {
        return removed;
    }

    /** Counts those among them about which the BNG has to be asked once more. */
    long firstDenials() {
        return firstDenials;
    }

    /** Takes the deadlines from the claims that the BNG had before its first call. */
    long optIn(List<PoolState> pools, String gateway, long cursor) {
        return visit(
                pools,
                cursor,
                pool -> RoaringBitmap.andNot(
                        unitsOf(pool, gateway), pool.bngs().claims().synchronizedOf(gateway)),
                unit -> {
                    Claims claims = transaction.claims().ofAny(unit);
                    Claims next = claims.changing(
                            claim -> claim.gateway().equals(gateway)
                                    && claim.end() == Claim.End.NONE
                                    && claim.state() != Claim.State.OFFERED,
                            Claim::synchronize);
                    if (!next.equals(claims)) {
                        transaction.claims().writeAny(unit, next);
                    }
                });
    }

    /** Ends the claims that a complete table lacks. */
    long endUnlisted(List<PoolState> pools, Reading table, long cursor) {
        return visit(
                pools,
                cursor,
                pool -> RoaringBitmap.andNot(
                        pool.bngs().claims().unitsOf(table.gateway),
                        table.listed.units().get(pool.instance())),
                unit -> endUnlisted(unit, table));
    }

    private void endUnlisted(UnitState unit, Reading reading) {
        Identity holder = Objects.requireNonNull(unit.currentRow()).holder();
        TableToken token = reading.token;
        TablePageRow table = reading.listed;
        Predicate<Claim> isDenied = claim -> {
            Identity user = Objects.requireNonNullElse(claim.otherHolder(), holder);
            return !token.precedes(claim)
                    && !table.pending().contains(user.subscriber().hashCode())
                    && !table.pending().contains(ListedSessions.sessionKey(user, unit.unit()));
        };
        end(unit, reading.gateway, isDenied, claim -> denied(claim, unit.pool(), reading));
    }

    /** One table may be wrong, so the first denial only ends the lease. The address is free for others after the second. */
    private Claim denied(Claim claim, PoolState pool, Reading reading) {
        if (claim.end() == Claim.End.UNLISTED_ONCE
                && (!reading.followsDenials || reading.owedPools.contains(pool.instance()))) {
            return claim;
        }
        if (transaction.claims().liveness(pool).keepsOthersOut(claim)
                && !claim.isUnlisted()
                && transaction.rules().checksTables()) {
            firstDenials++;
            return claim.unlistedOnce();
        }
        return transaction.claims().ended(claim, Claim.End.UNLISTED);
    }

    /** Ends the open claims on the asked addresses that the answer lacks. */
    void endDenied(PoolState pool, Reading answer, List<Prefix> asked) {
        RoaringBitmap denied = new RoaringBitmap();
        asked.forEach(address -> pool.plan().unitContaining(address).ifPresent(unit -> denied.add((int) unit)));
        denied.and(pool.bngs().claims().openOf(answer.gateway));
        denied.andNot(answer.listed.units().get(pool.instance()));
        visit(List.of(pool), 0, any -> denied, unit -> endUnlisted(unit, answer));
    }

    /** Lets the claims of BNGs lapse that have been silent for a configured {@code silent_bng_max}. After an outage, they get time to call. */
    void endSilent(PoolState pool) {
        long now = transaction.clockMillis();
        ExpiryGuardRow guard = Objects.requireNonNull(transaction.guard().row());
        if (pool.isSealed()
                || guard.limits().keepsSilentBngs()
                || now - guard.outageEndedMillis()
                        < Math.max(guard.limits().graceMillis(), SyncCommand.OUTAGE_MILLIS)) {
            return;
        }
        for (String gateway : pool.bngs().claims().synchronizing()) {
            BngRow bng = pool.bngTable().get(Bng.ofApi(gateway));
            if (bng != null
                    && transaction.guard().silentMillis(bng.heard().untilMillis())
                            > Math.max(
                                    guard.limits().silenceMillis() + BngRow.PRECISION_MILLIS,
                                    SyncCommand.OUTAGE_MILLIS)) {
                visit(
                        List.of(pool),
                        0,
                        any -> pool.bngs().claims().synchronizedOf(gateway).clone(),
                        unit -> end(
                                unit,
                                gateway,
                                Claim::isSynchronized,
                                claim -> transaction.claims().ended(claim, Claim.End.NONE)));
            }
        }
    }

    private void end(UnitState unit, String gateway, Predicate<Claim> test, UnaryOperator<Claim> ending) {
        long now = transaction.clockMillis();
        Claims claims = transaction.claims().ofAny(unit);
        Claims rest = claims.changing(
                test.and(claim -> claim.gateway().equals(gateway) && claim.state() != Claim.State.OFFERED), ending);
        if (rest.equals(claims)) {
            return;
        }
        // A second denial ends the same session as the first, so it does not count again.
        if (claims.has(
                claim -> claim.end() != Claim.End.UNLISTED_ONCE && !rest.all().contains(claim))) {
            removed++;
        }
        if (!unit.isAllocated()
                || rest.has(claim -> claim.isAt(gateway) && claim.isSynchronized() && !claim.isUnlisted())) {
            transaction.claims().writeAny(unit, rest);
        } else if (!new LeaseSuccession(transaction).stays(unit, rest, gateway)) {
            context.deduplicator().rememberEnd(unit, now);
            transaction
                    .suspects()
                    .end(unit, EndReason.EXPIRED, transaction.suspects().inferRelease(unit));
        }
    }

    private static RoaringBitmap unitsOf(PoolState pool, String gateway) {
        return RoaringBitmap.or(
                pool.bngs().claims().unitsOf(gateway), pool.gatewayIds().unitsOf(gateway));
    }

    /** Visits the units that still have a row. The function returns a copy, because the action changes the indexes. */
    private long visit(
            List<PoolState> pools, long cursor, Function<PoolState, RoaringBitmap> units, Consumer<UnitState> action) {
        for (PoolState pool : filter(pools, pool -> pool.instance() >= cursor >>> Integer.SIZE)) {
            PeekableIntIterator each = units.apply(pool).getIntIterator();
            if (pool.instance() == cursor >>> Integer.SIZE) {
                each.advanceIfNeeded((int) cursor);
            }
            while (each.hasNext()) {
                long unit = Integer.toUnsignedLong(each.next());
                if (visited++ >= UNITS_PER_BATCH) {
                    return (long) pool.instance() << Integer.SIZE | unit;
                }
                UnitState state = transaction.unit(pool, unit);
                context.bngReleases().applyCutoff(state);
                if (state.currentRow() != null) {
                    action.accept(state);
                }
            }
        }
        return 0;
    }
}
