package io.nexus.statemachine.allocator.index;

import io.nexus.statemachine.allocator.session.ClaimLiveness;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** The units of one pool on which each BNG on the API has a {@link Claim}. Derived from the rows; single-threaded. */
public final class ClaimIndex {
    private static final OfBng EMPTY = new OfBng();

    private final Map<String, OfBng> bngs = new HashMap<>();
    private final RoaringBitmap irregular = new RoaringBitmap();

    private final Consumer<String> onNewGateway;

    ClaimIndex(Consumer<String> onNewGateway) {
        this.onNewGateway = onNewGateway;
    }

    private static final class OfBng {
        final RoaringBitmap leases = new RoaringBitmap();

        /** Suspect addresses, and leases on which the claim is that of an earlier session. */
        final RoaringBitmap others = new RoaringBitmap();

        final RoaringBitmap synchronizedUnits = new RoaringBitmap();
        final RoaringBitmap open = new RoaringBitmap();

        /** Counts the claims for which renewals are due, by their lease time in seconds. */
        final NavigableMap<Long, Integer> leaseTimes = new TreeMap<>();

        /** Counts the other claims that have a lease time. */
        final NavigableMap<Long, Integer> otherLeaseTimes = new TreeMap<>();
    }

    /** True if the claim depends on its BNG's calls. The others only wait for {@code silent_bng_max}. */
    public static boolean isIndexed(Claim claim) {
        return (claim.end() == Claim.End.NONE
                        || claim.end() == Claim.End.UNPROVEN_RELEASE
                        || claim.end() == Claim.End.UNLISTED_ONCE)
                && !claim.gateway().isEmpty();
    }

    /** Returns true if one of the rows has a claim. */
    public boolean changed(long unit, @Nullable UnitRow before, @Nullable UnitRow after) {
        if (isIrregular(before) != isIrregular(after)) {
            irregular.flip((int) unit);
        }
        int claims = count((int) unit, before, -1) + count((int) unit, after, 1);
        if (before != null) {
            for (Claim claim : before.claims().all()) {
                bngs.computeIfPresent(
                        claim.gateway(), (key, bng) -> bng.leases.isEmpty() && bng.others.isEmpty() ? null : bng);
            }
        }
        return claims > 0;
    }

    private int count(int unit, @Nullable UnitRow row, int by) {
        List<Claim> claims = row == null ? List.of() : row.claims().all();
        for (Claim claim : claims) {
            if (!isIndexed(claim)) {
                continue;
            }
            OfBng bng = bngs.computeIfAbsent(claim.gateway(), gateway -> {
                onNewGateway.accept(gateway);
                return new OfBng();
            });
            RoaringBitmap units = row instanceof AllocationRow lease
                            && claim.isAt(lease.attachment().gateway())
                    ? bng.leases
                    : bng.others;
            set(units, unit, by);
            long leaseMillis =
                    claim.state() == Claim.State.ACTIVE && claim.end() == Claim.End.NONE ? claim.leaseMillis() : 0;
            if (claim.isSynchronized()) {
                leaseMillis = 2 * SyncCommand.OUTAGE_MILLIS; // the BNG counts as silent after this time
                set(bng.synchronizedUnits, unit, by);
                if (isOpen(claim, row)) {
                    set(bng.open, unit, by);
                }
            }
            if (leaseMillis > 0) {
                count(bng.leaseTimes, leaseMillis, by);
            } else if (claim.leaseMillis() > 0) {
                count(bng.otherLeaseTimes, claim.leaseMillis(), by);
            }
        }
        return claims.size();
    }

    private static void count(Map<Long, Integer> leaseTimes, long millis, int by) {
        leaseTimes.merge((millis + 999) / 1_000, by, (count, more) -> count + more == 0 ? null : count + more);
    }

    private static void set(RoaringBitmap units, int unit, int by) {
        if (by > 0) {
            units.add(unit);
        } else {
            units.remove(unit);
        }
    }

