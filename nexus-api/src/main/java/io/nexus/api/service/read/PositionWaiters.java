package io.nexus.api.service.read;

import io.nexus.api.common.concurrent.WaiterRegistry;
import io.nexus.api.replication.FeedListener;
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
    private static final int WAITING_MAX = 4_096;

    private final NodeStore store;
    /** The position of each replica at its last notification, or at startup. */
    private final Map<Integer, Position> heard = new ConcurrentHashMap<>();

    private final WaiterRegistry<Integer, Token, Coverage> waiters =
            new WaiterRegistry<>(WAITING_MAX, Coverage.NOT_YET);

    /**
     * Reads the initial positions. Nothing may be writing to the store yet.
     *
     * @param segmentsMax the highest possible segment number
     */
    public PositionWaiters(NodeStore store, int segmentsMax) {
        this.store = store;
        for (int segment = 0; segment <= segmentsMax; segment++) {
            hear(segment);
        }
    }

    /**
     * Returns a future that completes once the replica covers the token, or turns out to be on a branch without it. The
     * result is NOT_YET after the timeout, or if too many callers are waiting.
     */
    public CompletableFuture<Coverage> await(Token token, long nanos) {
        Coverage now = reached(token);
        if (now != Coverage.NOT_YET || nanos <= 0) {
            return CompletableFuture.completedFuture(now);
        }
        CompletableFuture<Coverage> reached = waiters.register(token.stream(), token, nanos);
        if (!reached.isDone()) {
            release(token.stream()); // The change set may have arrived before the registration.
        }
        return reached;
    }

    private Coverage reached(Token token) {
        SegmentStore copy = store.segment(token.stream());
        Coverage stored = coverage(copy, copy.position(), token);
        Position last = heard.get(token.stream());
        boolean isTold = stored == Coverage.SATISFIED && token.seq() > 0; // An empty replica causes no notification.
        return isTold ? coverage(copy, last, token) : stored;
    }

    @Override
    public void onStep(Step step) {
        heard.put(step.stream(), step.after());
        release(step.stream());
    }

    @Override
    public void onInstalled(int segment) {
        hear(segment);
        release(segment);
    }

    private void hear(int segment) {
        Position position = store.segment(segment).position();
        if (position != null) {
            heard.put(segment, position);
        }
    }

    private void release(int segment) {
        waiters.complete(segment, token -> {
            Coverage coverage = reached(token);
            return coverage == Coverage.NOT_YET ? null : coverage;
        });
    }

    /**
     * Returns whether the position covers the token. The fork table is read only in the rare case of a token from an
     * older incarnation, and that read is served from memory.
     */
    public static Coverage coverage(SegmentStore copy, @Nullable Position position, Token token) {
        if (position == null) {
            return Coverage.NOT_YET;
        }
        boolean forked = token.incarnation() < position.incarnation();
        return (forked ? BranchesRow.of(copy) : Branches.NONE).covers(token, position);
    }
}
