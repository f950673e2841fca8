package io.nexus.statemachine.allocator.sync;

import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.session.TableRule;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.rows.TablePageRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.roaringbitmap.RoaringBitmap;

/** Applies the sessions of one table page, each by its {@link TableRule}, and counts the differences. Lives for one command. */
final class ListedSessions {
    private final SyncHandler.Context context;
    private final BatchTransaction transaction;
    private final String gateway;
    private final List<SyncCommand.Ending> conflicts = new ArrayList<>();
    private long nextLeaseId;
    private long added;

    ListedSessions(SyncHandler.Context context, String gateway, long commandId) {
        this.context = context;
        this.transaction = context.transaction();
        this.gateway = gateway;
        this.nextLeaseId = UnitBitmap.mix(commandId + transaction.seq());
    }

    List<SyncCommand.Ending> conflicts() {
        return conflicts;
    }

    SyncRow.Differences differences() {
        return new SyncRow.Differences(added, 0, conflicts.size());
    }

    /** Applies the sessions in these pools, and returns what the page has listed. */
    TablePageRow apply(SyncCommand.Page page, List<PoolState> pools) {
        TablePageRow listed = new TablePageRow(page.digest(), new RoaringBitmap(), new TreeMap<>());
        Map<Integer, PoolState> byInstance = new HashMap<>();
        page.pending().forEach(listed.pending()::add);
        for (PoolState pool : pools) {
            byInstance.put(pool.instance(), pool);
            listed.units().put(pool.instance(), new RoaringBitmap());
        }
        for (Reclaim session : page.sessions()) {
            Command.Allocate use = session.inUse();
            PoolState pool = byInstance.get(use.instance());
            long unit = pool == null
                    ? UnitBitmap.NONE
                    : pool.plan().unit(Objects.requireNonNull(use.requested())).orElse(UnitBitmap.NONE);
            if (pool != null && unit != UnitBitmap.NONE) {
                Identity sharer = null;
                if (use.attachment().gateway().equals(gateway)
                        && Rejections.validateHolder(use.holder(), use.mac(), use.attachment()) == null) {
                    UnitState target = transaction.unit(pool, unit);
                    context.bngReleases().applyCutoff(target);
                    ListedSession each = new ListedSession(transaction, session, target, page.token());
                    apply(each, !page.asked().isEmpty());
                    sharer = sharesUnit(transaction.unit(pool, unit), each.holder) ? each.holder : null;
                }
                if (sharer == null) {
                    Objects.requireNonNull(listed.units().get(use.instance())).add((int) unit);
                } else {
                    listed.pending().add(sessionKey(sharer, unit));
                }
            }
        }
        return listed;
    }

    private void apply(ListedSession session, boolean isAnswer) {
        UnitState target = session.target;
        UnitRow before = target.currentRow();
        TableRule rule = new ListedSessionWriter(context, session, () -> nextLeaseId++).apply(isAnswer);
        Prefix address = Objects.requireNonNull(session.listed.inUse().requested());
        if (rule == TableRule.TAKES_LEASE || rule == TableRule.NEW_LEASE) {
            added++;
        } else if (rule == TableRule.CONFLICT) {
            conflicts.add(new SyncCommand.Ending(
                    target.pool().instance(),
                    target.pool().plan().prefix(target.unit()),
                    session.holder,
                    SyncCommand.Why.CONFLICT));
        }
        // Most sessions of a table change nothing, and must not hide the decision that has made the row what it is.
        if (Objects.equals(
                before, transaction.unit(target.pool(), target.unit()).currentRow())) {
            transaction.listener().decided(rule, session.holder.subscriber(), "", address);
        } else {
            transaction.claims().announce(rule, target, session.holder.subscriber(), gateway);
        }
    }

    /**
     * True if the BNG claims the unit for this holder and for another. For example, a restore brings ann's claim back, and
     * bob has her address by now. The page then spares only bob's claim, and not the whole unit.
     */
    private boolean sharesUnit(UnitState unit, Identity holder) {
        UnitRow row = unit.currentRow();
        if (row == null || row.claims().all().size() < 2) {
            return false;
        }
        Predicate<Claim> isKept =
                claim -> claim.isSynchronized() && claim.gateway().equals(gateway);
        Predicate<Claim> isOwn = claim ->
                Objects.requireNonNullElse(claim.otherHolder(), row.holder()).equals(holder);
        return row.claims().has(isKept.and(isOwn)) && row.claims().has(isKept.and(isOwn.negate()));
    }

    /** Page rows store this hash beside those of the pending subscribers. A collision only spares a claim. */
    static int sessionKey(Identity holder, long unit) {
        return Long.hashCode(UnitBitmap.mix(UnitBitmap.mix(unit)
                + Objects.hash(holder.subscriber(), Arrays.hashCode(holder.duid()), holder.iaid())));
    }
}
