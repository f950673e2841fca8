package io.nexus.cluster.replication.sink;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.v1.TailBatch;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.replication.FeedListener;
import io.nexus.cluster.replication.FeedMetrics;
import io.nexus.cluster.replication.FollowState;
import io.nexus.cluster.replication.PeerProgress;
import io.nexus.cluster.replication.ReplicaStates;
import io.nexus.crdt.Position;
import io.nexus.statemachine.storage.NodeStore;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Maintains this node's read replicas, which cover the segments that it has no voting replica of. It follows one
 * upstream node per segment and applies all changes on one writer thread. The store's write-ahead log makes these
 * writes durable.
 */
public final class FeedClient implements ReplicaStates, AutoCloseable {
    private static final long TICK_MILLIS = 250;
    private static final int MAX_CONCURRENT_SNAPSHOTS = 2;
    private static final long CLOSE_TIMEOUT_SECONDS = 10;

    private final Dependencies deps;
    private final Map<Integer, FollowedStream> followed = new ConcurrentHashMap<>();
    /** The streams that this node has seen. Any other stream is new in the cluster. Writer thread only. */
    private final BitSet registered = new BitSet();

    private final FollowContext context;
    private @Nullable ScheduledExecutorService writer;
    private @Nullable ExecutorService repairer;

    /**
     * The dependencies of the client.
     *
     * @param listener notified on the writer thread of every applied change set and every install
     * @param genesis the position of a stream before its first entry, which is the same on all nodes
     * @param fatal notified of a store failure, after which the node must stop
     */
    public record Dependencies(
            Peers peers,
            RaftGroupView groups,
            ClusterView cluster,
            PeerProgress progress,
            NodeStore store,
            FeedListener listener,
            FeedMetrics metrics,
            IntFunction<Position> genesis,
            Consumer<Throwable> fatal) {}

    public FeedClient(Dependencies deps) {
        this.deps = deps;
        PeerTails tails =
                new PeerTails(deps.peers, this::clusterId, this::executeOnWriter, this::onBatch, this::onPeerLost);
        Upstreams upstreams = new Upstreams(deps.peers, deps.groups, deps.cluster, deps.progress);
        this.context = new FollowContext(
                deps.peers,
                this::clusterId,
                tails,
                upstreams,
                deps.listener,
                deps.metrics,
                this::executeOnWriter,
                this::executeOnRepairer,
                new FollowContext.TransferPermits(MAX_CONCURRENT_SNAPSHOTS));
    }

