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
 * The allocations of the watched pools, and the groups, as they were last heard of, from the watch and from the answers to own writes.
 * The two may cross: of one address the higher generation counts, and within a generation the lease that ends later,
 * because neither ever goes back. A pool that was deleted and created again begins its generations anew: of two of its
 * lives the later one counts. A lease that is over by this machine's clock is not given out any more: the cluster may
 * have given its address to somebody else.
 *
 * <p>A group's id stands for a pool's: what the subscriber was given last when it asked the group, else what it has in one
 * of the group's pools.
 *
 * <p>Thread-safe. The clock must be right to within the time that a lease may be used beyond its end.
 */
final class AllocationCache implements WatchListener {
    private static final String ALLOCATIONS = "/nexus/allocations/";
    private static final long ANY_GENERATION = Long.MAX_VALUE;
    private static final int ENDINGS_MAX = 10_000;
    /** No answer is under way for longer. */
    private static final long REMEMBERED_NANOS = 60_000_000_000L;

    private final InstantSource clock;
    private final LongSupplier nanoClock;
    private final Runnable onBack;
    private final PoolGroups groups;
    private final Map<String, Row> byKey = new HashMap<>();
    private final Map<Holder, String> byHolder = new HashMap<>();

    /** By {@link Holder#canonical}, for the MAC addresses that are stored in another notation. */
    private final Map<Holder, String> byCanonicalHolder = new HashMap<>();
    /** What ended lately, so that an answer on its way does not bring it back. */
    private final Map<String, Ending> endings = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Ending> eldest) {
            return size() > ENDINGS_MAX;
        }
    };

    private long round;
    /** There is something that the last snapshot did not name. */
    private boolean unconfirmed;

    private boolean complete;
    private boolean connected;
    private boolean stalenessKnown;
    private long freshNanos;

    private record Ending(int instance, long generation, long nanos) {}

    /** @param onBack told when the cluster is heard of again, under no lock; must not block */
    AllocationCache(PoolGroups groups, InstantSource clock, LongSupplier nanoClock, Runnable onBack) {
        this.groups = groups;
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.onBack = onBack;
    }

    /* --------------- what is in it --------------- */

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

    /** Of an exact address, or the base address of a prefix. */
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

    /** The ids by which the holder may be known: its own, its pool's, and the group's that it asked last. */
    synchronized Set<Holder> names(Holder holder) {
        Set<Holder> names = new HashSet<>(Set.of(holder));
        Row row = row(holder);
        if (row != null) {
            names.add(row.holder());
            names.add(row.inGroup());
        }
        return names;
    }

    /** The holder by the id of the pool where it has something; as given while nothing is known. */
    synchronized Holder inPool(Holder holder) {
        Row row = row(holder);
        return row == null ? holder : row.holder();
    }

    /** What the holder has; else what it had until the end of its lease, while nobody said that this is over. */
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

    /** True while a watch is followed and a snapshot has been complete. */
    synchronized boolean isCurrent() {
        return connected && complete;
    }

    /* --------------- own writes --------------- */

    /**
     * The cluster answered so.
     *
     * @param asked pool or group that was asked
     */
    synchronized void given(Allocation allocation, String asked) {
        given(allocation, asked, false);
    }

    /** @param isNew its holder did not have it before */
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

    /** The cluster says that this holding is over. */
    synchronized void ended(Allocation allocation) {
        remove(key(allocation.getPoolId(), allocation.getIp()), 0, allocation.getGeneration());
    }

    /* --------------- the watch --------------- */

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

    /** @param news done under the lock */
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

    /* --------------- rows --------------- */

    /**
     * What the last snapshot did not name is gone. But what this gateway was answered a node that is behind may not know yet:
     * that is gone once the node's copy is younger than the answer, and it is not there.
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
            return; // an answer that was overtaken by the news of its end
        }
        Row known = byKey.get(key);
        Row kept = known == null ? told : told.with(known);
        boolean isGroups = !told.group().isEmpty() || (known != null && key.equals(byHolder.get(known.inGroup())));
        if (known != null) {
            forget(known, key);
        }
        byKey.put(key, kept);
        Row other = byKey.get(byHolder.getOrDefault(kept.holder(), key));
        // The watch may still tell of what its holder had before.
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
