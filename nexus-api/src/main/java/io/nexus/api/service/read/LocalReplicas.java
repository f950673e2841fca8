package io.nexus.api.service.read;

import io.nexus.api.raft.RaftGroupView.GroupState;
import io.nexus.api.service.read.PartialLookupResult.Part;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** This node's copies of the segments: how far each is, and how old at most. Thread-safe; blocks on disk. */
public final class LocalReplicas {
    /**
     * For so long a copy's age and role are told again to those who set no limit. What was true then stays true: the rows
     * are read later and can only be newer. Asking Raft for every segment would cost more than the rest of a lookup.
     */
    private static final long KEPT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final ReadSources sources;
    private final StoreReader reader;
    private final Map<Integer, Seen> kept = new ConcurrentHashMap<>();

    private record Seen(long nanos, Part part) {}

    /** For so long the ages of all segments are told together to those who find something and set no limit. */
    private static final long MOMENT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private volatile @Nullable Moment moment;

    /**
     * All copies at one moment.
     *
     * @param intact every one of them
     * @param asOf what is read until the next moment is at most this old
     */
    public record Moment(Set<Integer> segments, long nanos, boolean intact, List<ReadPosition> asOf) {}

    public LocalReplicas(ReadSources sources, StoreReader reader) {
        this.sources = sources;
        this.reader = reader;
    }

    /** A copy, without rows. Rows that are read afterwards are at least as new as it says. */
    public Part part(int segment) {
        long now = System.nanoTime();
        GroupState group = sources.groups().group(segment);
        ReplicaRole role =
                group.leaderReady() ? ReplicaRole.OWNER : group.hosted() ? ReplicaRole.MEMBER : ReplicaRole.FOLLOWER;
        // The clock, then the age, then the position: each may only be better than the one before says.
        long staleness = sources.cluster().stalenessMillis(segment);
        long asOf = now - TimeUnit.MILLISECONDS.toNanos(Math.max(0, staleness));
        Part part = Part.of(segment, reader.position(segment), role, staleness >= 0, asOf);
        kept.put(segment, new Seen(now, part));
        return part;
    }

    /**
     * Of all segments, and a millisecond old at most: many lookups share it.
     *
     * @param all the same object as long as there are no others
     */
    public Moment moment(Set<Integer> all) {
        long now = System.nanoTime();
        Moment last = moment;
        if (last == null || last.segments != all || now - last.nanos >= MOMENT_NANOS) {
            boolean intact = all.stream().allMatch(this::intact);
            List<ReadPosition> asOf = all.stream()
                    .map(segment -> recentPart(segment).asOf(now + MOMENT_NANOS))
                    .toList();
            last = new Moment(all, now, intact, asOf);
            moment = last;
        }
        return last;
    }

    /** The same for callers who do not mind if it says a little less than could be said. */
    public Part recentPart(int segment) {
        Seen seen = kept.get(segment);
        return seen != null && System.nanoTime() - seen.nanos < KEPT_NANOS && intact(segment)
                ? seen.part.at(reader.position(segment))
                : part(segment);
    }

    /** False for a copy that is suspect or being replaced. */
    public boolean intact(int segment) {
        return sources.intact().test(segment);
    }
}
