package io.nexus.cluster.replication.source;

import io.nexus.crdt.Cursor;
import io.nexus.crdt.Digest;
import io.nexus.crdt.FeedRing;
import io.nexus.crdt.Position;
import io.nexus.crdt.SpareBytes;
import io.nexus.crdt.Step;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;

/**
 * The sending state of one stream: its recent change sets, their commit times and positions, and the callbacks to run
 * after a new one. One thread writes, and any thread may read.
 */
final class FeedPublisher {
    /** The number of change sets whose commit time and position are kept. */
    private static final int HISTORY_SIZE = 1024;

    final FeedRing ring;
    private final Set<Runnable> wakeCallbacks = new CopyOnWriteArraySet<>();
    private final long[] committedSeq = new long[HISTORY_SIZE];
    private final long[] committedNanos = new long[HISTORY_SIZE];
    private final Position[] committedPositions = new Position[HISTORY_SIZE];
    private volatile boolean suspect;
    volatile List<String> via = List.of();

    FeedPublisher(long bytesMax, SpareBytes spare) {
        ring = new FeedRing(bytesMax, FeedRing.DEFAULT_STEPS, spare);
    }

    void setMaxBytes(long bytesMax) {
        ring.setMaxBytes(bytesMax);
    }

    void append(Step step, long nowNanos) {
        synchronized (committedSeq) {
            int slot = (int) (step.seq() % HISTORY_SIZE);
            committedSeq[slot] = step.seq();
            committedNanos[slot] = nowNanos;
            committedPositions[slot] = step.after();
        }
        ring.append(step);
        wakeAll();
    }

    void reset(Cursor head) {
        suspect = false;
        synchronized (committedSeq) {
            Arrays.fill(committedPositions, null); // These positions describe the replaced rows.
        }
        ring.reset(head);
        wakeAll();
    }

    void markSuspect() {
        suspect = true;
    }

    boolean suspect() {
        return suspect;
    }

    /** Returns the time at which the change set was committed on this node, if it is among the recent ones. */
    OptionalLong committedNanos(long seq) {
        synchronized (committedSeq) {
            int slot = (int) (seq % HISTORY_SIZE);
            return committedSeq[slot] == seq ? OptionalLong.of(committedNanos[slot]) : OptionalLong.empty();
        }
    }

    /** Returns the digest after a recent change set, or null if it is not among the recent ones. */
    @Nullable
    Digest digestAt(int incarnation, long seq) {
        synchronized (committedSeq) {
            int slot = (int) (seq % HISTORY_SIZE);
            return committedSeq[slot] == seq ? digestOf(committedPositions[slot], incarnation, seq) : null;
        }
    }

    /** Returns the digest of the position if it has the given incarnation and seq, otherwise null. */
    static @Nullable Digest digestOf(@Nullable Position position, int incarnation, long seq) {
        if (position == null || position.incarnation() != incarnation || position.seq() != seq) {
            return null;
        }
        return position.digest();
    }

    /** Registers a callback for new change sets. It runs on the writer's thread and must not block. */
    void addWakeCallback(Runnable callback) {
        wakeCallbacks.add(callback);
    }

    void removeWakeCallback(Runnable callback) {
        wakeCallbacks.remove(callback);
    }

    private void wakeAll() {
        wakeCallbacks.forEach(Runnable::run);
    }
}
