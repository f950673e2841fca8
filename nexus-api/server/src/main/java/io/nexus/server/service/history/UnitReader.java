package io.nexus.server.service.history;

import io.nexus.api.v1.AddressStatus;
import io.nexus.api.v1.TableWait;
import io.nexus.cluster.common.Remedy;
import io.nexus.crdt.Position;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.bng.AddressStatusText;
import io.nexus.server.service.bng.OptInStatus;
import io.nexus.server.service.bng.TableWaitStatus;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.SegmentPools;
import io.nexus.server.service.directory.UnitClassifier;
import io.nexus.server.service.directory.UnitStatus;
import io.nexus.server.service.history.UnitView.State;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.StaticOrigin;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.ReuseWaitRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SegmentPool;
import io.nexus.statemachine.rows.SubscriberHash;
import io.nexus.statemachine.rows.Suspicion;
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
    private final Scope scope;

    public UnitReader(NodeStore store, PoolDirectory directory) {
        this(store, directory, Scope.ALL);
    }

    /** Creates a reader that reveals only what is in the scope. */
    public UnitReader(NodeStore store, PoolDirectory directory, Scope scope) {
        this.store = store;
        this.directory = scope.restrict(directory);
        this.scope = scope;
    }

    /** An address or prefix that only the claimant may receive. */
    public record Reservation(
            Prefix prefix, Claimant claimant, @Nullable StaticOrigin origin, boolean managedByFile) {
        Reservation(Prefix prefix, ReservationRow row) {
            this(prefix, row.claimant(), row.origin(), row.managedByFile());
        }
    }

    /** Returns the selected reservations of a pool in address order. */
    public List<Reservation> reservations(PoolEntry pool, ReservationScan scan) {
        SegmentStore rows = store.segment(pool.segment());
        return scan.read(
                rows, pool.instance(), new SegmentPool(rows, pool).entry().spec());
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
        Ids.spellings(subscriber).forEach(spelling -> bySpelling.put(spelling, unitsOf(spelling)));
        List<Claimant> claimants = Claimant.of(Identity.of(subscriber), new byte[0]);
        for (int segment : SegmentPools.of(directory.all()).segments()) {
            store.segment(segment).scan(RowKeys.allOf(RowKeys.RESERVATION), (key, value) -> {
                PoolEntry pool = directory.byInstance(RowKeys.instance(key));
                Claimant claimant = ReservationRow.decode(value).claimant();
                if (pool != null && claimants.contains(claimant.normalized()) && isOpen(pool)) {
                    bySpelling.values().forEach(found -> addReservedUnit(pool, RowKeys.unit(key), found));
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
        String reclaiming = null;
        for (String spelling : Ids.spellings(subscriber)) {
            List<UnitView> views = unitsOf(spelling);
            if (views.isEmpty()) {
                continue;
            }
            List<UnitView> inPools = views.stream()
                    .filter(view -> poolIds.contains(view.poolId()))
                    .toList();
            if (holdsAny(spelling, inPools)) {
                return spelling;
            }
            if (elsewhere == null && holdsAny(spelling, views)) {
                elsewhere = spelling;
            }
            if (reclaiming == null && !inPools.isEmpty()) {
                reclaiming = spelling;
            }
        }
        String used = elsewhere == null ? reclaiming : elsewhere;
        return used == null || used.equals(subscriber) || hasReservation(subscriber, poolIds) ? subscriber : used;
    }

    private boolean hasReservation(String subscriber, List<String> poolIds) {
        Claimant claimant = Claimant.subscriber(subscriber);
        return poolIds.stream()
                .map(directory::byId)
                .filter(Objects::nonNull)
                .flatMap(pool -> reservations(pool, ReservationScan.ALL).stream())
                .anyMatch(reservation -> reservation.claimant().equals(claimant));
    }

    private static boolean holdsAny(String subscriber, List<UnitView> views) {
        for (UnitView view : views) {
            Identity holder = view.holder();
            boolean isHeld = view.state() == State.ACTIVE || view.state() == State.OFFERED;
            if (isHeld && holder != null && holder.subscriber().equals(subscriber)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the units that exactly this subscriber id holds or may reclaim. */
    private List<UnitView> unitsOf(String subscriber) {
        List<UnitView> found = new ArrayList<>();
        store.holdings(SubscriberHash.of(subscriber), (segment, key, value) -> {
            UnitRow row = UnitRow.decode(value);
            PoolEntry pool = directory.byInstance(RowKeys.instance(key));
            if (pool != null
                    && row.holder().subscriber().equals(subscriber)) { // another subscriber may have the same hash
                UnitView view = view(pool, RowKeys.unit(key), row);
                // A bulk release of its BNG may have freed the unit. A deleted pool's holds are void before they are
                // purged.
                boolean isHold = view.state() == State.HELD || view.state() == State.SUSPECT;
                if (view.holder() != null && (!isHold || isOpen(pool))) {
                    found.add(view);
                }
            }
        });
        return found;
    }

    private boolean isOpen(PoolEntry pool) {
        PoolDirectory.PoolUsage usage = directory.usage(pool.instance());
        return usage != null && !usage.sealed();
    }

    private void addReservedUnit(PoolEntry pool, long unit, List<UnitView> out) {
        Prefix prefix = AddressPlan.prefix(pool.spec(), unit);
        boolean isListed = out.stream()
                .anyMatch(view -> view.prefix().equals(prefix)
                        && view.poolId().equals(pool.spec().id()));
        if (!isListed) {
            out.add(view(pool, unit, row(pool, unit)));
        }
    }

    public AddressStatus status(PoolEntry pool, long unit) {
        return view(pool, unit, row(pool, unit)).status();
    }

    /** Returns the stored row of a unit, or null if it has none. */
    public @Nullable UnitRow row(PoolEntry pool, long unit) {
        byte[] row = store.segment(pool.segment()).get(RowKeys.allocation(pool.instance(), unit));
        return row == null ? null : UnitRow.decode(row);
    }

    private UnitView view(PoolEntry pool, long unit, @Nullable UnitRow row) {
        byte[] reservationRow = store.segment(pool.segment()).get(RowKeys.reservation(pool.instance(), unit));
        ReservationRow reservation = reservationRow == null ? null : ReservationRow.decode(reservationRow);
        Claimant claimant = reservation == null ? null : reservation.claimant();
        UnitRow effective = row == null ? null : effectiveRow(pool, row, claimant != null);
        ClaimText claims = new ClaimText(pool, store.segment(pool.segment()), directory, scope, clockMillis(pool));
        Description description = effective instanceof AllocationRow allocation
                ? describeAllocation(allocation, claims, clockMillis(pool))
                : effective instanceof FormerRow former
                        ? describeFormer(former, claims, clockMillis(pool))
                        : describeUnused(pool, unit, claimant);
        if (!(effective instanceof AllocationRow)) {
            description = withReuseWait(description, pool, unit);
        }
        boolean isOverridden = effective instanceof AllocationRow lease
                && claimant != null
                && !claimant.is(lease.holder(), lease.mac());
        String overridden = isOverridden
                ? "; this session was already using the address, so the reservation for " + claimant
                        + " applies only after the lease has ended"
                : "";
        String block = effective instanceof AllocationRow lease
                ? BlockText.of(
                        store.segment(pool.segment()),
                        pool,
                        unit,
                        lease,
                        claimant != null && !isOverridden,
                        clockMillis(pool))
                : "";
        return new UnitView(
                pool.spec().id(),
                pool.spec().space(),
                AddressPlan.prefix(pool.spec(), unit),
                description.state,
                description.holder,
                claimant,
                description.sinceMillis,
                description.untilMillis,
                description.explanation
                        + block
                        + overridden
                        + describeStatic(reservation)
                        + describeWait(pool, unit, effective),
                description.suspect,
                status(pool, unit, effective, claimant != null));
    }

    private AddressStatus status(PoolEntry pool, long unit, @Nullable UnitRow row, boolean isReserved) {
        boolean isLeased = row instanceof AllocationRow;
        UnitStatus status = new UnitClassifier(pool.spec(), directory.awaitedTables(pool.instance()))
                .classify(
                        unit,
                        isLeased,
                        isReserved,
                        !isLeased
                                && store.segment(pool.segment()).get(RowKeys.reuseWait(pool.instance(), unit)) != null,
                        row instanceof FormerRow former ? UnitStatus.of(former) : null);
        return new AddressStatusText(directory, scope).status(pool, status.at(directory.nowMillis()));
    }

    /**
     * Returns the row as it will be once a pending bulk release of its BNG has rewritten it; null if that deletes it.
     */
    private @Nullable UnitRow effectiveRow(PoolEntry pool, UnitRow row, boolean isReserved) {
        if (!(row instanceof AllocationRow allocation)
                || allocation.attachment().gateway().isEmpty()) {
            return row;
        }
        CutoffsRow.Cutoff end =
                CutoffsRow.in(store.segment(pool.segment()), pool.instance()).of(allocation);
        return end == null ? row : ReleasePolicy.released(pool.spec().terms(), allocation, isReserved, end);
    }

    private long clockMillis(PoolEntry pool) {
        SegmentStore rows = store.segment(pool.segment());
        Position position = rows.position();
        return position == null ? 0 : position.clockMillis();
    }

    private record Description(
            State state,
            @Nullable Identity holder,
            long sinceMillis,
            long untilMillis,
            String explanation,
            UnitView.@Nullable Suspect suspect) {
        Description(State state, @Nullable Identity holder, long sinceMillis, long untilMillis, String explanation) {
            this(state, holder, sinceMillis, untilMillis, explanation, null);
        }
    }

    private Description describeAllocation(AllocationRow row, ClaimText claims, long nowMillis) {
        State state = row.stage().isOffer() ? State.OFFERED : State.ACTIVE;
        String explanation = row.stage().isOffer()
                ? "offered to " + row.holder().subscriber() + "; the offer expires unless it is confirmed by "
                        + formatTime(row.expiresAtMillis())
                : row.isSynchronized()
                        ? "allocated to " + row.holder().subscriber()
                                + " without a deadline, because its BNG synchronizes"
                        : row.expiresAtMillis() == 0
                                ? "permanently allocated to " + row.holder().subscriber()
                                : "allocated to " + row.holder().subscriber() + " until "
                                        + formatTime(row.expiresAtMillis())
                                        + (row.endedBy(nowMillis)
                                                ? ", and kept since because its holder may not have been able to renew it"
                                                : " unless it is renewed");
        return new Description(
                state,
                row.holder(),
                row.allocatedAtMillis(),
                row.isSynchronized() ? 0 : row.expiresAtMillis(),
                explanation + LeaseUsageText.of(row, scope, claims));
    }

    private static Description describeFormer(FormerRow former, ClaimText claims, long nowMillis) {
        String lastHolder = former.holder().subscriber();
        String freeAt = formatTime(former.freeAtMillis());
        if (former.suspicion() != null) {
            return describeSuspect(former, former.suspicion(), claims, nowMillis);
        }
        if (former.isDecline()) {
            return describe(
                    State.DECLINED,
                    former,
                    "quarantined until " + freeAt + ": " + lastHolder + " found it in use and declined it; `"
                            + Remedy.nexus("pool release-declined")
                                    .operand(claims.pool().spec().id())
                                    .text() + "` lifts that");
        }
        if (former.kind().isStrictQuarantine()) {
            return describe(
                    State.DECLINED,
                    former,
                    "quarantined until " + freeAt + ": " + lastHolder
                            + " found it in use, another line sent accounting for it, or it was reserved soon after its last use");
        }
        if (former.freeAtMillis() <= nowMillis) {
            return describe(
                    State.FREE,
                    former,
                    "free; its last holder, " + lastHolder + ", gets it again unless it is reallocated first");
        }
        if (former.heldUntilMillis() > nowMillis) {
            boolean isStrictHold = former.kind() == FormerRow.Kind.KEPT;
            return describe(
                    State.HELD,
                    former,
                    "on hold for its last holder, " + lastHolder + ", until " + formatTime(former.heldUntilMillis())
                            + "; "
                            + (isStrictHold
                                    ? "no other subscriber gets it before " + freeAt
                                    : "another subscriber gets it only if the pool is otherwise full"));
        }
        boolean mayReclaim = former.kind().isForItsOwner();
        boolean isLastResort = former.kind() != FormerRow.Kind.KEPT && former.restedAtMillis() <= nowMillis;
        return describe(
                State.QUARANTINED,
                former,
                "quarantined until " + freeAt + " after its use by " + lastHolder
                        + (mayReclaim ? ", who may reclaim it" : "")
                        + (isLastResort ? "; another subscriber gets it only if the pool is otherwise full" : ""));
    }

    private static Description describeSuspect(
            FormerRow former, Suspicion suspicion, ClaimText claims, long nowMillis) {
        String bng = suspicion.bng().isAnonymous()
                ? suspicion.bng().source()
                : suspicion.bng().describe();
        long reservedUntil = former.reusableAtMillis() > nowMillis ? former.reusableAtMillis() : 0;
        if (suspicion.listedUntilMillis() > nowMillis) {
            String listedAt = suspicion.lease().usage().marks().stream()
                    .map(mark -> mark.bng().describe())
                    .collect(Collectors.joining(" and "));
            return new Description(
                    State.SUSPECT,
                    former.holder(),
                    former.endedAtMillis(),
                    former.freeAtMillis(),
                    "in the session table of " + listedAt
                            + "; withheld until an accounting packet or `nexus bng sync --apply --complete` settles it, at most until "
                            + formatTime(suspicion.listedUntilMillis()),
                    new UnitView.Suspect(suspicion.cause(), listedAt, suspicion.listedUntilMillis()));
        }
        String inference = switch (suspicion.cause()) {
            case MISSING_REPORTS -> "its accounting packets stopped";
            case SILENCE_LIMIT -> "no accounting packet came for silent_bng_max";
            case NO_START -> "no Start followed the login";
            case PARTIAL_STOP -> "a Stop came, but another session of the line may still be up";
            case UNPROVEN_STOP, STOP_AFTER_OUTAGE ->
                "a Stop came that may have ended only another address family, link or service, or that had no Class during an outage";
            case STOP_WITHOUT_CLASS -> "a Stop came without Nexus' Class, so it is no proof";
            case LOST_WRITES -> "nobody confirmed it after a restore or recovery";
            case RELEASED ->
                "an operator or API caller released it before "
                        + (suspicion.isOfClaims() ? "the BNG did" : "a Stop came");
            case RESTART -> "the BNG sent Accounting-On or Accounting-Off";
            case CLAIM_REMAINS -> "the subscriber's newest session ended, and this BNG has not released its own";
            case NOT_RENEWED -> "the BNG neither renewed nor released it";
            case UNPROVEN_RELEASE -> "a release without a token came, which may have been that of an earlier session";
            case GATEWAY_RELEASED -> "all leases of the BNG were released";
            case UNLISTED -> "the BNG's session table lacks it";
            case SILENT_BNG -> "it expired while the BNG was silent";
        };
        String explanation = "possibly still used by " + former.holder().subscriber()
                + (bng.isEmpty() ? "" : " at " + bng)
                + "; the lease ended because " + inference;
        if (reservedUntil == Claim.SYNCHRONIZED) {
            List<Claim> keeping =
                    former.claims().all().stream().filter(Claim::isSynchronized).toList();
            return new Description(
                    State.SUSPECT,
                    former.holder(),
                    former.endedAtMillis(),
                    0,
                    explanation
                            + "; withheld until the BNG shows that the session has ended; "
                            + String.join("; ", claims.clauses(keeping, former.holder())),
                    new UnitView.Suspect(suspicion.cause(), bng, -1));
        }
        explanation += (reservedUntil == 0 ? "" : "; withheld from other user names until " + formatTime(reservedUntil))
                + "; until " + formatTime(former.freeAtMillis())
                + ", another line gets it only if no other address is left";
        return new Description(
                State.SUSPECT,
                former.holder(),
                former.endedAtMillis(),
                former.freeAtMillis(),
                explanation,
                new UnitView.Suspect(suspicion.cause(), bng, reservedUntil));
    }

    private static Description describe(State state, FormerRow former, String explanation) {
        return new Description(state, former.holder(), former.endedAtMillis(), former.freeAtMillis(), explanation);
    }

    private static Description describeUnused(PoolEntry pool, long unit, @Nullable Claimant claimant) {
        AddressPlan plan = AddressPlan.of(pool.spec());
        if (!plan.stays(unit)) {
            return new Description(State.EXCLUDED, null, 0, 0, "in the range that is being removed from the pool");
        }
        if (plan.isWithheld(unit)) {
            return new Description(
                    State.EXCLUDED,
                    null,
                    0,
                    0,
                    "not allocatable: network, broadcast, default gateway or excluded address");
        }
        return claimant != null
                ? new Description(State.RESERVED, null, 0, 0, "reserved for " + claimant)
                : new Description(State.FREE, null, 0, 0, "has no allocation, hold or reservation");
    }

    /** The wait has its own row, so it also applies to an address that has no other, and it overrides the end of a hold. */
    private Description withReuseWait(Description plain, PoolEntry pool, long unit) {
        byte[] row = store.segment(pool.segment()).get(RowKeys.reuseWait(pool.instance(), unit));
        if (row == null || plain.state == State.EXCLUDED) {
            return plain;
        }
        ReuseWaitRow wait = ReuseWaitRow.decode(row);
        String text = ReuseWaitText.of(wait, OptInStatus.of(pool, directory), scope);
        return plain.state == State.FREE
                ? new Description(
                        State.QUARANTINED,
                        plain.holder,
                        wait.sinceMillis(),
                        0,
                        "a session may still use it, so " + text)
                : new Description(
                        plain.state,
                        plain.holder,
                        plain.sinceMillis,
                        plain.untilMillis,
                        plain.explanation + "; in any case, " + text,
                        plain.suspect);
    }

    private String describeWait(PoolEntry pool, long unit, @Nullable UnitRow row) {
        boolean waits = !(row instanceof AllocationRow)
                && directory.awaitedTables(pool.instance()).covers(unit);
        TableWait wait = waits ? TableWaitStatus.of(pool, directory, scope) : null;
        if (wait == null) {
            return "";
        }
        if (directory.awaitedTables(pool.instance()).reports() != null) {
            return "; new in the pool after lost writes, and given out only once the pool's BNGs have sent accounting";
        }
        List<String> bngs = wait.getBngsList();
        return "; new in the pool, and given out only after the next session table of " + TableWaitStatus.describe(bngs)
                + ", which may use it"
                + (bngs.isEmpty()
                        ? ""
                        : "; at the risk of duplicate addresses, `"
                                + TableWaitStatus.waiveCommand(pool.spec().id(), bngs.get(0))
                                + "` ends the wait for that BNG");
    }

    private static String describeStatic(@Nullable ReservationRow row) {
        if (row == null || row.origin() == null) {
            return "";
        }
        return row.origin() == StaticOrigin.REPLY
                ? "; a static address from a RADIUS reply, until a reply changes it, it is released, or it is unused for 90 days"
                : "; a static address from an imported file, until a RADIUS reply changes it or it is released";
    }

    private static String formatTime(long millis) {
        return Instant.ofEpochMilli(Math.min(millis, 253_402_300_799_000L)).toString();
    }
}
