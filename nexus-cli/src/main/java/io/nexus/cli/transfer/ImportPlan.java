package io.nexus.cli.transfer;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Allocation;
import io.nexus.cli.transfer.ImportRow.State;
import io.nexus.cli.transfer.TargetPool.Refusal;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.radius.session.RadiusLease;
import io.nexus.statemachine.allocator.session.LoginRules;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Predicts the outcome of the rows of one pool by the allocator's rules. The caller passes each allocation of the pool to
 * {@link #compare}, and then calls {@link #decide} and {@link #applySubscriberLimit}. The plan retains only allocations
 * that are in the way of a row. A row that it finds conflicting is never sent to the cluster.
 *
 * <p>In a pool that is learning, a session's row gets an address that is free, on hold or suspect even if the pool drains or the
 * subscriber is at its limit. It replaces an unverified lease of another holder on its address, and one of its own holder on
 * another address, which then becomes suspect. The plan judges a lease by {@code last_renewed}, and the pool's leader has the last
 * word.
 */
final class ImportPlan {
    /**
     * An allocation that is in the way of a row.
     *
     * @param isReplaceable whether it is a lease that no session has used since its import or restore
     */
    record Blocker(String subscriber, String duid, int iaid, Prefix prefix, long generation, boolean isReplaceable) {}

    private final TargetPool pool;
    private final long nowSeconds;
    private final Predicate<Allocation> isUntouched;
    private final List<ImportRow> rows = new ArrayList<>();
    private final RowIndex index;
    private final Map<ImportRow, Blocker> addressHolders = new HashMap<>();
    private final Map<ImportRow, Blocker> formerAddresses = new HashMap<>();
    private final SharedHolders sharedHolders;
    /** The allocations that the cluster already has for rows that allow any IAID. */
    private final Map<ImportRow, Blocker> ownAllocations = new HashMap<>();
    /** Only in a pool with a subscriber limit. */
    private final Map<String, Integer> allocationCounts = new HashMap<>();

    /** The sessions whose holder has a permanent allocation, and the static addresses whose holder has a lease. */
    private final Set<ImportRow> secondAddresses = new HashSet<>();
    /** The holders with an IAID that the users of sessions and static addresses have in the cluster. */
    private final Set<ImportRow.Holder> numberedHolders = new HashSet<>();

    private final Set<ImportRow> ownedStatics = new HashSet<>();

    private long replaceableCount;
    private long outdatedCount;

    /**
     * Indexes the rows, and marks those that have ended.
     *
     * @param isUntouched whether an allocation is as an import left it
     */
    ImportPlan(List<ImportRow> poolRows, TargetPool pool, long nowSeconds, Predicate<Allocation> isUntouched) {
        this.pool = pool;
        this.nowSeconds = nowSeconds;
        this.isUntouched = isUntouched;
        for (ImportRow row : poolRows) {
            if (row.state() == State.ENDED || row.ttl(nowSeconds) == null) {
                row.setState(State.ENDED);
                continue;
            }
            row.setState(State.NEW);
            row.setReclaims(row.reclaims() && pool.mayHaveLostWrites());
            if (row.isSession() && pool.spec().defaultTtlSeconds() == 0 && Objects.equals(row.ttl(nowSeconds), 0L)) {
                row.setTtlSeconds(RadiusLease.DEFAULT_LEASE_SECONDS); // No Stop would end a permanent allocation.
            }
            rows.add(row);
        }
        this.index = new RowIndex(rows);
        this.sharedHolders = new SharedHolders(rows, nowSeconds);
    }

    static Prefix prefixOf(Allocation held) {
        return AddressText.parsePrefix(held.getIp() + "/" + held.getPrefixLength())
                .get();
    }

    static boolean hasAttachment(Allocation held) {
        return !held.getGatewayId().isEmpty() || !held.getCircuitId().isEmpty();
    }

    /** Compares one allocation of the pool with the rows for its address and its holder. */
    void compare(Allocation held) {
        Prefix prefix = prefixOf(held);
        String subscriber = held.getSubscriberId();
        List<ImportRow> subscriberRows = index.ofSubscriber(subscriber);
        if (!subscriberRows.isEmpty() && pool.spec().terms().subscriberLimit() > 0) {
            allocationCounts.merge(subscriber, 1, Integer::sum);
        }
        sharedHolders.markInUse(subscriber, held.getDuid(), held.getIaid());
        ImportRow sameAddress = index.atAddress(prefix);
        ImportRow match = sameAddress != null && isSameHolder(sameAddress, held) ? sameAddress : null;
        if (match != null) {
            compareOwn(match, held);
        } else if (sameAddress != null) {
            addressHolders.put(sameAddress, blocker(held, prefix, isReplaceable(held, sameAddress)));
        }
        boolean isPermanent = ProtoMapper.isPermanent(held);
        for (ImportRow row : subscriberRows) {
            if (row.allowsAnyIaid()
                    || !row.duid().equals(held.getDuid())
                    || row.prefix().equals(prefix)) {
                continue;
            }
            boolean isHolder = row.iaid() == held.getIaid();
            boolean coexists = row.isStatic() ? !isPermanent : row.isSession() && isPermanent && !row.reclaims();
            if (isHolder && coexists) {
                secondAddresses.add(row);
            } else if (isHolder || (row.isStatic() && isPermanent)) {
                formerAddresses.put(row, blocker(held, prefix, match == null && isReplaceable(held, row)));
            } else if (row.isStatic() || row.isSession()) {
                numberedHolders.add(new ImportRow.Holder(row.poolId(), subscriber, held.getDuid(), held.getIaid()));
            }
        }
    }

    private boolean isSameHolder(ImportRow row, Allocation held) {
        if ((row.isStatic() || row.isSession())
                && row.duid().equals(held.getDuid())
                && row.isVariantOf(held.getSubscriberId())) {
            return true;
        }
        boolean isSameSubscriber = row.subscriberId().equals(held.getSubscriberId())
                || Ids.spellings(row.subscriberId()).contains(held.getSubscriberId());
        if (!isSameSubscriber || !row.duid().equals(held.getDuid())) {
            return false;
        }
        // The last remaining line of a user name may be one that an earlier import or a login has numbered.
        boolean isOnlyLine = row.duid().isEmpty()
                && row.iaid() == 0
                && index.ofSubscriber(row.subscriberId()).size() == 1;
        return row.iaid() == held.getIaid() || row.allowsAnyIaid() || isOnlyLine;
    }

    /** A login leaves no trace in a permanent allocation, so nothing shows that one is unused. */
    private boolean isReplaceable(Allocation held, ImportRow row) {
        return row.reclaims() ? pool.isUnverified(held) : held.getExpiresAt() != 0 && isUntouched.test(held);
    }

    private static Blocker blocker(Allocation held, Prefix prefix, boolean isReplaceable) {
        return new Blocker(
                held.getSubscriberId(), held.getDuid(), held.getIaid(), prefix, held.getGeneration(), isReplaceable);
    }

    private void compareOwn(ImportRow row, Allocation held) {
        row.setHolder(held.getSubscriberId(), held.getIaid());
        if (row.allowsAnyIaid()) {
            ownAllocations.put(row, blocker(held, row.prefix(), isReplaceable(held, row)));
        }
        if (ProtoMapper.isPermanent(held)) {
            row.matchPermanent(!held.getGatewayId().isEmpty());
        }
        if (!changes(row, held)) {
            row.setState(State.UNCHANGED);
        } else if (!refuse(row, leaseRefusal(row))) {
            row.setState(State.EXTENDED);
        }
    }

    /** A relative lease time extends nothing, because importing the same file twice must change nothing. */
    private boolean changes(ImportRow row, Allocation held) {
        boolean endsLater = held.getExpiresAt() != 0 && row.expiresAt() > held.getExpiresAt();
        boolean isStronger = row.type() != AllocType.ALLOC_TYPE_SESSION
                && row.type().getNumber() > held.getAllocType().getNumber();
        if (endsLater || isStronger || held.getState().equals("OFFERED")) {
            return true;
        }
        // A file must not move a live session to another BNG, whose restart would then release the address.
        Attachment current = new Attachment(held.getGatewayId(), held.getCircuitId());
        return !current.after(new Attachment(row.gatewayId(), row.circuitId())).equals(current)
                && (!hasAttachment(held) || isUntouched.test(held));
    }

    private @Nullable Refusal leaseRefusal(ImportRow row) {
        Long ttl = row.ttl(nowSeconds);
        return pool.leaseRefusal(row, ttl == null ? 0 : ttl);
    }

    private static boolean refuse(ImportRow row, @Nullable Refusal refusal) {
        if (refusal != null) {
            row.markConflict(refusal.reason().name(), refusal.detail());
        }
        return refusal != null;
    }

    /**
     * Finds the rows whose user has the address as a static reservation, under any variant of the name.
     */
    void compare(ReservationPlan reserved) {
        for (ImportRow row : rows) {
            ReservedRow own = row.isStatic() || row.isSession() ? reserved.at(row.unit()) : null;
            if (own != null && own.isStaticOf(row.subscriberId())) {
                ownedStatics.add(row);
            }
        }
    }

    /**
     * Decides the rows that the cluster does not have yet.
     *
     * @param reservations the claimant of an address once the file's reservations are added, or null
     * @param replaces whether replaceable allocations give way
     */
    void decide(Function<Prefix, @Nullable Claimant> reservations, boolean replaces) {
        Predicate<ImportRow> isBlocked = row -> {
            Blocker holder = addressHolders.get(row);
            return (holder != null && !((replaces || row.reclaims()) && holder.isReplaceable))
                    || (row.state() == State.NEW && refusal(row, reservations) != null);
        };
        for (SharedHolders.Outdated client : sharedHolders.chooseIaids(isBlocked)) {
            if (!replaces
                    || client.primary().reclaims()
                    || client.older().reclaims()
                    || !swapIaids(client.primary(), client.older(), reservations)) {
                outdatedCount++;
            }
        }
        secondAddresses.stream().filter(row -> row.state() == State.NEW).forEach(this::chooseFreeIaid);
        for (ImportRow row : rows) {
            if (row.state() == State.NEW && !refuse(row, refusal(row, reservations))) {
                decideBlocked(row, replaces);
            }
        }
    }

    /** A login finds a static address only under a small IAID, and a Stop releases a lease only under a larger one. */
    private void chooseFreeIaid(ImportRow row) {
        int iaid = row.isStatic() ? 1 : LoginRules.LINES_MAX + 1;
        do {
            row.setHolder(row.subscriberId(), iaid++);
        } while (!numberedHolders.add(row.holder()));
    }

    /** Returns why the allocator would refuse the row even if its address were free, or null. */
    private @Nullable Refusal refusal(ImportRow row, Function<Prefix, @Nullable Claimant> reservations) {
        Refusal refusal = leaseRefusal(row);
        if (refusal == null) {
            refusal = row.reclaims() ? pool.addressRefusal(row.prefix()) : pool.allocationRefusal(row.prefix());
        }
        Claimant claimant = refusal == null ? reservations.apply(row.prefix()) : null;
        return claimant != null && !claimant.is(identity(row), row.macOctets()) && !ownedStatics.contains(row)
                ? new Refusal(Reason.ADDRESS_RESERVED, "the address is reserved for " + claimant)
                : refusal;
    }

    private static Identity identity(ImportRow row) {
        return new Identity(row.subscriberId(), HexFormat.of().parseHex(row.duid()), row.iaid());
    }

    /**
     * Plans to release the allocations of both rows, and to allocate them again with each other's IAID. Returns false, and
     * changes nothing, if an allocation may be in use or the pool might not grant it again.
     */
    private boolean swapIaids(ImportRow primary, ImportRow older, Function<Prefix, @Nullable Claimant> reservations) {
        if (pool.spec().terms().quarantineSeconds() > 0 || pool.spec().terms().subscriberLimit() > 0) {
            return false;
        }
        for (ImportRow row : List.of(primary, older)) {
            Blocker held = ownAllocations.getOrDefault(row, addressHolders.get(row));
            Claimant claimant = reservations.apply(row.prefix());
            boolean isReservedForIaid = claimant != null && claimant.kind() == Claimant.Kind.DUID;
            if ((held != null && !held.isReplaceable) || isReservedForIaid || refusal(row, reservations) != null) {
                return false;
            }
        }
        swapIn(primary, older);
        swapIn(older, primary);
        int olderIaid = older.iaid();
        older.setHolder(older.subscriberId(), primary.iaid());
        primary.setHolder(primary.subscriberId(), olderIaid);
        return true;
    }

    private void swapIn(ImportRow row, ImportRow other) {
        row.setState(State.NEW);
        addressHolders.compute(row, (key, holder) -> ownAllocations.getOrDefault(row, holder));
        formerAddresses.compute(row, (key, former) -> ownAllocations.get(other));
    }

    private void decideBlocked(ImportRow row, boolean replaces) {
        Blocker holder = addressHolders.get(row);
        Blocker former = formerAddresses.get(row);
        String detail;
        if (former != null && (holder == null || !former.isReplaceable)) {
            detail = "the subscriber already holds " + former.prefix.address() + " in the pool";
        } else if (holder != null) {
            detail = "the address is held by " + holder.subscriber;
        } else {
            return;
        }
        if (!blockers(row).stream().allMatch(Blocker::isReplaceable)) {
            detail += replaces ? "; that allocation is permanent, or may be in use in Nexus" : "";
        } else if (row.reclaims()) {
            row.setState(State.REPLACED);
            return;
        } else if (holder != null && pool.spec().terms().quarantineSeconds() > 0) {
            detail += replaces ? "; the pool would quarantine the address after a release" : "";
        } else if (replaces) {
            row.setState(State.REPLACED);
            return;
        } else {
            replaceableCount++;
        }
        refuse(row, new Refusal(Reason.ADDRESS_TAKEN, detail));
    }

    /** Refuses the secondary and then the last rows of each subscriber that would exceed the pool's limit. Call this after all other checks. */
    void applySubscriberLimit() {
        int limit = pool.spec().terms().subscriberLimit();
        if (limit == 0) {
            return;
        }
        for (ImportRow row : rows.stream()
                .sorted(Comparator.comparing(ImportRow::isSecondary))
                .toList()) {
            if (row.state() == State.NEW || row.state() == State.REPLACED) {
                int others = allocationCounts.getOrDefault(row.subscriberId(), 0) - (isMoving(row) ? 1 : 0);
                if (others < limit || row.reclaims()) {
                    allocationCounts.put(row.subscriberId(), others + 1);
                } else {
                    refuse(row, new Refusal(Reason.SUBSCRIBER_LIMIT, "the pool's subscriber_limit is " + limit));
                }
            }
        }
    }

    /** Returns the rows that have not ended. */
    List<ImportRow> rows() {
        return rows;
    }

    /** Returns the allocations that are in the way of the row: none, one or two. */
    List<Blocker> blockers(ImportRow row) {
        List<Blocker> found = new ArrayList<>(2);
        for (Map<ImportRow, Blocker> kind : List.of(addressHolders, formerAddresses)) {
            Blocker blocker = kind.get(row);
            if (blocker != null) {
                found.add(blocker);
            }
        }
        return found;
    }

    /** Returns whether another holder has the row's address. */
    boolean isTaken(ImportRow row) {
        return addressHolders.containsKey(row);
    }

    /** Returns whether the row's holder has another address. */
    boolean isMoving(ImportRow row) {
        return formerAddresses.containsKey(row);
    }

    /** Returns the number of clients whose requests will find an older address than their primary row's. */
    long outdatedCount() {
        return outdatedCount;
    }

    /** Returns the number of conflicting rows whose blockers {@code --replace} could release. */
    long replaceableCount() {
        return replaceableCount;
    }
}
