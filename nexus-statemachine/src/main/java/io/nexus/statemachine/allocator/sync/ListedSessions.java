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
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.UnplacedSessions;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.rows.TableContent;
import io.nexus.statemachine.rows.TablePageRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.roaringbitmap.RoaringBitmap;

/** Applies the sessions of one table page, each by its {@link TableRule}, and counts the differences. Lives for one command. */
final class ListedSessions {
    private final SyncHandler.Context context;
    private final BatchTransaction transaction;
    private final String gateway;
    private final List<SyncCommand.Ending> conflicts = new ArrayList<>();
    private final long tenant;

    /** The addresses that their pools cannot give out, by the positions of their sessions in the page. */
    private final Map<Integer, UnplacedSessions.Range> excluded = new TreeMap<>();

    /** The listed sessions that have to end. */
    private final Set<Session> toEnd = new HashSet<>();

    private final List<Integer> skipped = new ArrayList<>();
    private long nextLeaseId;
    private int agreed;
    private int added;

    private record Session(int instance, Prefix address, Identity holder) {}

    ListedSessions(SyncHandler.Context context, SyncRow.Key bng, long commandId) {
        this.context = context;
        this.transaction = context.transaction();
        this.gateway = bng.gateway();
        this.tenant = bng.tenant();
        this.nextLeaseId = UnitBitmap.mix(commandId + transaction.seq());
    }

    List<SyncCommand.Ending> conflicts() {
        return conflicts;
    }

    /** True if the page has listed the very session that this order concerns, and not a later one of its subscriber. */
    boolean confirms(SyncCommand.Ending ending) {
        return toEnd.contains(new Session(ending.instance(), ending.address(), ending.holder()));
    }

    SyncRow.Differences differences() {
        return new SyncRow.Differences(added, 0, conflicts.size());
    }

    SyncCommand.Details details(boolean waitsForTurn) {
        return new SyncCommand.Details(waitsForTurn, agreed, added, List.copyOf(excluded.keySet()), skipped);
    }

    /** Returns the content of a table with that of this page. */
    TableContent addTo(TableContent content, SyncCommand.Page page) {
        return content.plus(
                agreed,
                excluded.size(),
                page.outside().sessions().plus(new UnplacedSessions(0, 0, List.copyOf(excluded.values()))));
    }

    /** Notes the retry of a page whose table is complete. The segment has applied its sessions, so they count as agreed. */
    void repeat(SyncCommand.Page page) {
        agreed += page.sessions().size();
    }

    /** Applies the sessions in these pools, and returns what the page has listed. */
    TablePageRow apply(SyncCommand.Page page, List<PoolState> pools) {
        TablePageRow listed = new TablePageRow(page.digest(), new RoaringBitmap(), new TreeMap<>());
        Map<Integer, PoolState> byInstance = new HashMap<>();
        Map<Integer, PoolState> used = new TreeMap<>();
        page.pending().forEach(listed.pending()::add);
        for (PoolState pool : pools) {
            byInstance.put(pool.instance(), pool);
            listed.units().put(pool.instance(), new RoaringBitmap());
        }
        for (int position = 0; position < page.sessions().size(); position++) {
            Reclaim session = page.sessions().get(position);
            Command.Allocate use = session.inUse();
            PoolState pool = byInstance.get(use.instance());
            long unit = pool == null
                    ? UnitBitmap.NONE
                    : pool.plan().unit(Objects.requireNonNull(use.requested())).orElse(UnitBitmap.NONE);
            if (pool == null) {
                skipped.add(position);
            } else if (unit == UnitBitmap.NONE) { // the node has a later definition of the pool
                exclude(position, pool, use);
            } else {
                used.put(pool.instance(), pool);
                Identity sharer = null;
                if (use.attachment().gateway().equals(gateway)
                        && Rejections.validateHolder(use.holder(), use.mac(), use.attachment()) == null) {
                    UnitState target = transaction.unit(pool, unit);
                    context.bngReleases().applyCutoff(target);
                    ListedSession each = new ListedSession(transaction, session, target, page.token());
                    apply(position, each, !page.asked().isEmpty());
                    sharer = sharesUnit(transaction.unit(pool, unit), each.holder) ? each.holder : null;
                }
                if (sharer == null) {
                    Objects.requireNonNull(listed.units().get(use.instance())).add((int) unit);
                } else {
                    listed.pending().add(sessionKey(sharer, unit));
                }
            }
        }
        used.values().forEach(pool -> transaction.guard().usedBy(pool, Bng.ofApi(gateway), tenant, false));
        return listed;
    }

    private void exclude(int position, PoolState pool, Command.Allocate use) {
        excluded.put(
                position,
                new UnplacedSessions.Range(pool.entry().spec().space(), Objects.requireNonNull(use.requested())));
    }

    private void apply(int position, ListedSession session, boolean isAnswer) {
        UnitState target = session.target;
        UnitRow before = target.currentRow();
        TableRule rule = new ListedSessionWriter(context, session, () -> nextLeaseId++).apply(isAnswer);
        Prefix address = Objects.requireNonNull(session.listed.inUse().requested());
        boolean isUnchanged = Objects.equals(
                before, transaction.unit(target.pool(), target.unit()).currentRow());
        if (rule == TableRule.HAS_TO_END) {
            toEnd.add(
                    new Session(target.pool().instance(), target.pool().plan().prefix(target.unit()), session.holder));
        }
        if (rule == TableRule.TAKES_LEASE || rule == TableRule.RESERVED_ADDRESS || rule == TableRule.NEW_LEASE) {
            added++;
        } else if (rule == TableRule.EXCLUDED_ADDRESS) {
            exclude(position, target.pool(), session.listed.inUse());
        } else if (rule == TableRule.OTHER_LINE_AFTER_LOSS || rule == TableRule.CONFLICT) {
            conflicts.add(new SyncCommand.Ending(
                    target.pool().instance(),
                    target.pool().plan().prefix(target.unit()),
                    session.holder,
                    SyncCommand.Why.CONFLICT));
        } else if (session.own == null && !isUnchanged && transaction.rules().checksTables()) {
            added++; // a claim without a lease
        } else {
            agreed++;
        }
        // Most sessions of a table change nothing, and must not hide the decision that has made the row what it is.
        if (isUnchanged) {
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
