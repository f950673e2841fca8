package io.nexus.api.service.history;

import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.history.UnitView.State;
import io.nexus.crdt.Position;
import io.nexus.statemachine.allocator.Remains;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SegmentPool;
import io.nexus.statemachine.rows.SubscriberHash;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the state of addresses and the reservations of pools from this node's store, mainly for {@code explain}. A unit
 * is one allocatable address or prefix of a pool. Thread-safe; blocks on disk.
 */
public final class UnitReader {
    private final NodeStore store;
    private final PoolDirectory directory;

    public UnitReader(NodeStore store, PoolDirectory directory) {
        this.store = store;
        this.directory = directory;
    }

    /** An address or prefix that only the claimant may receive. */
    public record Reservation(Prefix prefix, Claimant claimant) {}

    /** Returns the reservations of a pool in address order. */
    public List<Reservation> reservations(PoolEntry pool) {
        List<Reservation> found = new ArrayList<>();
        SegmentStore rows = store.segment(pool.segment());
        SegmentPool there = new SegmentPool(rows, pool);
        rows.scan(
                RowKeys.reservationsOf(pool.instance()),
                (key, value) -> found.add(new Reservation(
                        AddressPlan.prefix(there.entry().spec(), RowKeys.unit(key)),
                        ReservationRow.decode(value).claimant())));
        return found;
    }

    /** Returns the unit that contains the address, or an empty list if no pool of the address space contains it. */
    public List<UnitView> byAddress(String space, Prefix address) {
        PoolEntry pool = directory.containing(space, address);
        OptionalLong unit = pool == null ? OptionalLong.empty() : AddressPlan.unitContaining(pool.spec(), address);
        if (pool == null || unit.isEmpty()) {
            return List.of();
        }
        return List.of(view(pool, unit.getAsLong(), row(pool, unit.getAsLong())));
    }

    /**
     * Returns the units that a subscriber holds, may reclaim or has reserved. It uses the spelling of the id that a
     * lookup would find, or else the closest spelling that has any unit.
     */
    public List<UnitView> bySubscriber(String subscriber) {
        Map<String, List<UnitView>> bySpelling = new LinkedHashMap<>();
        Ids.spellings(subscriber).forEach(spelling -> bySpelling.put(spelling, indexed(spelling)));
        for (int segment : directory.all().stream().map(PoolEntry::segment).collect(Collectors.toSet())) {
            store.segment(segment).scan(RowKeys.allOf(RowKeys.RESERVATION), (key, value) -> {
                PoolEntry pool = directory.byInstance(RowKeys.instance(key));
                PoolDirectory.PoolUse use = pool == null ? null : directory.use(pool.instance());
                boolean isOpen = use != null && !use.sealed();
                Claimant claimant = ReservationRow.decode(value).claimant();
                List<UnitView> found =
                        claimant.kind() == Claimant.Kind.SUBSCRIBER ? bySpelling.get(claimant.name()) : null;
                if (pool != null && isOpen && found != null) {
                    reserved(pool, RowKeys.unit(key), found);
                }
            });
        }
        return bySpelling.entrySet().stream()
                .filter(entry -> holdsAny(entry.getKey(), entry.getValue()))
                .map(Map.Entry::getValue)
                .findFirst()
                .or(() -> bySpelling.values().stream()
                        .filter(views -> !views.isEmpty())
                        .findFirst())
                .orElse(List.of());
    }

    /**
     * Chooses the spelling for an allocation in these pools: one that holds an address in them, else one that holds an
     * address elsewhere, else one that may reclaim an address in them. A reservation for the given spelling overrides
     * the last two.
     */
    public String spellingInUse(String subscriber, List<String> poolIds) {
        String elsewhere = null;
        String returning = null;
        for (String spelling : Ids.spellings(subscriber)) {
            List<UnitView> views = indexed(spelling);
            if (views.isEmpty()) {
                continue;
            }
            List<UnitView> here = views.stream()
                    .filter(view -> poolIds.contains(view.poolId()))
                    .toList();
            if (holdsAny(spelling, here)) {
                return spelling;
            }
            if (elsewhere == null && holdsAny(spelling, views)) {
                elsewhere = spelling;
            }
            if (returning == null && !here.isEmpty()) {
                returning = spelling;
            }
        }
        String used = elsewhere == null ? returning : elsewhere;
        return used == null || used.equals(subscriber) || hasReservation(subscriber, poolIds) ? subscriber : used;
    }

    private boolean hasReservation(String subscriber, List<String> poolIds) {
        Claimant claimant = Claimant.subscriber(subscriber);
        return poolIds.stream()
                .map(directory::byId)
                .filter(Objects::nonNull)
                .flatMap(pool -> reservations(pool).stream())
                .anyMatch(reservation -> reservation.claimant().equals(claimant));
    }

