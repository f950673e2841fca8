package io.nexus.api.service.read;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.service.read.LinearizableReader.Word;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.Allocation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a lookup has found so far, by segment: in this node's copies, or at the owners, whose word replaces a copy's.
 * Immutable.
 *
 * @param poolOpen an owner said that the pool which was asked for is open in its segment
 */
public record PartialLookupResult(Map<Integer, Part> parts, boolean poolOpen) {
    public static final PartialLookupResult NOTHING = new PartialLookupResult(Map.of(), false);

    public static final Comparator<Allocation> SHOWN_ORDER = Comparator.comparing(
                    (Allocation allocation) -> allocation.prefix().family())
            .thenComparing(Allocation::allocatedAtMillis, Comparator.reverseOrder())
            .thenComparing(Allocation::prefix);

    /**
     * One segment as it was read.
     *
     * @param confirmed the owner was asked, and what it had by then is in it
     * @param known whether its age is known
     * @param asOfNanos everything acknowledged before, by this node's {@link System#nanoTime}, is in it
     */
    public record Part(
            int segment,
            int incarnation,
            long seq,
            ReplicaRole role,
            boolean confirmed,
            boolean known,
            long asOfNanos,
            List<Allocation> allocations) {
        /** Of a copy on this node, without its rows. */
        static Part of(int segment, @Nullable Position position, ReplicaRole role, boolean known, long asOfNanos) {
            int incarnation = position == null ? 0 : position.incarnation();
            long seq = position == null ? 0 : position.seq();
            return new Part(segment, incarnation, seq, role, false, known, asOfNanos, List.of());
        }

        /** The same copy, which may be further by now. */
        Part at(@Nullable Position position) {
            boolean isFurther = position != null && (position.seq() != seq || position.incarnation() != incarnation);
            return isFurther ? of(segment, position, role, known, asOfNanos) : this;
        }

        /** The same copy, which was found to be level with its owner: it has everything that was acknowledged before then. */
        Part asOfAtLeast(long nanos) {
            long later = known && asOfNanos - nanos > 0 ? asOfNanos : nanos;
            return new Part(segment, incarnation, seq, role, true, true, later, allocations);
        }

        public Part having(List<Allocation> rows) {
            return new Part(segment, incarnation, seq, role, confirmed, known, asOfNanos, rows);
        }

        /** In milliseconds, rounded up; -1: unknown. */
        long ageMillis(long nowNanos) {
            long nanos = Math.max(0, nowNanos - asOfNanos);
            return known ? TimeUnit.NANOSECONDS.toMillis(nanos + TimeUnit.MILLISECONDS.toNanos(1) - 1) : -1;
        }

        public ReadPosition asOf(long nowNanos) {
            return new ReadPosition(segment, incarnation, seq, ageMillis(nowNanos), role);
        }
    }

    public static PartialLookupResult here(Collection<Part> parts) {
        return NOTHING.with(parts, false);
    }

    /**
     * @param since when each copy is level with its owner, found before it was read; the others are left as they are
     * @param open the pool that was asked for is open in one that is level
     */
    public PartialLookupResult level(Map<Integer, Long> since, boolean open) {
        Map<Integer, Part> all = new TreeMap<>(parts);
        all.replaceAll((segment, part) -> {
            Long nanos = since.get(segment);
            return nanos == null ? part : part.asOfAtLeast(nanos);
        });
        return new PartialLookupResult(all, poolOpen || open);
    }

    /** @param askedNanos before the owners were asked: they proved themselves after it */
    public PartialLookupResult with(List<Word> words, long askedNanos) {
        List<Part> confirmed = words.stream()
                .map(word -> new Part(
                        word.segment(),
                        word.incarnation(),
                        word.seq(),
                        ReplicaRole.OWNER,
                        true,
                        true,
                        askedNanos,
                        word.allocations()))
                .toList();
        return with(confirmed, words.stream().anyMatch(Word::poolOpen));
    }

    private PartialLookupResult with(Collection<Part> more, boolean open) {
        Map<Integer, Part> all = new TreeMap<>(parts);
        more.forEach(part -> all.put(part.segment, part));
        return new PartialLookupResult(all, poolOpen || open);
    }

    public boolean foundAny() {
        for (Part part : parts.values()) {
            if (!part.allocations.isEmpty()) {
                return true;
            }
        }
        return false;
    }

    public Set<Integer> confirmed() {
        return segments(Part::confirmed);
    }

    /** Segments of this node's copies that are older, or may be. What an owner said was true when it was asked. */
    public Set<Integer> olderThan(long millis, long nowNanos) {
        return segments(part -> !part.confirmed && (!part.known || part.ageMillis(nowNanos) > millis));
    }

    private Set<Integer> segments(Predicate<Part> which) {
        return parts.values().stream().filter(which).map(Part::segment).collect(Collectors.toSet());
    }

    public LookupResult answer(long nowNanos) {
        List<List<Allocation>> found = new ArrayList<>(parts.size());
        List<ReadPosition> asOf = new ArrayList<>(parts.size());
        for (Part part : parts.values()) {
            found.add(part.allocations);
            if (part.segment != META_SEGMENT) {
                asOf.add(part.asOf(nowNanos));
            }
        }
        return answer(found, asOf);
    }

    /** @param found by segment */
    public static LookupResult answer(Collection<List<Allocation>> found, List<ReadPosition> asOf) {
        List<Allocation> all = new ArrayList<>();
        found.forEach(all::addAll);
        all.sort(SHOWN_ORDER);
        return new LookupResult(all, asOf);
    }
}
