package io.nexus.crdt.records;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A set of writes that contains, for each origin, every dot up to some sequence number. A replica's vector states that
 * the replica contains each of these writes or a write that replaced it. Immutable.
 *
 * @param seqs the last sequence number of each origin, always positive
 */
public record VersionVector(SortedMap<Origin, Long> seqs) {
    public static final VersionVector EMPTY = new VersionVector(new TreeMap<>());

    public VersionVector {
        seqs = Collections.unmodifiableSortedMap(new TreeMap<>(seqs));
    }

    public static VersionVector of(Dot dot) {
        return EMPTY.with(dot);
    }

    /** Returns the origin's last sequence number, or 0 if the origin is unknown. */
    public long seq(Origin origin) {
        return seqs.getOrDefault(origin, 0L);
    }

    public boolean covers(Dot dot) {
        return dot.seq() <= seq(dot.origin());
    }

    public boolean covers(VersionVector other) {
        return other.seqs.entrySet().stream().allMatch(entry -> entry.getValue() <= seq(entry.getKey()));
    }

    /** Returns the number of writes covered. */
    public long size() {
        return seqs.values().stream().mapToLong(Long::longValue).sum();
    }

    public boolean isEmpty() {
        return seqs.isEmpty();
    }

    /** Returns a vector that also covers this dot and all earlier dots of its origin. */
    public VersionVector with(Dot dot) {
        if (covers(dot)) {
            return this;
        }
        SortedMap<Origin, Long> joined = new TreeMap<>(seqs);
        joined.put(dot.origin(), dot.seq());
        return new VersionVector(joined);
    }

    /** Returns the union of both vectors. */
    public VersionVector join(VersionVector other) {
        if (covers(other)) {
            return this;
        }
        SortedMap<Origin, Long> joined = new TreeMap<>(seqs);
        other.seqs.forEach((origin, seq) -> joined.merge(origin, seq, Math::max));
        return new VersionVector(joined);
    }

    /** Returns the intersection of both vectors. */
    public VersionVector meet(VersionVector other) {
        SortedMap<Origin, Long> common = new TreeMap<>();
        seqs.forEach((origin, seq) -> {
            long both = Math.min(seq, other.seq(origin));
            if (both > 0) {
                common.put(origin, both);
            }
        });
        return new VersionVector(common);
    }

    /** Returns the entries in which this vector is ahead of the other. */
    public VersionVector beyond(VersionVector other) {
        SortedMap<Origin, Long> more = new TreeMap<>();
        for (Map.Entry<Origin, Long> entry : seqs.entrySet()) {
            if (entry.getValue() > other.seq(entry.getKey())) {
                more.put(entry.getKey(), entry.getValue());
            }
        }
        return new VersionVector(more);
    }
}
