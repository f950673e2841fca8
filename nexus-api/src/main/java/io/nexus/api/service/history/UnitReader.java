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

/** Reads out of this node's store why an address is as it is, and what is reserved. Thread-safe; blocks on disk. */
public final class UnitReader {
    private final NodeStore store;
    private final PoolDirectory directory;

    public UnitReader(NodeStore store, PoolDirectory directory) {
        this.store = store;
        this.directory = directory;
    }

    /** That a unit of a pool is only for one. */
    public record Reservation(Prefix prefix, Claimant claimant) {}

    /** The reservations of a pool, in order of its units. */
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

    /** The unit that the address lies in; empty: no pool of the space has it. */
    public List<UnitView> byAddress(String space, Prefix address) {
        PoolEntry pool = directory.containing(space, address);
        OptionalLong unit = pool == null ? OptionalLong.empty() : AddressPlan.unitContaining(pool.spec(), address);
        if (pool == null || unit.isEmpty()) {
            return List.of();
        }
        return List.of(view(pool, unit.getAsLong(), row(pool, unit.getAsLong())));
    }

    /**
     * What the subscriber has, what it may come back to, and what is reserved for it. The result is that of the spelling
     * that a lookup finds, or else of the most exact spelling that has anything.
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
     * The spelling for an allocation in these pools: one that holds an address here, else one that holds an address
     * elsewhere, else one that may return to an address here. A reservation for the given spelling overrides the last two.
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

    /** The units that exactly this subscriber id holds or may return to. */
    private List<UnitView> indexed(String subscriber) {
        List<UnitView> found = new ArrayList<>();
        store.holdings(SubscriberHash.of(subscriber), (segment, key, value) -> {
            UnitRow row = UnitRow.decode(value);
            PoolEntry pool = directory.byInstance(RowKeys.instance(key));
            if (pool != null && row.owner().subscriber().equals(subscriber)) { // others may have the same hash
                UnitView view = view(pool, RowKeys.unit(key), row);
                if (view.owner() != null) { // else it ended with its gateway's release, and nothing is left of it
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

    /** What has ended with its gateway's release is what it will be when its row says so. */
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
                ? "offered to " + row.owner().subscriber() + ": free again unless it is confirmed by "
                        + time(row.expiresAtMillis())
                : row.expiresAtMillis() == 0
                        ? row.owner().subscriber() + " has it for good"
                        : row.owner().subscriber() + " has it until " + time(row.expiresAtMillis())
                                + " unless it renews";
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
                    "it rests until " + free + ": " + who + " found it in use, another line reported it, or it was"
                            + " reserved soon after its use");
        }
        if (left.freeAtMillis() <= nowMillis) {
            return facts(State.FREE, left, who + " had it last and gets it again as long as nobody else needed it");
        }
        if (left.heldUntilMillis() > nowMillis) {
            boolean isKept = left.kind() == FormerRow.Kind.KEPT;
            return facts(
                    State.HELD,
                    left,
                    who + " had it and has the first right to it until " + time(left.heldUntilMillis()) + "; "
                            + (isKept
                                    ? "nobody else gets it before " + free
                                    : "somebody else gets it only if the pool has nothing else left"));
        }
        boolean mayReturn = left.kind().isForItsOwner();
        return facts(
                State.QUARANTINED,
                left,
                "it rests until " + free + " after its use by " + who + (mayReturn ? ", who may return" : ""));
    }

    private static Facts facts(State state, FormerRow left, String why) {
        return new Facts(state, left.owner(), left.endedAtMillis(), left.freeAtMillis(), why);
    }

    private static Facts unused(PoolEntry pool, long unit, @Nullable Claimant claimant) {
        AddressPlan plan = AddressPlan.of(pool.spec());
        if (!plan.stays(unit)) {
            return new Facts(State.EXCLUDED, null, 0, 0, "in the part that the pool gives up");
        }
        if (plan.isWithheld(unit)) {
            return new Facts(
                    State.EXCLUDED, null, 0, 0, "kept out of the pool: network, broadcast, gateway or excluded");
        }
        return claimant != null
                ? new Facts(State.RESERVED, null, 0, 0, "reserved for " + claimant)
                : new Facts(State.FREE, null, 0, 0, "nobody has it or a right to it");
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(Math.min(millis, 253_402_300_799_000L)).toString();
    }
}
