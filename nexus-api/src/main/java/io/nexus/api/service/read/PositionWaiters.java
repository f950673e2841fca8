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
 * Callers that wait until this node's copy has reached a write, and so has whoever hears of steps before this one does: what
 * is kept in memory is as far then as the rows. Hears of the steps on the writers' threads, where it completes futures: what
 * follows must be attached with an executor.
 */
public final class PositionWaiters implements FeedListener {
    private static final int WAITING_MAX = 4_096;

    private final NodeStore store;
    /** How far the copies were at the last step or install that was heard of, or as this node found them. */
    private final Map<Integer, Position> heard = new ConcurrentHashMap<>();

    private final WaiterRegistry<Integer, Token, Coverage> waiters =
            new WaiterRegistry<>(WAITING_MAX, Coverage.NOT_YET);

    /** @param segmentsMax the highest number that a segment can have; nothing may be written to the store yet */
    public PositionWaiters(NodeStore store, int segmentsMax) {
        this.store = store;
        for (int segment = 0; segment <= segmentsMax; segment++) {
            hear(segment);
        }
    }

    /**
     * Completes once the copy covers the token, or was found to be on a branch without it; with NOT_YET when the time is
     * over or too many wait.
     */
    public CompletableFuture<Coverage> await(Token token, long nanos) {
        Coverage now = reached(token);
        if (now != Coverage.NOT_YET || nanos <= 0) {
            return CompletableFuture.completedFuture(now);
        }
        CompletableFuture<Coverage> reached = waiters.register(token.stream(), token, nanos);
        if (!reached.isDone()) {
            release(token.stream()); // it may have come in between
        }
        return reached;
    }

    private Coverage reached(Token token) {
        SegmentStore copy = store.segment(token.stream());
        Coverage stored = coverage(copy, copy.position(), token);
        Position last = heard.get(token.stream());
        boolean isTold = stored == Coverage.SATISFIED && token.seq() > 0; // nobody hears of a copy that is empty yet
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

    /** The fork table is read only for a token of an older incarnation: a read from memory, and a rare one. */
    public static Coverage coverage(SegmentStore copy, @Nullable Position position, Token token) {
        if (position == null) {
            return Coverage.NOT_YET;
        }
        boolean forked = token.incarnation() < position.incarnation();
        return (forked ? BranchesRow.of(copy) : Branches.NONE).covers(token, position);
    }
}
