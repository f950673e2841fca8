package io.nexus.cluster.replication.source;

import io.nexus.cluster.replication.CorruptionListener;
import io.nexus.cluster.replication.FeedListener;
import io.nexus.cluster.replication.FeedMetrics;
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
     * The encoded size of the recent change sets, shared equally by the hash ring's segments and the meta group. Each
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
    private final List<FeedPublisher> publishers = new ArrayList<>();
    private volatile CorruptionListener corruptionListener = segment -> {};

    /**
     * @param streams the number of the hash ring's segments plus the meta group. Further segments may be added
     *     later.
     */
    public FeedHub(int streams, NodeStore store, FeedMetrics metrics) {
        this.store = store;
        this.metrics = metrics;
        SpareBytes spare = new SpareBytes(SPARE_BYTES);
        for (int i = 0; i < ClusterPlan.streamsMax(streams - 1); i++) {
            publishers.add(new FeedPublisher(share(streams), spare));
        }
    }

    /** Shares the window anew, because the ring has grown. */
    public void divideWindow(int streams) {
        publishers.forEach(publisher -> publisher.setMaxBytes(share(streams)));
    }

    private static long share(int streams) {
        return Math.min(FeedRing.DEFAULT_BYTES, WINDOW_BYTES / streams);
    }

    /** Registers the gauge for the number of stored allocations. */
    public void start() {
        metrics.entries(this::allocations);
    }

    /** Sets the listener for corrupt replicas. */
    public void setCorruptionListener(CorruptionListener listener) {
        corruptionListener = listener;
    }

    /** Logs and reports a replica whose recomputed digest or counts do not match its position. */
    public void reportCorruption(Recount recount) {
        LOG.atError()
                .addKeyValue("stream", recount.position().stream())
                .addKeyValue("position", recount.position())
                .addKeyValue("digest", recount.digest().hex())
                .addKeyValue("live", recount.live())
                .log("The rows of this replica do not match its position");
        reportCorruption(recount.position().stream());
    }

    /** Reports a corrupt replica to the listener, which stops serving it and starts the repair. */
    public void reportCorruption(int segment) {
        corruptionListener.onCorruption(segment);
    }

    /** Returns the position of the local replica, or null if it has no rows yet. */
    public @Nullable Position position(int stream) {
        return store.segment(stream).position();
    }

    /**
     * Returns the digest that the local replica had at this position, or null if it never was there or no longer
     * remembers.
     */
    public @Nullable Digest digestAt(int stream, int incarnation, long seq) {
        Digest current = FeedPublisher.digestOf(store.segment(stream).position(), incarnation, seq);
        return current != null ? current : publishers.get(stream).digestAt(incarnation, seq);
    }

    @Override
    public void onStep(Step step) {
        Branches forkTable = BranchesRow.in(step);
        if (forkTable != null) {
            publishers.get(step.stream()).ring.forked(forkTable);
        }
        publishers.get(step.stream()).append(step, System.nanoTime());
    }

    @Override
    public void onInstalled(int segment) {
        Position position = store.segment(segment).position();
        if (position != null) {
            publishers.get(segment).ring.forked(BranchesRow.of(store.segment(segment)));
            publishers.get(segment).reset(Cursor.at(position));
        }
    }

    @Override
    public void onSuspect(int segment) {
        publishers.get(segment).markSuspect();
    }

    /** Returns false for a replica that is known to be corrupt, until its rows are replaced. */
    public boolean trusts(int segment) {
        return !publishers.get(segment).suspect();
    }

    @Override
    public void onUpstream(int segment, List<String> via) {
        publishers.get(segment).via = List.copyOf(via);
    }

    /** Returns the nodes through which this node receives the stream. The list is empty for a voting replica. */
    public List<String> via(int stream) {
        return publishers.get(stream).via;
    }

    /** Returns the change sets after the cursor. The verdict is NOT_HERE for an unknown stream or a suspect replica. */
    public FeedRing.Window read(Cursor after, int bytesLimit) {
        if (!isKnownStream(after.stream())) {
            return new FeedRing.Window(Verdict.NOT_HERE, List.of(), after);
        }
        FeedPublisher publisher = publishers.get(after.stream());
        if (publisher.suspect()) {
            return new FeedRing.Window(Verdict.NOT_HERE, List.of(), after);
        }
        if (publisher.ring.head() == null) {
            Position localPosition = store.segment(after.stream()).position();
            if (localPosition != null) {
                publisher.ring.forked(BranchesRow.of(store.segment(after.stream())));
                publisher.ring.open(Cursor.at(localPosition));
            }
        }
        return publisher.ring.read(after, bytesLimit);
    }

    /** Returns a snapshot that the caller must close, or null if the replica is missing or suspect. */
    SegmentStore.@Nullable StoreSnapshot snapshot(int stream) {
        if (!isKnownStream(stream) || publishers.get(stream).suspect()) {
            return null;
        }
        return store.segment(stream).snapshot();
    }

    /** Retains the change sets after the current position until the returned action is run. */
    public Runnable retainChangeSets(int stream) {
        Position localPosition = isKnownStream(stream) ? store.segment(stream).position() : null;
        if (localPosition == null) {
            return () -> {};
        }
        FeedRing ring = publishers.get(stream).ring;
        ring.keepAfter(localPosition.seq());
        return () -> ring.letGo(localPosition.seq());
    }

    void addWakeCallback(int stream, Runnable callback) {
        if (isKnownStream(stream)) {
            publishers.get(stream).addWakeCallback(callback);
        }
    }

    void removeWakeCallback(int stream, Runnable callback) {
        if (isKnownStream(stream)) {
            publishers.get(stream).removeWakeCallback(callback);
        }
    }

    /** Counts a follower that was redirected because of the fan-out limit. */
    void redirected() {
        metrics.redirected();
    }

    /** Records the replication latency of a change set that a follower has just applied. */
    void acknowledged(int stream, long seq, long nowNanos) {
        if (isKnownStream(stream) && seq >= 0) {
            publishers
                    .get(stream)
                    .committedNanos(seq)
                    .ifPresent(committed -> metrics.acknowledged(nowNanos - committed));
        }
    }

    private boolean isKnownStream(int stream) {
        return stream >= 0 && stream < publishers.size();
    }

    private long allocations() {
        long live = 0;
        for (int stream = 0; stream < publishers.size(); stream++) {
            Position position = store.segment(stream).position();
            live += position == null ? 0 : position.live();
        }
        return live;
    }
}
