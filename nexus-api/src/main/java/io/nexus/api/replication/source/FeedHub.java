package io.nexus.api.replication.source;

import io.nexus.api.replication.CorruptionListener;
import io.nexus.api.replication.FeedListener;
import io.nexus.api.replication.FeedMetrics;
import io.nexus.crdt.Branches;
import io.nexus.crdt.Cursor;
import io.nexus.crdt.Digest;
import io.nexus.crdt.FeedRing;
import io.nexus.crdt.Position;
import io.nexus.crdt.SpareBytes;
import io.nexus.crdt.Step;
import io.nexus.crdt.Verdict;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.Recount;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the local replicas, both voting and read replicas, readable for peers. It receives every change set committed
 * on this node and keeps the recent ones for cursors to read. Thread-safe. Only taking a snapshot may block.
 */
public final class FeedHub implements FeedListener {
    private static final Logger LOG = LoggerFactory.getLogger(FeedHub.class);
    /**
     * The encoded size of the recent change sets, shared equally by the ring's segments and the meta group. Each
     * single-replica segment gets one more share. Decoded rows would take about twice as much heap.
     */
    private static final long WINDOW_BYTES = 16L << 20;
    /**
     * Extra space shared by all streams with a snapshot transfer in progress. Without it, the change sets written
     * during a transfer could be evicted before the receiver asks for them.
     */
    private static final long SPARE_BYTES = 48L << 20;

    private final NodeStore store;
    private final FeedMetrics metrics;
    private final List<FeedPublisher> outlets = new ArrayList<>();
    private volatile CorruptionListener wrongCopies = segment -> {};

    /**
     * Creates the hub.
     *
     * @param streams the number of the ring's segments plus the meta group. Single-replica segments may be added later.
     */
    public FeedHub(int streams, NodeStore store, FeedMetrics metrics) {
        this.store = store;
        this.metrics = metrics;
        SpareBytes spare = new SpareBytes(SPARE_BYTES);
        for (int i = 0; i < ClusterPlan.streamsMax(streams - 1); i++) {
            outlets.add(new FeedPublisher(Math.min(FeedRing.DEFAULT_BYTES, WINDOW_BYTES / streams), spare));
        }
    }

    /** Registers the gauge for the number of stored allocations. */
    public void start() {
        metrics.entries(this::allocations);
    }

    /** Sets the listener for corrupt replicas. */
    public void onWrong(CorruptionListener listener) {
        wrongCopies = listener;
    }

    /** Logs and reports a replica whose recomputed digest or counts do not match its position. */
    public void foundWrong(Recount found) {
        LOG.atError()
                .addKeyValue("stream", found.position().stream())
                .addKeyValue("position", found.position())
                .addKeyValue("digest", found.digest().hex())
                .addKeyValue("live", found.live())
                .log("The rows of this replica do not match its position");
        foundWrong(found.position().stream());
    }

    /** Reports a corrupt replica to the listener, which stops serving it and starts the repair. */
    public void foundWrong(int segment) {
        wrongCopies.foundWrong(segment);
    }

    /**
     * Returns the digest that the local replica had at this position, or null if it never was there or no longer
     * remembers.
     */
    public @Nullable Digest digestAt(int stream, int incarnation, long seq) {
        Digest now = FeedPublisher.digestOf(store.segment(stream).position(), incarnation, seq);
        return now != null ? now : outlets.get(stream).digestAt(incarnation, seq);
    }

    @Override
    public void onStep(Step step) {
        Branches table = BranchesRow.in(step);
        if (table != null) {
            outlets.get(step.stream()).ring.forked(table);
        }
        outlets.get(step.stream()).append(step, System.nanoTime());
    }

    @Override
    public void onInstalled(int segment) {
        Position position = store.segment(segment).position();
        if (position != null) {
            outlets.get(segment).ring.forked(BranchesRow.of(store.segment(segment)));
            outlets.get(segment).reset(Cursor.at(position));
        }
    }

    @Override
    public void onSuspect(int segment) {
        outlets.get(segment).distrust();
    }

    /** Returns false for a replica that is known to be corrupt, until its rows are replaced. */
    public boolean trusts(int segment) {
        return !outlets.get(segment).suspect();
    }

    @Override
    public void onUpstream(int segment, List<String> via) {
        outlets.get(segment).via = List.copyOf(via);
    }

    /** Returns the nodes through which this node receives the stream. The list is empty for a voting replica. */
    public List<String> via(int stream) {
        return outlets.get(stream).via;
    }

    /** Returns the change sets after the cursor. The verdict is NOT_HERE for an unknown stream or a suspect replica. */
    public FeedRing.Window read(Cursor after, int bytesLimit) {
        if (!has(after.stream())) {
            return new FeedRing.Window(Verdict.NOT_HERE, List.of(), after);
        }
        FeedPublisher outlet = outlets.get(after.stream());
        if (outlet.suspect()) {
            return new FeedRing.Window(Verdict.NOT_HERE, List.of(), after);
        }
        if (outlet.ring.head() == null) {
            Position here = store.segment(after.stream()).position();
            if (here != null) {
                outlet.ring.forked(BranchesRow.of(store.segment(after.stream())));
                outlet.ring.open(Cursor.at(here));
            }
        }
        return outlet.ring.read(after, bytesLimit);
    }

    /** Returns a snapshot that the caller must close, or null if the replica is missing or suspect. */
    SegmentStore.@Nullable StoreSnapshot snapshot(int stream) {
        if (!has(stream) || outlets.get(stream).suspect()) {
            return null;
        }
        return store.segment(stream).snapshot();
    }

    /** Retains the change sets after the current position until the returned action is run. */
    public Runnable keepWhatFollows(int stream) {
        Position here = has(stream) ? store.segment(stream).position() : null;
        if (here == null) {
            return () -> {};
        }
        FeedRing ring = outlets.get(stream).ring;
        ring.keepAfter(here.seq());
        return () -> ring.letGo(here.seq());
    }

    void addWake(int stream, Runnable wake) {
        if (has(stream)) {
            outlets.get(stream).addWake(wake);
        }
    }

    void removeWake(int stream, Runnable wake) {
        if (has(stream)) {
            outlets.get(stream).removeWake(wake);
        }
    }

    /** Counts a follower that was redirected because of the fan-out limit. */
    void redirected() {
        metrics.redirected();
    }

    /** Records the replication latency of a change set that a follower has just applied. */
    void acknowledged(int stream, long seq, long nowNanos) {
        if (has(stream) && seq >= 0) {
            outlets.get(stream).committedNanos(seq).ifPresent(committed -> metrics.acknowledged(nowNanos - committed));
        }
    }

    private boolean has(int stream) {
        return stream >= 0 && stream < outlets.size();
    }

    private long allocations() {
        long live = 0;
        for (int stream = 0; stream < outlets.size(); stream++) {
            Position position = store.segment(stream).position();
            live += position == null ? 0 : position.live();
        }
        return live;
    }
}