    private static boolean holdsAny(String subscriber, List<UnitView> views) {
        for (UnitView view : views) {
            Identity owner = view.owner();
            boolean isHeld = view.state() == State.ACTIVE || view.state() == State.OFFERED;
            if (isHeld && owner != null && owner.subscriber().equals(subscriber)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the units that exactly this subscriber id holds or may reclaim. */
    private List<UnitView> indexed(String subscriber) {
        List<UnitView> found = new ArrayList<>();
        store.holdings(SubscriberHash.of(subscriber), (segment, key, value) -> {
            UnitRow row = UnitRow.decode(value);
            PoolEntry pool = directory.byInstance(RowKeys.instance(key));
            if (pool != null
                    && row.owner().subscriber().equals(subscriber)) { // another subscriber may have the same hash
                UnitView view = view(pool, RowKeys.unit(key), row);
                if (view.owner() != null) { // null if a bulk release of its BNG has freed the unit
                    found.add(view);
                }
            }
        });
        return found;
    }

    private void reserved(PoolEntry pool, long unit, List<UnitView> to) {
        Prefix prefix = AddressPlan.prefix(pool.spec(), unit);
        boolean isThere = to.stream()
                .anyMatch(view -> view.prefix().equals(prefix)
                        && view.poolId().equals(pool.spec().id()));
        if (!isThere) {
            to.add(view(pool, unit, row(pool, unit)));
        }
    }

    private @Nullable UnitRow row(PoolEntry pool, long unit) {
        byte[] row = store.segment(pool.segment()).get(RowKeys.allocation(pool.instance(), unit));
        return row == null ? null : UnitRow.decode(row);
    }

    private UnitView view(PoolEntry pool, long unit, @Nullable UnitRow row) {
        byte[] reserved = store.segment(pool.segment()).get(RowKeys.reservation(pool.instance(), unit));
        Claimant claimant =
                reserved == null ? null : ReservationRow.decode(reserved).claimant();
        UnitRow now = row == null ? null : seen(pool, row, claimant != null);
        Facts facts = now instanceof AllocationRow allocation
                ? held(allocation)
                : now instanceof FormerRow left ? left(left, clockMillis(pool)) : unused(pool, unit, claimant);
        return new UnitView(
                pool.spec().id(),
                pool.spec().space(),
                AddressPlan.prefix(pool.spec(), unit),
                facts.state,
                facts.owner,
                claimant,
                facts.sinceMillis,
                facts.untilMillis,
                facts.why);
    }

    /**
     * Returns the row as it will be once a pending bulk release of its BNG has rewritten it; null if that deletes it.
     */
    private @Nullable UnitRow seen(PoolEntry pool, UnitRow row, boolean isReserved) {
        if (!(row instanceof AllocationRow held) || held.attachment().gateway().isEmpty()) {
            return row;
        }
        CutoffsRow.Cutoff end =
                CutoffsRow.in(store.segment(pool.segment()), pool.instance()).of(held);
        return end == null ? row : Remains.released(pool.spec().terms(), held, isReserved, end);
    }

    private long clockMillis(PoolEntry pool) {
        SegmentStore rows = store.segment(pool.segment());
        Position position = rows.position();
        return position == null ? 0 : position.clockMillis();
    }

    private record Facts(State state, @Nullable Identity owner, long sinceMillis, long untilMillis, String why) {}

    private static Facts held(AllocationRow row) {
        State state = row.stage().isOffer() ? State.OFFERED : State.ACTIVE;
        String why = row.stage().isOffer()
                ? "offered to " + row.owner().subscriber() + "; the offer expires unless it is confirmed by "
                        + time(row.expiresAtMillis())
                : row.expiresAtMillis() == 0
                        ? "permanently allocated to " + row.owner().subscriber()
                        : "allocated to " + row.owner().subscriber() + " until " + time(row.expiresAtMillis())
                                + " unless it is renewed";
        return new Facts(
                state, row.owner(), row.allocatedAtMillis(), row.expiresAtMillis(), why + LeaseUsageText.of(row));
    }

    private static Facts left(FormerRow left, long nowMillis) {
        String who = left.owner().subscriber();
        String free = time(left.freeAtMillis());
        if (left.kind() == FormerRow.Kind.DECLINED) {
            return facts(
                    State.DECLINED,
                    left,
                    "quarantined until " + free + ": " + who
                            + " found it in use, another line reported it, or it was reserved soon after its last use");
        }
        if (left.freeAtMillis() <= nowMillis) {
            return facts(
                    State.FREE,
                    left,
                    "free; its last holder, " + who + ", gets it again unless it is reallocated first");
        }
        if (left.heldUntilMillis() > nowMillis) {
            boolean isKept = left.kind() == FormerRow.Kind.KEPT;
            return facts(
                    State.HELD,
                    left,
                    "on hold for its last holder, " + who + ", until " + time(left.heldUntilMillis()) + "; "
                            + (isKept
                                    ? "no other subscriber gets it before " + free
                                    : "another subscriber gets it only if the pool is otherwise full"));
        }
        boolean mayReturn = left.kind().isForItsOwner();
        return facts(
                State.QUARANTINED,
                left,
                "quarantined until " + free + " after its use by " + who + (mayReturn ? ", who may reclaim it" : ""));
    }

    private static Facts facts(State state, FormerRow left, String why) {
        return new Facts(state, left.owner(), left.endedAtMillis(), left.freeAtMillis(), why);
    }

    private static Facts unused(PoolEntry pool, long unit, @Nullable Claimant claimant) {
        AddressPlan plan = AddressPlan.of(pool.spec());
        if (!plan.stays(unit)) {
            return new Facts(State.EXCLUDED, null, 0, 0, "in the range that is being removed from the pool");
        }
        if (plan.isWithheld(unit)) {
            return new Facts(
                    State.EXCLUDED,
                    null,
                    0,
                    0,
                    "not allocatable: network, broadcast, default gateway or excluded address");
        }
        return claimant != null
                ? new Facts(State.RESERVED, null, 0, 0, "reserved for " + claimant)
                : new Facts(State.FREE, null, 0, 0, "not allocated, on hold or reserved");
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(Math.min(millis, 253_402_300_799_000L)).toString();
    }
}