    /** True if the session has to end, has no lease, or has yet to show that it came up after a move. */
    private static boolean isOpen(Claim claim, @Nullable UnitRow row) {
        return !(row instanceof AllocationRow lease)
                || lease.stage().isOffer()
                || lease.attachment().gateway().isEmpty()
                || claim.otherHolder() != null
                || claim.hasToEnd()
                || claim.end() != Claim.End.NONE
                || (claim.isHolders(Claim.State.ACTIVE)
                        && lease.claims().has(other -> other.isHolders(Claim.State.CONTESTED)));
    }

    /** Returns the units about which a BNG that synchronizes has to be asked. The caller must not modify them. */
    public RoaringBitmap openOf(String gateway) {
        return bngs.getOrDefault(gateway, EMPTY).open;
    }

    /** Returns the units on which the BNG's claim has no deadline. The caller must not modify them. */
    public RoaringBitmap synchronizedOf(String gateway) {
        return bngs.getOrDefault(gateway, EMPTY).synchronizedUnits;
    }

    /** Counts the addresses that a BNG which synchronizes keeps from other subscribers, although it owns no lease of them. */
    public long countKept(String gateway) {
        OfBng bng = bngs.getOrDefault(gateway, EMPTY);
        return RoaringBitmap.andCardinality(bng.others, bng.synchronizedUnits);
    }

    public boolean synchronizes(String gateway) {
        return !synchronizedOf(gateway).isEmpty();
    }

    public List<String> synchronizing() {
        return bngs.keySet().stream().filter(this::synchronizes).sorted().toList();
    }

    public RoaringBitmap unitsOf(String gateway) {
        return RoaringBitmap.or(leasesOf(gateway), bngs.getOrDefault(gateway, EMPTY).others);
    }

    /** True for a lease that may outlast the release of its BNG. */
    private static boolean isIrregular(@Nullable UnitRow row) {
        if (!(row instanceof AllocationRow lease)) {
            return false;
        }
        return lease.claims().isNone()
                ? mayBeProvisioned(lease) && lease.usage().binding() == null
                : lease.claims().isProvisioned()
                        || lease.claims().all().size() > 1
                        || lease.usage().binding() != null;
    }

    /** True if a permanent allocation was imported, or has come to its BNG after its creation. */
    public static boolean mayBeProvisioned(AllocationRow lease) {
        return lease.type() == AllocType.PERMANENT
                && (lease.attachedAtMillis() > lease.allocatedAtMillis()
                        || lease.usage().importState() != LeaseUsage.ImportState.UNTRACKED);
    }

    /** Returns the gateway ids in no particular order. */
    Set<String> gateways() {
        return bngs.keySet();
    }

    public boolean contains(String gateway) {
        return bngs.containsKey(gateway);
    }

    /** Returns the leases that the BNG owns. The caller must not modify them. */
    RoaringBitmap leasesOf(String gateway) {
        return bngs.getOrDefault(gateway, EMPTY).leases;
    }

    /** Returns the units for which the release of a BNG means something other than the end of a lease, given the BNG's leases. */
    public RoaringBitmap irregularOf(String gateway, RoaringBitmap leases) {
        return RoaringBitmap.or(RoaringBitmap.and(irregular, leases), bngs.getOrDefault(gateway, EMPTY).others);
    }

    /** Returns half the BNG's longest lease time; 0 if it has nothing to renew. */
    public long renewalMillis(String gateway) {
        NavigableMap<Long, Integer> leaseTimes = bngs.getOrDefault(gateway, EMPTY).leaseTimes;
        return leaseTimes.isEmpty() ? 0 : leaseTimes.lastKey() * 500;
    }

    /** Returns half the shortest lease time of the BNG's claims. A longer pause in its calls may hide a renewal. */
    public long shortestRenewalMillis(String gateway) {
        OfBng bng = bngs.getOrDefault(gateway, EMPTY);
        long seconds = Math.min(shortest(bng.leaseTimes), shortest(bng.otherLeaseTimes));
        return seconds == Long.MAX_VALUE ? ClaimLiveness.DEFAULT_LEASE_MILLIS / 2 : seconds * 500;
    }

    private static long shortest(NavigableMap<Long, Integer> leaseTimes) {
        return leaseTimes.isEmpty() ? Long.MAX_VALUE : leaseTimes.firstKey();
    }
}
