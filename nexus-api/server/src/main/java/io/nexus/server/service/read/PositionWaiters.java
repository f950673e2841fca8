package io.nexus.server.service.read;

import io.nexus.cluster.common.concurrent.WaiterRegistry;
import io.nexus.cluster.replication.FeedListener;
import io.nexus.crdt.Branches;
import io.nexus.crdt.Branches.Coverage;
import io.nexus.crdt.Position;
import io.nexus.crdt.Step;
import io.nexus.crdt.Token;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets a read wait until the local replica has reached a consistency token.
 *
 * <p>A wait ends only after this listener has been notified of the change set. The listeners before it have then been
 * notified too, so in-memory caches are as current as the rows. Futures complete on the segments' writer threads, so
 * dependent stages need an executor.
 */
public final class PositionWaiters implements FeedListener {
    private static final int MAX_WAITERS = 4_096;

    private final NodeStore store;
    /** The position of each replica at its last notification, or at startup. */
    private final Map<Integer, Position> notifiedPositions = new ConcurrentHashMap<>();

    private final WaiterRegistry<Integer, Token, Coverage> waiters =
            new WaiterRegistry<>(MAX_WAITERS, Coverage.NOT_YET);

    /**
     * Reads the initial positions. Nothing may be writing to the store yet.
     *
     * @param segmentsMax the highest possible segment number
     */
    public PositionWaiters(NodeStore store, int segmentsMax) {
        this.store = store;
        for (int segment = 0; segment <= segmentsMax; segment++) {
            recordPosition(segment);
        }
    }

    /**
     * Returns a future that completes once the replica covers the token, or turns out to be on a branch without it. The
     * result is NOT_YET after the timeout, or if too many callers are waiting.
     */
    public CompletableFuture<Coverage> await(Token token, long timeoutNanos) {
        Coverage current = currentCoverage(token);
        if (current != Coverage.NOT_YET || timeoutNanos <= 0) {
            return CompletableFuture.completedFuture(current);
        }
        CompletableFuture<Coverage> reached = waiters.register(token.stream(), token, timeoutNanos);
        if (!reached.isDone()) {
            completeWaiters(token.stream()); // The change set may have arrived before the registration.
        }
        return reached;
    }

    private Coverage currentCoverage(Token token) {
        SegmentStore replica = store.segment(token.stream());
        Coverage stored = coverage(replica, replica.position(), token);
        Position last = notifiedPositions.get(token.stream());
        boolean needsNotification =
                stored == Coverage.SATISFIED && token.seq() > 0; // An empty replica causes no notification.
        return needsNotification ? coverage(replica, last, token) : stored;
    }

    @Override
    public void onStep(Step step) {
        notifiedPositions.put(step.stream(), step.after());
        completeWaiters(step.stream());
    }

    @Override
    public void onInstalled(int segment) {
        recordPosition(segment);
        completeWaiters(segment);
    }

    private void recordPosition(int segment) {
        Position position = store.segment(segment).position();
        if (position != null) {
            notifiedPositions.put(segment, position);
        }
    }

    private void completeWaiters(int segment) {
        waiters.complete(segment, token -> {
            Coverage coverage = currentCoverage(token);
            return coverage == Coverage.NOT_YET ? null : coverage;
        });
    }

    /**
     * Returns whether the position covers the token. The fork table is read only in the rare case of a token from an
     * older incarnation, and that read is served from memory.
     */
    public static Coverage coverage(SegmentStore replica, @Nullable Position position, Token token) {
        if (position == null) {
            return Coverage.NOT_YET;
        }
        boolean forked = token.incarnation() < position.incarnation();
        return (forked ? BranchesRow.of(replica) : Branches.NONE).covers(token, position);
    }
}
