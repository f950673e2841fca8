package io.nexus.api.replication.sink;

import io.nexus.api.cluster.ClusterView;
import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.peer.Peers;
import io.nexus.api.peer.v1.TailBatch;
import io.nexus.api.raft.RaftGroupView;
import io.nexus.api.replication.FeedListener;
import io.nexus.api.replication.FeedMetrics;
import io.nexus.api.replication.FollowState;
import io.nexus.api.replication.PeerProgress;
import io.nexus.api.replication.ReplicaStates;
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
    private static final int FETCHES_AT_ONCE = 2;
    private static final long CLOSE_SECONDS = 10;

    private final Ports ports;
    private final Map<Integer, FollowedStream> followed = new ConcurrentHashMap<>();
    /** The streams that this node has seen. Any other stream is new in the cluster. Writer thread only. */
    private final BitSet known = new BitSet();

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
    public record Ports(
            Peers peers,
            RaftGroupView groups,
            ClusterView cluster,
            PeerProgress progress,
            NodeStore store,
            FeedListener listener,
            FeedMetrics metrics,
            IntFunction<Position> genesis,
            Consumer<Throwable> fatal) {}

    public FeedClient(Ports ports) {
        this.ports = ports;
        PeerTails tails = new PeerTails(ports.peers, this::clusterId, this::write, this::batch, this::lost);
        Upstreams upstreams = new Upstreams(ports.peers, ports.groups, ports.cluster, ports.progress);
        this.context = new FollowContext(
                ports.peers,
                this::clusterId,
                tails,
                upstreams,
                ports.listener,
                ports.metrics,
                this::write,
                this::repair,
                new FollowContext.FetchLimit(FETCHES_AT_ONCE));
    }

    /**
     * Starts the threads. The caller chooses which of the ring's segments to {@link #follow}. Single-replica segments
     * are discovered and followed automatically.
     */
    public synchronized void start() {
        for (int stream = 0; stream <= ports.cluster.plan().segmentCount(); stream++) {
            know(stream);
        }
        writer = Threads.named("feed-apply").scheduler();
        repairer = Threads.named("feed-repair").fixedPool(1);
        ScheduledFuture<?> unused =
                writer.scheduleWithFixedDelay(guarded(this::tick), TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Marks the stream as seen and registers its lag gauge. */
    private void know(int stream) {
        known.set(stream);
        ports.metrics.lag(stream, () -> lag(stream));
    }

    private void followNew() {
        int streams = ports.cluster.plan().groupCount();
        for (int stream = known.nextClearBit(0); stream < streams; stream = known.nextClearBit(stream)) {
            if (ports.groups.group(stream).hosted()) {
                know(stream);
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
        return onWriter(() -> followNow(segment));
    }

    private void followNow(int segment) {
        if (!known.get(segment)) {
            know(segment);
        }
        if (!followed.containsKey(segment)) {
            FollowedStream stream =
                    new FollowedStream(segment, ports.store.segment(segment), ports.genesis.apply(segment), context);
            followed.put(segment, stream);
            stream.tick(System.nanoTime());
        }
    }

    /**
     * Stops following a segment. Any thread; the future completes once the feed no longer writes the segment, and only
     * then may its Raft group start.
     */
    public CompletableFuture<Void> unfollow(int segment) {
        return onWriter(() -> {
            if (!known.get(segment)) {
                know(segment); // Its Raft group is about to start, so it must not be discovered as new.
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
    public void foundWrong(int segment) {
        write(() -> {
            FollowedStream stream = followed.get(segment);
            if (stream != null) {
                stream.foundWrong();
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
        Position here = ports.store.segment(segment).position();
        return here == null ? 0 : Math.max(0, context.upstreams().bestKnown(segment, here.incarnation()) - here.seq());
    }

    /** Stops following and waits for the threads to stop. Does not flush the store. Idempotent. */
    @Override
    public synchronized void close() {
        ScheduledExecutorService writing = writer;
        ExecutorService repairs = repairer;
        if (writing == null || repairs == null || writing.isShutdown()) {
            return;
        }
        CompletableFuture<Void> unused = onWriter(() -> {
            followed.values().forEach(FollowedStream::close);
            followed.clear();
            context.tails().close();
        });
        writing.shutdown(); // Queued tasks still run.
        repairs.shutdownNow(); // Repairs hold store snapshots.
        Threads.awaitTermination(repairs, CLOSE_SECONDS, "feed-repair");
        Threads.awaitTermination(writing, CLOSE_SECONDS, "feed-apply");
    }

    private void tick() {
        followNew();
        long now = System.nanoTime();
        followed.values().forEach(stream -> stream.tick(now));
    }

    private void batch(String peer, TailBatch batch) {
        FollowedStream stream = followed.get(batch.getStream());
        if (stream != null) {
            stream.batch(peer, batch);
        }
    }

    private void lost(String peer) {
        followed.values().forEach(stream -> stream.lost(peer));
    }

    private String clusterId() {
        return ports.cluster.plan().clusterId();
    }

    /** Runs the task on the writer thread, or drops it after {@link #close}. */
    private void write(Runnable task) {
        ScheduledExecutorService writing = writer;
        if (writing != null) {
            try {
                writing.execute(guarded(task));
            } catch (RejectedExecutionException e) {
                return; // The client is closed.
            }
        }
    }

    private void repair(Runnable task) {
        ExecutorService repairs = repairer;
        if (repairs != null) {
            try {
                repairs.execute(guarded(task));
            } catch (RejectedExecutionException e) {
                return; // The client is closed.
            }
        }
    }

    private CompletableFuture<Void> onWriter(Runnable task) {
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
                ports.fatal.accept(e);
                throw e;
            }
        };
    }
}
