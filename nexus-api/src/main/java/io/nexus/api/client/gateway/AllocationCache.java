package io.nexus.api.client.gateway;

import io.nexus.api.client.watch.WatchListener;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.KeyValue;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Caches the allocations of the watched pools. Updates come from the watch and from responses to this gateway's writes,
 * and can arrive out of order. For one address, the later pool instance wins, then the higher generation, then the
 * later expiry. None of these ever decreases, except that a recreated pool restarts its generations. The cache never
 * returns a lease that has expired by the local clock, because the cluster may have reallocated its address.
 *
 * <p>A restore or a forced recovery breaks that order, and makes the watch start a snapshot. An entry is <em>unconfirmed</em> until
 * the latest snapshot, or a later event or response, shows it. If the BNG keeps an unconfirmed allocation, the watch cannot remove
 * it: the {@link LeaseRenewer} asks the cluster whether it was released or lost. A kept allocation also becomes unconfirmed
 * when the watch shows its end, because the cluster may have ended it without knowing of the session.
 *
 * <p>A pool group's id can replace a pool id. It resolves to the allocation that the holder last got from the group, or
 * else to one in any of the group's pools.
 *
 * <p>A lease with a {@link Grant} ends by the monotonic clock. Any other lease ends by the wall clock, whose error shifts
 * that time. Thread-safe.
 */
final class AllocationCache implements WatchListener {
    private static final String ALLOCATIONS_PREFIX = "/nexus/allocations/";
    private static final long ANY_GENERATION = Long.MAX_VALUE;
    private static final int MAX_TOMBSTONES = 10_000;
    /** No response stays in flight for longer than this. */
    private static final long TOMBSTONE_TTL_NANOS = 60_000_000_000L;

    private final InstantSource clock;
    private final LongSupplier nanoClock;
    private final Runnable onReconnect;
    private final PoolGroups groups;
    private final Map<String, CacheEntry> byKey = new HashMap<>();
    private final Map<Holder, String> byHolder = new HashMap<>();

