package io.nexus.cluster.membership.heartbeat;

import io.nexus.crdt.Position;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes an upper bound on the staleness of each local replica, using only the local monotonic clock.
 *
 * <p>A <em>head</em> states that every write acknowledged before time t has a sequence number of at most s. A leader
 * can state this for the time t at which it confirmed its leadership: no later leader existed before t, and a leader
 * applies an entry before acknowledging it. The leader sends s and the age of its confirmation in a heartbeat reply.
 * The reply was created after the request was sent, so t is no earlier than the local send time minus that age, and
 * this node uses that value for t.
 *
 * <p>Once the local replica reaches s, it contains every write acknowledged before t, so its staleness is at most the
 * time since t. Without new heads, as in a partition, the bound keeps growing. The only assumption about clocks is that
 * the two nodes' clocks run at about the same rate for the age of a confirmation, normally half a second.
 *
 * <p>Thread-safe. A call waits at most for a concurrent update of the same segment.
 */
public final class FreshnessTracker {
    /** The number of heads kept for a replica that is behind. The oldest are kept, because it reaches them first. */
    private static final int MAX_PENDING_HEADS = 8;

    private final IntFunction<@Nullable Position> positions;
    private final LongSupplier nanos;
    private final Map<Integer, SegmentFreshness> segments = new ConcurrentHashMap<>();

    public FreshnessTracker(IntFunction<@Nullable Position> positions, LongSupplier nanos) {
        this.positions = positions;
        this.nanos = nanos;
    }

    /**
     * Records a head.
     *
     * @param asOfNanos every write acknowledged before this time has a sequence number of at most {@code seq}
     */
    public void observe(int segment, int incarnation, long seq, long asOfNanos) {
        Position position = positions.apply(segment);
        segments.computeIfAbsent(segment, number -> new SegmentFreshness())
                .add(new Head(incarnation, seq, asOfNanos), position);
    }

    /**
     * Records that this node was the leader at the given time, so it has applied every write acknowledged before then.
     */
    public void recordLeadership(int segment, long asOfNanos) {
        Position position = positions.apply(segment);
        if (position != null) {
            observe(segment, position.incarnation(), position.seq(), asOfNanos);
        }
    }

    /** Returns the bound in milliseconds, rounded up; -1 if the replica has reached no head since this node started. */
    public long stalenessMillis(int segment) {
        SegmentFreshness freshness = segments.get(segment);
        if (freshness == null) {
            return -1;
        }
        // Read the position before the clock and the heads: an older position can only make the bound larger.
        Position position = positions.apply(segment);
        return freshness.millisBehind(position, nanos.getAsLong());
    }

    private record Head(int incarnation, long seq, long asOfNanos) {
        boolean reachedBy(@Nullable Position position) {
            return position != null && position.incarnation() == incarnation && position.seq() >= seq;
        }

        /** Returns whether this head belongs to an incarnation that disaster recovery has superseded. */
        boolean supersededBy(@Nullable Position position) {
            return position != null && position.incarnation() > incarnation;
        }
    }

    private static final class SegmentFreshness {
        private final Deque<Head> pending = new ArrayDeque<>();
        private boolean known;
        private long freshAsOfNanos;

        synchronized void add(Head head, @Nullable Position position) {
            consumeReachedHeads(position);
            if (head.supersededBy(position) || (known && head.asOfNanos - freshAsOfNanos <= 0)) {
                return;
            }
            if (head.reachedBy(position)) {
                markFresh(head.asOfNanos);
                pending.removeIf(older -> older.asOfNanos - head.asOfNanos <= 0);
                return;
            }
            if (pending.size() == MAX_PENDING_HEADS) {
                pending.removeLast();
            }
            if (pending.isEmpty() || head.asOfNanos - pending.getLast().asOfNanos > 0) {
                pending.addLast(head);
            }
        }

        synchronized long millisBehind(@Nullable Position position, long now) {
            consumeReachedHeads(position);
            if (!known) {
                return -1;
            }
            long nanosBehind = Math.max(0, now - freshAsOfNanos);
            return TimeUnit.NANOSECONDS.toMillis(nanosBehind + TimeUnit.MILLISECONDS.toNanos(1) - 1);
        }

        private void consumeReachedHeads(@Nullable Position position) {
            pending.removeIf(head -> head.supersededBy(position));
            while (!pending.isEmpty() && pending.getFirst().reachedBy(position)) {
                markFresh(pending.removeFirst().asOfNanos);
            }
        }

        private void markFresh(long asOfNanos) {
            if (!known || asOfNanos - freshAsOfNanos > 0) {
                freshAsOfNanos = asOfNanos;
                known = true;
            }
        }
    }
}
