package io.nexus.statemachine.allocator.index;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Indexes the deadlines of leases, offers and holds, at about two to sixteen bytes each. A unit is in exactly one bucket, which
 * covers the second of its current deadline, so it is reported as due up to a second late and never early.
 *
 * <p>A lease that has passed its deadline and must stay can be set aside, so that it is not reported as due. That only
 * affects what a leader proposes, so replicas need not agree on it.
 *
 * <p>Thread-safe. No method blocks for longer than it takes to collect one slice of due units.
 */
public final class ExpiryIndex {
    public static final long BUCKET_MILLIS = 1_000;

    /** The time before a due unit is reported again. Its Expire command is in flight meanwhile. */
    static final long REPORT_AGAIN_MILLIS = 5_000;

    /** The deadline of a unit that is due immediately, whatever its row says. */
    public static final long AT_ONCE = 0;

    private static final long UNSIGNED = 0xffff_ffffL;

    private final Object lock = new Object();
    private final NavigableMap<Long, Bucket> buckets = new TreeMap<>();
    private final Map<Integer, RoaringBitmap> setAside = new HashMap<>();
    private long size;

    /** Returns the number of units in the index. */
    public long size() {
        synchronized (lock) {
            return size;
        }
    }

    public void clear() {
        synchronized (lock) {
            buckets.clear();
            setAside.clear();
            size = 0;
        }
    }

    public void put(int instance, long unit, long deadlineMillis) {
        synchronized (lock) {
            Bucket bucket = buckets.computeIfAbsent(bucketOf(deadlineMillis), n -> new Bucket());
            boolean added = bucket.units.add(instance, unit);
            Invariant.check(added, "unit %d of pool %d is already in the expiry index", unit, instance);
            size++;
        }
    }

    public void remove(int instance, long unit, long deadlineMillis) {
        synchronized (lock) {
            Bucket bucket = buckets.get(bucketOf(deadlineMillis));
            Invariant.check(
                    bucket != null && bucket.units.remove(instance, unit),
                    "unit %d of pool %d is not in the expiry index",
                    unit,
                    instance);
            size--;
            RoaringBitmap aside = setAside.get(instance);
            if (aside != null && aside.checkedRemove((int) unit) && aside.isEmpty()) {
                setAside.remove(instance);
            }
            if (bucket != null && bucket.units.isEmpty()) {
                buckets.remove(bucketOf(deadlineMillis));
            }
        }
    }

    /** Like {@link #remove}, for a unit that may be absent or indexed under {@link #AT_ONCE}. */
    public void discard(int instance, long unit, long deadlineMillis) {
        synchronized (lock) {
            if (contains(instance, unit, deadlineMillis)) {
                remove(instance, unit, deadlineMillis);
            } else if (contains(instance, unit, AT_ONCE)) {
                remove(instance, unit, AT_ONCE);
            }
        }
    }

    /** Adds the units that are not in the index yet as due immediately. */
    public void putMissing(int instance, RoaringBitmap units) {
        synchronized (lock) {
            RoaringBitmap missing = units.clone();
            for (Bucket bucket : buckets.values()) {
                RoaringBitmap indexed = bucket.units.unitsOf(instance);
                if (!indexed.isEmpty()) {
                    missing.andNot(indexed);
                }
            }
            if (!missing.isEmpty()) {
                Bucket first = buckets.computeIfAbsent(bucketOf(AT_ONCE), n -> new Bucket());
                first.units.addAll(instance, missing);
                size += missing.getLongCardinality();
            }
        }
    }

    /** Removes all units of a pool and adds the given units as due immediately. */
    public void reset(int instance, RoaringBitmap dueNow) {
        synchronized (lock) {
            var each = buckets.values().iterator();
            while (each.hasNext()) {
                Bucket bucket = each.next();
                size -= bucket.units.removePool(instance);
                if (bucket.units.isEmpty()) {
                    each.remove();
                }
            }
            if (!dueNow.isEmpty()) {
                buckets.computeIfAbsent(bucketOf(AT_ONCE), n -> new Bucket())
                        .units
                        .addAll(instance, dueNow);
                size += dueNow.getLongCardinality();
            }
        }
    }

    /** Stops reporting a unit as due until it is resumed or gets another deadline. */
    public void setAside(int instance, long unit) {
        synchronized (lock) {
            setAside.computeIfAbsent(instance, i -> new RoaringBitmap()).add((int) unit);
        }
    }

    public void resume(int instance, RoaringBitmap units) {
        synchronized (lock) {
            setAside.computeIfPresent(instance, (i, aside) -> {
                aside.andNot(units);
                return aside.isEmpty() ? null : aside;
            });
        }
    }

    public void resumeAll() {
        synchronized (lock) {
            setAside.clear();
        }
    }

