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
 * The streams of this node, hosted and followed alike, as others may read them: fed by every step that was committed
 * here, read by cursor. Thread-safe; nothing blocks but the catch-up's snapshot.
 */
public final class FeedHub implements FeedListener {
    private static final Logger LOG = LoggerFactory.getLogger(FeedHub.class);
    /**
     * For the recent steps of the ring's segments and the meta group together; each lone one may have as much as they. Encoded:
     * in the heap, as rows, they take about twice that.
     */
    private static final long WINDOW_BYTES = 16L << 20;
    /** More for streams that are being copied, all together: what is written meanwhile would else be gone afterwards. */
    private static final long SPARE_BYTES = 48L << 20;

    private final NodeStore store;
    private final FeedMetrics metrics;
    private final List<FeedPublisher> outlets = new ArrayList<>();
    private volatile CorruptionListener wrongCopies = segment -> {};

    /** @param streams number of the ring's segments and the meta group; lone segments may come later */
    public FeedHub(int streams, NodeStore store, FeedMetrics metrics) {
        this.store = store;
        this.metrics = metrics;
        SpareBytes spare = new SpareBytes(SPARE_BYTES);
        for (int i = 0; i < ClusterPlan.streamsMax(streams - 1); i++) {
            outlets.add(new FeedPublisher(Math.min(FeedRing.DEFAULT_BYTES, WINDOW_BYTES / streams), spare));
        }
    }

    /** Registers the gauge of what the store holds. */
    public void start() {
        metrics.entries(this::allocations);
    }

    /** From then on somebody hears of copies that turn out to be wrong. */
    public void onWrong(CorruptionListener listener) {
        wrongCopies = listener;
    }

    /** A recount did not give what the position says. */
    public void foundWrong(Recount found) {
        LOG.atError()
                .addKeyValue("stream", found.position().stream())
                .addKeyValue("position", found.position())
                .addKeyValue("digest", found.digest().hex())
                .addKeyValue("live", found.live())
                .log("the rows of this copy are not what its position says");
        foundWrong(found.position().stream());
    }

    /** The copy is not what it should be: it is not served, and whoever mends it hears of it. */
    public void foundWrong(int segment) {
        wrongCopies.foundWrong(segment);
    }

    /** The digest of this node's copy when it was there; null if it was not, or too long ago. */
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

    /** False for a copy that is known to be wrong, until its rows were replaced. */
    public boolean trusts(int segment) {
        return !outlets.get(segment).suspect();
    }

    @Override
    public void onUpstream(int segment, List<String> via) {
        outlets.get(segment).via = List.copyOf(via);
    }

    /** The nodes through which this node gets the stream's steps; empty where its own log makes them. */
    public List<String> via(int stream) {
        return outlets.get(stream).via;
    }

    /** What follows the cursor; NOT_HERE for an unknown stream and for a copy that this node does not trust. */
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

    /** Rows to copy, closed by the caller; null if this node has none that it would vouch for. */
    SegmentStore.@Nullable StoreSnapshot snapshot(int stream) {
        if (!has(stream) || outlets.get(stream).suspect()) {
            return null;
        }
        return store.segment(stream).snapshot();
    }

    /** What follows the rows that are here now stays readable until the answer is run. */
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

    /** A follower too many was sent to another node. */
    void redirected() {
        metrics.redirected();
    }

    /** A follower has just applied this step. */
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
