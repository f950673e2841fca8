package io.nexus.server.service.directory;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.collect.Lists;
import io.nexus.statemachine.command.PoolRanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.PoolEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Sorts a caller's pools by instance and divides them by segment, once for all calls until the catalogue changes. Immutable. */
public final class SegmentPools {

    /** The directory returns the same list until the catalogue changes, and weak keys are compared by identity. */
    private static final LoadingCache<List<PoolEntry>, SegmentPools> BY_LIST =
            CacheBuilder.newBuilder().weakKeys().maximumSize(256).build(CacheLoader.from(SegmentPools::new));

    private final Map<Integer, List<Integer>> instances = new TreeMap<>();
    private final Map<Integer, List<PoolRanges.Range>> ranges = new TreeMap<>();

    private final List<PoolEntry> sorted;

    private SegmentPools(List<PoolEntry> pools) {
        sorted = pools.stream()
                .sorted(Comparator.comparingInt(PoolEntry::instance))
                .toList();
        Set<Integer> segmentsOfRange = new HashSet<>();
        int start = 0;
        for (int i = 0; i < sorted.size(); i++) {
            PoolEntry pool = sorted.get(i);
            instances
                    .computeIfAbsent(pool.segment(), segment -> new ArrayList<>())
                    .add(pool.instance());
            segmentsOfRange.add(pool.segment());
            if (i + 1 == sorted.size() || sorted.get(i + 1).instance() != pool.instance() + 1) {
                PoolRanges.Range range = new PoolRanges.Range(sorted.get(start).instance(), pool.instance());
                segmentsOfRange.forEach(segment -> ranges.computeIfAbsent(segment, absent -> new ArrayList<>())
                        .add(range));
                segmentsOfRange.clear();
                start = i + 1;
            }
        }
    }

    public static SegmentPools of(List<PoolEntry> pools) {
        return BY_LIST.getUnchecked(pools);
    }

    /** Returns the pools from this instance on, ordered by instance. */
    public List<PoolEntry> from(int instance) {
        int index = Collections.binarySearch(
                Lists.transform(sorted, PoolEntry::instance), instance, Integer::compareUnsigned);
        return sorted.subList(index < 0 ? -index - 1 : index, sorted.size());
    }

    /** Returns the segments that have one of the pools, in ascending order. */
    public Set<Integer> segments() {
        return Collections.unmodifiableSet(instances.keySet());
    }

    /** Adds the meta group to {@link #segments}, because a read of all pools also depends on the catalogue. */
    public Set<Integer> segmentsWithMeta() {
        Set<Integer> all = new TreeSet<>(instances.keySet());
        all.add(ClusterPlan.META_SEGMENT);
        return all;
    }

    /** Returns the pools of one of the {@link #segments}, in the shortest form that the feature level allows. */
    public PoolRanges in(int segment, int featureLevel) {
        return featureLevel >= FeatureLevel.LEVEL_6
                ? new PoolRanges(Objects.requireNonNull(ranges.get(segment)))
                : PoolRanges.listing(Objects.requireNonNull(instances.get(segment)));
    }
}