    /** Tests each pool's units whose deadlines lie in the whole seconds between two times. */
    public boolean anyBetween(long afterMillis, long beforeMillis, BiPredicate<Integer, RoaringBitmap> test) {
        synchronized (lock) {
            return buckets.tailMap(bucketOf(afterMillis), false).entrySet().stream()
                    .takeWhile(bucket -> bucket.getKey() < bucketOf(beforeMillis))
                    .flatMap(bucket -> bucket.getValue().units.byPool().entrySet().stream())
                    .anyMatch(pool -> test.test(pool.getKey(), pool.getValue()));
        }
    }

    public boolean contains(int instance, long unit, long deadlineMillis) {
        synchronized (lock) {
            Bucket bucket = buckets.get(bucketOf(deadlineMillis));
            return bucket != null && bucket.units.contains(instance, unit);
        }
    }

    /**
     * Returns Expire commands for the next due units, earliest bucket first. Each call continues where the previous one
     * stopped. A unit that is still indexed {@link #REPORT_AGAIN_MILLIS} later is reported again.
     */
    public List<Command> due(long nowMillis, int limit) {
        return due(nowMillis, limit, 0);
    }

    /** Returns the commands that are due, including those for units set aside whose deadline is over {@code asideMillisMax} ago. */
    public List<Command> due(long nowMillis, int limit, long asideMillisMax) {
        List<Command> commands = new ArrayList<>();
        synchronized (lock) {
            int remaining = limit;
            for (var bucket : buckets.headMap(bucketOf(nowMillis), false).entrySet()) {
                if (remaining <= 0) {
                    break;
                }
                boolean isTooOld = bucket.getKey() < bucketOf(nowMillis - asideMillisMax);
                remaining -=
                        bucket.getValue().collectDue(nowMillis, remaining, isTooOld ? Map.of() : setAside, commands);
            }
        }
        return commands;
    }

    /**
     * Returns a pool's expired leases, ordered by second and then by unit. The result is the same on every replica,
     * because it does not depend on what {@link #due} has reported.
     *
     * @param leases the allocated units; the deadlines of other units are skipped
     */
    public long[] expiredLeases(int instance, RoaringBitmap leases, long nowMillis, int limit) {
        long[] expired = new long[limit];
        int count = 0;
        synchronized (lock) {
            for (Bucket bucket : buckets.headMap(bucketOf(nowMillis), false).values()) {
                PeekableIntIterator each = bucket.units.unitsOf(instance).getIntIterator();
                while (count < limit && each.hasNext()) {
                    int unit = each.next();
                    if (leases.contains(unit)) {
                        expired[count++] = unit & UNSIGNED;
                    }
                }
                if (count == limit) {
                    break;
                }
            }
        }
        return Arrays.copyOf(expired, count);
    }

    private static long bucketOf(long millis) {
        return millis / BUCKET_MILLIS;
    }

    /** The units whose deadlines fall in one second, with a cursor over those already reported as due. */
    private static final class Bucket {
        final PoolUnitSet units = new PoolUnitSet();

        private int nextInstance = Integer.MIN_VALUE;
        private long nextUnit;
        private boolean exhausted;
        private long reportedAtMillis;

        int collectDue(long nowMillis, int limit, Map<Integer, RoaringBitmap> setAside, List<Command> to) {
            long waited = nowMillis - reportedAtMillis;
            if (exhausted && waited >= 0 && waited < REPORT_AGAIN_MILLIS) { // negative: the clock was set back
                return 0;
            }
            if (exhausted) {
                moveTo(Integer.MIN_VALUE, 0);
            }
            int reported = 0;
            for (var pool : units.byPool().tailMap(nextInstance, true).entrySet()) {
                RoaringBitmap aside = setAside.get(pool.getKey());
                RoaringBitmap due = aside == null ? pool.getValue() : RoaringBitmap.andNot(pool.getValue(), aside);
                if (aside != null && due.isEmpty()) {
                    reportedAtMillis = nowMillis; // the next look at this bucket can wait
                }
                long[] slice = slice(pool.getKey(), due, limit - reported);
                if (slice.length > 0) {
                    to.add(new Command.Expire(pool.getKey(), slice));
                    reportedAtMillis = nowMillis;
                    reported += slice.length;
                    moveTo(pool.getKey(), slice[slice.length - 1] + 1);
                }
                if (reported == limit) {
                    return reported;
                }
            }
            exhausted = true;
            return reported;
        }

        private long[] slice(int instance, RoaringBitmap pool, int limit) {
            long from = instance == nextInstance ? nextUnit : 0;
            if (from > UNSIGNED) {
                return new long[0];
            }
            PeekableIntIterator each = pool.getIntIterator();
            each.advanceIfNeeded((int) from);
            long[] slice = new long[Math.min(limit, pool.getCardinality())];
            int count = 0;
            while (count < slice.length && each.hasNext()) {
                slice[count++] = each.next() & UNSIGNED;
            }
            return count == slice.length ? slice : Arrays.copyOf(slice, count);
        }

        private void moveTo(int instance, long unit) {
            nextInstance = instance;
            nextUnit = unit;
            exhausted = false;
        }
    }
}
