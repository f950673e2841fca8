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
 * <p>A pool group's id can replace a pool id. It resolves to the allocation that the holder last got from the group, or
 * else to one in any of the group's pools.
 *
 * <p>Thread-safe. Any error of the local clock shifts the time at which the cache stops serving a lease.
 */
final class AllocationCache implements WatchListener {
    private static final String ALLOCATIONS = "/nexus/allocations/";
    private static final long ANY_GENERATION = Long.MAX_VALUE;
    private static final int ENDINGS_MAX = 10_000;
    /** No response stays in flight for longer than this. */
    private static final long REMEMBERED_NANOS = 60_000_000_000L;

    private final InstantSource clock;
    private final LongSupplier nanoClock;
    private final Runnable onBack;
    private final PoolGroups groups;
    private final Map<String, Row> byKey = new HashMap<>();
    private final Map<Holder, String> byHolder = new HashMap<>();

    /** By {@link Holder#canonical}, for the MAC addresses that are stored in another notation. */
    private final Map<Holder, String> byCanonicalHolder = new HashMap<>();
    /** Recently removed allocations by key, so that a delayed response does not restore one. */
    private final Map<String, Ending> endings = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Ending> eldest) {
            return size() > ENDINGS_MAX;
        }
    };

    private long round;
    /** True while the cache has entries that the last snapshot did not contain. */
    private boolean unconfirmed;

    private boolean complete;
    private boolean connected;
    private boolean stalenessKnown;
    private long freshNanos;

    private record Ending(int instance, long generation, long nanos) {}

    /**
     * Creates an empty cache.
     *
     * @param onBack runs without the lock when the watch delivers its first event after a disconnect; must not block
     */
    AllocationCache(PoolGroups groups, InstantSource clock, LongSupplier nanoClock, Runnable onBack) {
        this.groups = groups;
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.onBack = onBack;
    }

    /* --------------- Lookups --------------- */

    synchronized @Nullable Cached find(Holder holder) {
        Cached exact = first(holder.pool(), pool -> byHolder.get(holder.in(pool)));
        return exact != null ? exact : first(holder.pool(), pool -> keyOf(holder.in(pool)));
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

    /** Finds the allocation of an exact address, or of the prefix with that base address. */
    synchronized @Nullable Cached findByAddress(String poolOrGroup, String ip) {
        return first(poolOrGroup, pool -> key(pool, ip));
    }

    private @Nullable Cached first(String poolOrGroup, Function<String, @Nullable String> key) {
        Cached found = usable(byKey.get(key.apply(poolOrGroup)));
        for (String pool : found == null ? groups.pools(poolOrGroup) : List.<String>of()) {
            found = found == null ? usable(byKey.get(key.apply(pool))) : found;
        }
        return found;
    }

    /** Returns the holder as given, and also under its allocation's pool id and the pool group that it last used. */
    synchronized Set<Holder> names(Holder holder) {
        Set<Holder> names = new HashSet<>(Set.of(holder));
        Row row = row(holder);
        if (row != null) {
            names.add(row.holder());
            names.add(row.inGroup());
        }
        return names;
    }

    /** Returns the holder under the id of the pool that has its allocation, or unchanged if none is cached. */
    synchronized Holder inPool(Holder holder) {
        Row row = row(holder);
        return row == null ? holder : row.holder();
    }

    /** Returns the holder's valid entry, or else an expired one whose removal the cluster has not reported yet. */
    synchronized @Nullable Row row(Holder holder) {
        Cached found = find(holder);
        if (found != null) {
            return byKey.get(key(found.allocation()));
        }
        return Stream.concat(Stream.of(holder.pool()), groups.pools(holder.pool()).stream())
                .map(pool -> byKey.get(keyOf(holder.in(pool))))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private @Nullable Cached usable(@Nullable Row row) {
        if (row == null) {
            return null;
        }
        Duration left = left(row.allocation());
        boolean over = row.allocation().getExpiresAt() != 0 && (left.isNegative() || left.isZero());
        return over ? null : new Cached(row.allocation(), ageMillis(), connected, left);
    }

    private Duration left(Allocation allocation) {
        return allocation.getExpiresAt() == 0
                ? Cached.PERMANENT
                : Duration.between(clock.instant(), Instant.ofEpochSecond(allocation.getExpiresAt()));
    }

    synchronized long ageMillis() {
        return stalenessKnown ? Math.max(0, (nanoClock.getAsLong() - freshNanos) / 1_000_000) : -1;
    }

    synchronized int size() {
        return byKey.size();
    }

    /** Returns true while the watch is connected and has completed a snapshot. */
    synchronized boolean isCurrent() {
        return connected && complete;
    }

    /* --------------- Responses to this gateway's writes --------------- */

    /**
     * Stores an allocation from a response.
     *
     * @param asked the pool or pool group in the request
     */
    synchronized void given(Allocation allocation, String asked) {
        given(allocation, asked, false);
    }

    /**
     * Stores an allocation from a response.
     *
     * @param isNew whether the request created the allocation
     */
    synchronized void given(Allocation allocation, String asked, boolean isNew) {
        groups.gave(allocation.getPoolId());
        String group = asked.equals(allocation.getPoolId()) ? "" : asked;
        store(new Row(asStored(allocation), 0, round, group, isNew, nanoClock.getAsLong()));
    }

    /** A response repeats the request's spelling of the subscriber id, but the watch reports the stored one. */
    private static Allocation asStored(Allocation allocation) {
        String stored = allocation.getStoredSubscriberId();
        return stored.isEmpty()
                ? allocation
                : allocation.toBuilder()
                        .setSubscriberId(stored)
                        .clearStoredSubscriberId()
                        .build();
    }

    /** Removes an allocation that the cluster reports as released or expired. */
    synchronized void ended(Allocation allocation) {
        remove(key(allocation.getPoolId(), allocation.getIp()), 0, allocation.getGeneration());
    }

    /* --------------- Watch events --------------- */

    @Override
    public synchronized void snapshotBegins() {
        round++;
        groups.snapshotBegins();
    }

    @Override
    public void snapshotEnds() {
        heard(() -> {
            dropUnnamed(row -> row.answeredNanos() == 0);
            groups.snapshotEnds();
            complete = true;
        });
    }

    @Override
    public void put(KeyValue entry, @Nullable KeyValue previous) {
        heard(() -> {
            if (entry.hasAllocation()) {
                store(new Row(entry.getAllocation(), entry.getInstance(), round, "", false, 0));
            } else if (entry.hasGroup()) {
                groups.put(entry.getGroup());
            }
        });
    }

    @Override
    public void delete(String key, @Nullable KeyValue previous) {
        heard(() -> {
            if (previous != null && previous.hasAllocation()) {
                remove(
                        key(previous.getAllocation()),
                        previous.getInstance(),
                        previous.getAllocation().getGeneration());
            } else if (previous != null && previous.hasGroup()) {
                groups.remove(previous.getGroup());
            } else if (key.startsWith(ALLOCATIONS)) {
                remove(key, 0, ANY_GENERATION);
            }
        });
    }

    @Override
    public void progress(long stalenessMillis) {
        heard(() -> {
            stalenessKnown = stalenessMillis >= 0;
            freshNanos = nanoClock.getAsLong() - stalenessMillis * 1_000_000;
            if (stalenessKnown && unconfirmed) {
                dropUnnamed(row -> row.answeredNanos() - freshNanos <= 0);
            }
        });
    }

    /**
     * Applies a watch event and marks the watch as connected.
     *
     * @param news runs under the lock
     */
    private void heard(Runnable news) {
        boolean isBack;
        synchronized (this) {
            isBack = !connected;
            connected = true;
            news.run();
        }
        if (isBack) {
            onBack.run();
        }
    }

    @Override
    public synchronized void interrupted(String why) {
        connected = false;
    }

    /* --------------- Entries and indexes --------------- */

    /**
     * Removes the entries that the last snapshot did not contain and that {@code isConfirmedAbsent} accepts. A lagging
     * node may not have an allocation from a recent response yet. Such an entry is removed only once the node's replica
     * is fresher than that response and still lacks it.
     */
    private void dropUnnamed(Predicate<Row> isSure) {
        unconfirmed = false;
        byKey.values().removeIf(row -> {
            boolean isNamed = row.round() == round;
            boolean isGone = !isNamed && isSure.test(row);
            unconfirmed |= !isNamed && !isGone;
            if (isGone) {
                forget(row, key(row.allocation()));
            }
            return isGone;
        });
    }

    private void store(Row told) {
        String key = key(told.allocation());
        if (isOvertaken(endings.get(key), told.allocation(), told.instance())) {
            return; // The removal of this allocation arrived before this update.
        }
        Row known = byKey.get(key);
        Row kept = known == null ? told : told.with(known);
        boolean isGroups = !told.group().isEmpty() || (known != null && key.equals(byHolder.get(known.inGroup())));
        if (known != null) {
            forget(known, key);
        }
        byKey.put(key, kept);
        Row other = byKey.get(byHolder.getOrDefault(kept.holder(), key));
        // The watch may still deliver the holder's previous allocation.
        if (other == null || !other.isLater(kept)) {
            index(kept.holder(), key);
        }
        if (isGroups && !kept.group().isEmpty()) {
            index(kept.inGroup(), key);
        }
    }

    private void index(Holder holder, String key) {
        byHolder.put(holder, key);
        Holder canonical = holder.canonical();
        if (!canonical.equals(holder)) {
            byCanonicalHolder.put(canonical, key);
        }
    }

    private void forget(Row row, String key) {
        for (Holder holder : List.of(row.holder(), row.inGroup())) {
            byHolder.remove(holder, key);
            if (!byCanonicalHolder.isEmpty()) {
                byCanonicalHolder.remove(holder.canonical(), key);
            }
        }
    }

    private boolean isOvertaken(@Nullable Ending ending, Allocation allocation, int instance) {
        if (ending == null || nanoClock.getAsLong() - ending.nanos >= REMEMBERED_NANOS) {
            return false;
        }
        int lives = Row.compareLives(instance, ending.instance);
        return lives < 0 || (lives == 0 && allocation.getGeneration() <= ending.generation);
    }

    private void remove(String key, int instance, long generation) {
        Row known = byKey.get(key);
        if (generation != ANY_GENERATION) {
            endings.put(key, new Ending(instance, generation, nanoClock.getAsLong()));
        }
        if (known == null) {
            return;
        }
        int lives = Row.compareLives(known.instance(), instance);
        if (lives < 0 || (lives == 0 && known.allocation().getGeneration() <= generation)) {
            byKey.remove(key);
            forget(known, key);
        }
    }

    private static String key(Allocation allocation) {
        return key(allocation.getPoolId(), allocation.getIp());
    }

    private static String key(String pool, String ip) {
        return ALLOCATIONS + "by-pool/" + pool + "/" + ip;
    }
}