    /** Maps each {@link Holder#canonical} holder to its key, if its MAC address is stored in another notation. */
    private final Map<Holder, String> byCanonicalHolder = new HashMap<>();
    /** Recently removed allocations by key, so that a delayed response does not restore one. */
    private final Map<String, Tombstone> tombstones = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Tombstone> eldest) {
            return size() > MAX_TOMBSTONES;
        }
    };

    /** What the watch shows in place of an unconfirmed entry, by key. It takes effect when that entry is removed. */
    private final Map<String, CacheEntry> deferredByKey = new HashMap<>();
    /** Likewise, the key of the other address that the watch shows for an unconfirmed entry's holder. */
    private final Map<Holder, String> deferredByHolder = new HashMap<>();

    /** The keys of this gateway's new allocations that the watch has yet to show. */
    private final Set<String> unseen = new HashSet<>();

    private Predicate<Allocation> isKept = allocation -> false;
    private boolean inSnapshot;
    /** True from a change of cluster until all entries of the former one are confirmed or removed. */
    private boolean hasClusterChanged;

    private long snapshotNumber;
    /** True while the cache has entries that the last snapshot did not contain. */
    private boolean hasUnconfirmedEntries;

    private boolean snapshotComplete;
    private boolean connected;
    private boolean stalenessKnown;
    private long freshAsOfNanos;

    private record Tombstone(int instance, long generation, long createdNanos, long snapshotNumber) {}

    /**
     * @param onReconnect runs without the lock when the watch delivers its first event after a disconnect; must not
     *     block
     */
    AllocationCache(PoolGroups groups, InstantSource clock, LongSupplier nanoClock, Runnable onReconnect) {
        this.groups = groups;
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.onReconnect = onReconnect;
    }

    /* --------------- Lookups --------------- */

    synchronized @Nullable Cached find(Holder holder) {
        Cached exact = findFirst(holder.pool(), pool -> byHolder.get(holder.withPool(pool)));
        return exact != null ? exact : findFirst(holder.pool(), pool -> keyOf(holder.withPool(pool)));
    }

    /** An exact match wins over another notation of the same MAC address, as in the cluster. */
    private @Nullable String keyOf(Holder holder) {
        String exact = byHolder.get(holder);
        if (exact != null) {
            return exact;
        }
        Holder canonical = holder.canonical();
        return byHolder.getOrDefault(canonical, byCanonicalHolder.get(canonical));
    }

    private @Nullable Cached findFirst(String poolOrGroup, Function<String, @Nullable String> key) {
        Cached found = unlessExpired(byKey.get(key.apply(poolOrGroup)));
        for (String pool : found == null ? groups.pools(poolOrGroup) : List.<String>of()) {
            found = found == null ? unlessExpired(byKey.get(key.apply(pool))) : found;
        }
        return found;
    }

    /** Returns the holder as given, and also under its allocation's pool id and the pool group that it last used. */
    synchronized Set<Holder> aliases(Holder holder) {
        Set<Holder> aliases = new HashSet<>(Set.of(holder));
        CacheEntry cacheEntry = entry(holder);
        if (cacheEntry != null) {
            aliases.add(cacheEntry.holder());
            aliases.add(cacheEntry.holderInGroup());
        }
        return aliases;
    }

    /** Returns the holder under the id of the pool that has its allocation, or unchanged if none is cached. */
    synchronized Holder inPool(Holder holder) {
        CacheEntry cacheEntry = entry(holder);
        return cacheEntry == null ? holder : cacheEntry.holder();
    }

    /** Returns the holder's valid entry, or else an expired one whose removal the cluster has not reported yet. */
    synchronized @Nullable CacheEntry entry(Holder holder) {
        Cached found = find(holder);
        if (found != null) {
            return byKey.get(key(found.allocation()));
        }
        return Stream.concat(Stream.of(holder.pool()), groups.pools(holder.pool()).stream())
                .map(pool -> byKey.get(keyOf(holder.withPool(pool))))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private @Nullable Cached unlessExpired(@Nullable CacheEntry cacheEntry) {
        if (cacheEntry == null) {
            return null;
        }
        Duration remaining = remainingLease(cacheEntry);
        boolean expired = cacheEntry.allocation().getExpiresAt() != 0 && (remaining.isNegative() || remaining.isZero());
        return expired ? null : new Cached(cacheEntry.allocation(), ageMillis(), connected, remaining);
    }

    private Duration remainingLease(CacheEntry cacheEntry) {
        Allocation allocation = cacheEntry.allocation();
        Grant grant = cacheEntry.grant();
        if (allocation.getExpiresAt() == 0) {
            return Cached.PERMANENT;
        }
        return grant != null
                ? grant.remaining(allocation, nanoClock.getAsLong())
                : Duration.between(clock.instant(), Instant.ofEpochSecond(allocation.getExpiresAt()));
    }

    private long ageMillis() {
        return stalenessKnown ? Math.max(0, (nanoClock.getAsLong() - freshAsOfNanos) / 1_000_000) : -1;
    }

    /** Returns true while the watch is connected and has completed a snapshot. */
    synchronized boolean isCurrent() {
        return connected && snapshotComplete;
    }

    /* --------------- Responses to this gateway's writes --------------- */

    /**
     * Stores an allocation from a response.
     *
     * @param requestedPool the pool or pool group in the request
     */
    synchronized void onAllocated(Allocation allocation, String requestedPool) {
        onAllocated(allocation, requestedPool, false, null);
    }

    /**
     * Stores an allocation from a response.
     *
     * @param isNew whether the request created the allocation
     * @param grant null unless the request certainly started or renewed the lease
     */
    synchronized void onAllocated(Allocation allocation, String requestedPool, boolean isNew, @Nullable Grant grant) {
        groups.addPool(allocation.getPoolId());
        if (isNew && entryOf(asStored(allocation)) == null) {
            unseen.add(key(allocation));
        }
        String group = requestedPool.equals(allocation.getPoolId()) ? "" : requestedPool;
        store(
                new CacheEntry(asStored(allocation), 0, snapshotNumber, group, isNew, nanoClock.getAsLong(), grant),
                false);
    }

    /** A response repeats the request's spelling of the subscriber id, but the watch reports the stored one. */
    static Allocation asStored(Allocation allocation) {
        String stored = allocation.getStoredSubscriberId();
        return stored.isEmpty()
                ? allocation
                : allocation.toBuilder()
                        .setSubscriberId(stored)
                        .clearStoredSubscriberId()
                        .build();
    }

    /** Removes an allocation that the cluster reports as released or expired. */
    synchronized void onReleased(Allocation allocation) {
        remove(key(allocation.getPoolId(), allocation.getIp()), 0, allocation.getGeneration());
    }

    /* --------------- Unconfirmed allocations --------------- */

    /** Sets the test for the allocations that the BNG keeps. It runs under the lock. */
    synchronized void setKept(Predicate<Allocation> test) {
        isKept = test;
    }

    synchronized boolean isUnconfirmed(CacheEntry cacheEntry) {
        return cacheEntry.snapshotNumber() != snapshotNumber;
    }

    /** Returns true for an unconfirmed entry that no running snapshot may still confirm. */
    synchronized boolean isMissing(CacheEntry cacheEntry) {
        return !inSnapshot && isUnconfirmed(cacheEntry);
    }

    /** Returns true if a pool may be missing because the cluster is new and has not been restored yet. */
    synchronized boolean mayAwaitRestore() {
        return hasClusterChanged || !connected;
    }

    /** Marks an allocation as unconfirmed, because a renewal did not find it or the watch has shown its end. */
    synchronized void onNotFound(Allocation allocation) {
        CacheEntry existing = entryOf(allocation);
        if (existing != null) {
            byKey.put(key(allocation), existing.unconfirmed());
            hasUnconfirmedEntries = true;
        }
    }

    /**
     * Stores the allocation that the cluster has returned for an unconfirmed one. Its generation may be lower.
     *
     * @param atomically runs under the same lock
     */
    synchronized void onReclaimed(Allocation reclaimed, String requestedPool, Grant grant, Runnable atomically) {
        tombstones.computeIfPresent(
                key(reclaimed), (key, removed) -> removed.snapshotNumber == snapshotNumber ? removed : null);
        onAllocated(reclaimed, requestedPool, true, grant);
        atomically.run();
    }

    /** Removes an allocation that the cluster has refused. A tombstone could hide the lower generation of the next holder. */
    synchronized void onReclaimRefused(Allocation allocation) {
        CacheEntry existing = entryOf(allocation);
        if (existing != null) {
            evict(existing);
        }
    }

    private @Nullable CacheEntry entryOf(Allocation allocation) {
        CacheEntry existing = byKey.get(key(allocation));
        return existing != null
                        && existing.allocation().getGeneration() == allocation.getGeneration()
                        && existing.holder().equals(Holder.of(allocation))
                ? existing
                : null;
    }

    /** A recovery starts no snapshot if the watch never got the lost writes. The watch then just passes their time. */
    private void checkUnseen() {
        for (String key : List.copyOf(unseen)) {
            CacheEntry created = byKey.get(key);
            if (created == null || created.respondedNanos() - freshAsOfNanos < 0) {
                unseen.remove(key);
                if (created != null && isKept.test(created.allocation())) {
                    onNotFound(created.allocation());
                }
            }
        }
    }

    private boolean awaitsReclaim(CacheEntry cacheEntry) {
        return isUnconfirmed(cacheEntry) && isKept.test(cacheEntry.allocation());
    }

    /* --------------- Watch events --------------- */

    @Override
    public synchronized void snapshotBegins() {
        snapshotNumber++;
        inSnapshot = true;
        deferredByKey.clear();
        deferredByHolder.clear();
        groups.snapshotBegins();
    }

    @Override
    public synchronized void clusterChanged() {
        hasClusterChanged = true;
        tombstones.clear();
    }

    @Override
    public void snapshotEnds() {
        applyEvent(() -> {
            removeMissingFromSnapshot(cacheEntry -> cacheEntry.respondedNanos() == 0);
            groups.snapshotEnds();
            snapshotComplete = true;
            inSnapshot = false;
        });
    }

    @Override
    public void put(KeyValue entry, @Nullable KeyValue previous) {
        applyEvent(() -> {
            if (entry.hasAllocation()) {
                if (!unseen.isEmpty() && entryOf(entry.getAllocation()) != null) {
                    unseen.remove(key(entry.getAllocation()));
                }
                store(
                        new CacheEntry(entry.getAllocation(), entry.getInstance(), snapshotNumber, "", false, 0, null),
                        true);
            } else if (entry.hasGroup()) {
                groups.put(entry.getGroup());
            }
        });
    }

    @Override
    public void delete(String key, @Nullable KeyValue previous) {
        applyEvent(() -> {
            if (previous != null && previous.hasAllocation()) {
                if (isKept.test(previous.getAllocation())) {
                    onNotFound(previous.getAllocation());
                }
                remove(
                        key(previous.getAllocation()),
                        previous.getInstance(),
                        previous.getAllocation().getGeneration());
            } else if (previous != null && previous.hasGroup()) {
                groups.remove(previous.getGroup());
            } else if (key.startsWith(ALLOCATIONS_PREFIX)) {
                remove(key, 0, ANY_GENERATION);
            }
        });
    }

    @Override
    public void progress(long stalenessMillis) {
        applyEvent(() -> {
            stalenessKnown = stalenessMillis >= 0;
            freshAsOfNanos = nanoClock.getAsLong() - stalenessMillis * 1_000_000;
            if (stalenessKnown && !inSnapshot) {
                checkUnseen();
            }
            if (stalenessKnown && hasUnconfirmedEntries && !inSnapshot) {
                removeMissingFromSnapshot(cacheEntry -> cacheEntry.respondedNanos() - freshAsOfNanos <= 0);
            }
        });
    }

    /**
     * Applies a watch event and marks the watch as connected.
     *
     * @param update runs under the lock
     */
    private void applyEvent(Runnable update) {
        boolean reconnected;
        synchronized (this) {
            reconnected = !connected;
            connected = true;
            update.run();
        }
        if (reconnected) {
            onReconnect.run();
        }
    }

    @Override
    public synchronized void interrupted(String reason) {
        connected = false;
    }

    @Override
    public void permissionDenied() {
        groups.onPermissionDenied();
    }

    /* --------------- Entries and indexes --------------- */

    /**
     * Removes the entries that the last snapshot did not contain and that {@code isConfirmedAbsent} accepts. A lagging
     * node may not have an allocation from a recent response yet. Such an entry is removed only once the node's replica
     * is fresher than that response and still lacks it.
     */
    private void removeMissingFromSnapshot(Predicate<CacheEntry> isConfirmedAbsent) {
        hasUnconfirmedEntries = false;
        for (CacheEntry missing :
                byKey.values().stream().filter(this::isUnconfirmed).toList()) {
            if (isConfirmedAbsent.test(missing) && !awaitsReclaim(missing)) {
                evict(missing);
            } else {
                hasUnconfirmedEntries = true;
            }
        }
        hasClusterChanged &= hasUnconfirmedEntries;
    }

    /** Removes an entry, and applies the watch events that it has held back. */
    private void evict(CacheEntry cacheEntry) {
        String key = key(cacheEntry.allocation());
        byKey.remove(key);
        unindex(cacheEntry, key);
        CacheEntry successor = deferredByKey.remove(key);
        if (successor != null) {
            store(successor, true);
        }
        CacheEntry otherAddress = byKey.get(deferredByHolder.remove(cacheEntry.holder()));
        if (otherAddress != null) {
            store(otherAddress, true);
        }
    }

    private void store(CacheEntry incoming, boolean isFromWatch) {
        String key = key(incoming.allocation());
        if (isSuperseded(tombstones.get(key), incoming.allocation(), incoming.instance())) {
            return; // The removal of this allocation arrived before this update.
        }
        CacheEntry existing = byKey.get(key);
        if (existing != null && isUnconfirmed(existing)) {
            boolean mayLag = existing.respondedNanos() != 0 && !incoming.isNewer(existing);
            if (incoming.confirms(existing)) {
                deferredByKey.remove(key);
                existing = existing.unconfirmed();
            } else if (isFromWatch && (mayLag || awaitsReclaim(existing))) {
                deferredByKey.put(key, incoming);
                return;
            } else {
                evict(existing);
                existing = byKey.get(key);
            }
        }
        CacheEntry merged = existing == null ? incoming : incoming.merge(existing);
        boolean indexByGroup =
                !incoming.group().isEmpty() || (existing != null && key.equals(byHolder.get(existing.holderInGroup())));
        if (existing != null) {
            unindex(existing, key);
        }
        byKey.put(key, merged);
        CacheEntry other = byKey.get(byHolder.getOrDefault(merged.holder(), key));
        // The watch may still deliver the holder's previous allocation.
        boolean isOtherUnconfirmed = other != null && isUnconfirmed(other);
        if (other != null && isOtherUnconfirmed && isFromWatch && (other.isLater(merged) || awaitsReclaim(other))) {
            deferredByHolder.put(merged.holder(), key);
        } else if (other == null || isOtherUnconfirmed || !other.isLater(merged)) {
            index(merged.holder(), key);
        }
        if (indexByGroup && !merged.group().isEmpty()) {
            index(merged.holderInGroup(), key);
        }
    }

    private void index(Holder holder, String key) {
        byHolder.put(holder, key);
        Holder canonical = holder.canonical();
        if (!canonical.equals(holder)) {
            byCanonicalHolder.put(canonical, key);
        }
    }

    private void unindex(CacheEntry cacheEntry, String key) {
        for (Holder holder : List.of(cacheEntry.holder(), cacheEntry.holderInGroup())) {
            byHolder.remove(holder, key);
            if (!byCanonicalHolder.isEmpty()) {
                byCanonicalHolder.remove(holder.canonical(), key);
            }
        }
    }

    private boolean isSuperseded(@Nullable Tombstone tombstone, Allocation allocation, int instance) {
        if (tombstone == null || nanoClock.getAsLong() - tombstone.createdNanos >= TOMBSTONE_TTL_NANOS) {
            return false;
        }
        int instanceOrder = CacheEntry.compareInstances(instance, tombstone.instance);
        return instanceOrder < 0 || (instanceOrder == 0 && allocation.getGeneration() <= tombstone.generation);
    }

    private void remove(String key, int instance, long generation) {
        CacheEntry existing = byKey.get(key);
        if (generation != ANY_GENERATION) {
            tombstones.put(key, new Tombstone(instance, generation, nanoClock.getAsLong(), snapshotNumber));
        }
        deferredByKey.remove(key);
        if (existing == null || awaitsReclaim(existing)) {
            return;
        }
        int instanceOrder = CacheEntry.compareInstances(existing.instance(), instance);
        if (instanceOrder < 0 || (instanceOrder == 0 && existing.allocation().getGeneration() <= generation)) {
            evict(existing);
        }
    }

    private static String key(Allocation allocation) {
        return key(allocation.getPoolId(), allocation.getIp());
    }

    private static String key(String pool, String ip) {
        return ALLOCATIONS_PREFIX + "by-pool/" + pool + "/" + ip;
    }
}