    /**
     * Starts the threads. The caller chooses which of the first segments to {@link #follow}. Added
     * segments are discovered and followed automatically.
     */
    public synchronized void start() {
        for (int stream = 0; stream <= deps.cluster.plan().segmentCount(); stream++) {
            register(stream);
        }
        writer = Threads.named("feed-apply").scheduler();
        repairer = Threads.named("feed-repair").fixedPool(1);
        ScheduledFuture<?> unused =
                writer.scheduleWithFixedDelay(guarded(this::tick), TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Marks the stream as seen and registers its lag gauge. */
    private void register(int stream) {
        registered.set(stream);
        deps.metrics.lag(stream, () -> lag(stream));
    }

    private void followNew() {
        int streams = deps.cluster.plan().groupCount();
        for (int stream = registered.nextClearBit(0); stream < streams; stream = registered.nextClearBit(stream)) {
            if (deps.groups.group(stream).hosted()) {
                register(stream);
            } else {
                followNow(stream);
            }
        }
    }

    /**
     * Follows a segment from the store's position. The segment's Raft group must not be running on this node. Any
     * thread; the future completes once the feed is the segment's writer.
     */
    public CompletableFuture<Void> follow(int segment) {
        return submitToWriter(() -> followNow(segment));
    }

    private void followNow(int segment) {
        if (!registered.get(segment)) {
            register(segment);
        }
        if (!followed.containsKey(segment)) {
            FollowedStream stream =
                    new FollowedStream(segment, deps.store.segment(segment), deps.genesis.apply(segment), context);
            followed.put(segment, stream);
            stream.tick(System.nanoTime());
        }
    }

    /**
     * Stops following a segment. Any thread; the future completes once the feed no longer writes the segment, and only
     * then may its Raft group start.
     */
    public CompletableFuture<Void> unfollow(int segment) {
        return submitToWriter(() -> {
            if (!registered.get(segment)) {
                register(segment); // Its Raft group is about to start, so it must not be discovered as new.
            }
            FollowedStream stream = followed.remove(segment);
            if (stream != null) {
                stream.close();
            }
        });
    }

    @Override
    public @Nullable FollowState state(int segment) {
        FollowedStream stream = followed.get(segment);
        return stream == null ? null : stream.state();
    }

    /** Starts the repair of a read replica that a scrub or a digest comparison found corrupt. Any thread. */
    public void onCorruption(int segment) {
        executeOnWriter(() -> {
            FollowedStream stream = followed.get(segment);
            if (stream != null) {
                stream.onCorruption();
            }
        });
    }

    /** Returns false while the segment's read replica is suspect, superseded or being replaced. Any thread. */
    public boolean intact(int segment) {
        FollowState state = state(segment);
        return state == null || state.intact();
    }

    @Override
    public long lag(int segment) {
        Position localPosition = deps.store.segment(segment).position();
        return localPosition == null
                ? 0
                : Math.max(
                        0,
                        context.upstreams().highestKnownSeq(segment, localPosition.incarnation())
                                - localPosition.seq());
    }

    /**
     * Stops following and waits for the threads to stop, so that the feed writes nothing afterwards. Does not flush the
     * store. Idempotent.
     */
    @Override
    public synchronized void close() {
        ScheduledExecutorService writing = writer;
        ExecutorService repairs = repairer;
        if (writing == null || repairs == null || writing.isShutdown()) {
            return;
        }
        CompletableFuture<Void> unused = submitToWriter(() -> {
            followed.values().forEach(FollowedStream::close);
            followed.clear();
            context.tails().close();
        });
        writing.shutdown(); // Queued tasks still run.
        repairs.shutdownNow(); // Repairs hold store snapshots.
        Threads.awaitTermination(repairs, CLOSE_TIMEOUT_SECONDS, "feed-repair");
        Threads.awaitTermination(writing, CLOSE_TIMEOUT_SECONDS, "feed-apply");
    }

    private void tick() {
        followNew();
        long now = System.nanoTime();
        followed.values().forEach(stream -> stream.tick(now));
    }

    private void onBatch(String peer, TailBatch batch) {
        FollowedStream stream = followed.get(batch.getStream());
        if (stream != null) {
            stream.onBatch(peer, batch);
        }
    }

    private void onPeerLost(String peer) {
        followed.values().forEach(stream -> stream.onPeerLost(peer));
    }

    private String clusterId() {
        return deps.cluster.plan().clusterId();
    }

    /** Runs the task on the writer thread, or drops it after {@link #close}. */
    private void executeOnWriter(Runnable task) {
        ScheduledExecutorService writing = writer;
        if (writing != null) {
            try {
                writing.execute(guarded(task));
            } catch (RejectedExecutionException e) {
                return; // The client is closed.
            }
        }
    }

    private void executeOnRepairer(Runnable task) {
        ExecutorService repairs = repairer;
        if (repairs != null) {
            try {
                repairs.execute(guarded(task));
            } catch (RejectedExecutionException e) {
                return; // The client is closed.
            }
        }
    }

    private CompletableFuture<Void> submitToWriter(Runnable task) {
        ScheduledExecutorService writing = writer;
        if (writing == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("The feed client has not been started."));
        }
        try {
            return CompletableFuture.runAsync(guarded(task), writing);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(null); // The client is closed and writes nothing.
        }
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                deps.fatal.accept(e);
                throw e;
            }
        };
    }
}
