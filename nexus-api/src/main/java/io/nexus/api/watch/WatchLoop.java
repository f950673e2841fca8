package io.nexus.api.watch;

import io.nexus.api.cluster.ClusterView;
import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.error.Problem;
import io.nexus.api.service.read.ReadPosition;
import io.nexus.api.watch.WatchEvent.Cause;
import io.nexus.api.watch.keyspace.ChangeSource;
import io.nexus.api.watch.keyspace.Subtree;
import io.nexus.crdt.Cursor;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the serving thread and all watchers. It decodes each new change set once, marks the watchers that may match it,
 * and lets them send. Two bulk threads read the pages of snapshots.
 */
final class WatchLoop {
    private static final Logger LOG = LoggerFactory.getLogger(WatchLoop.class);
    private static final int BULK_THREADS = 2;
    private static final int BULK_WAITING_MAX = 100_000; // Each watcher queues at most one read.
    private static final long TICK_MILLIS = 500;
    private static final long CLOSE_SECONDS = 5;

    private final WatchHub hub;
    private final ClusterView cluster;
    private final List<Subtree> plugged;
    private final WatchMetrics metrics;
    private final Consumer<String> left;
    private final WatchIndex index = new WatchIndex();
    private final Set<WatchSession> sessions = new LinkedHashSet<>();
    /** One dispatch cursor per segment. The serving thread adds those of segments that are created later. */
    private final List<Lane> lanes = new CopyOnWriteArrayList<>();

    private final AtomicBoolean dispatching = new AtomicBoolean();
    private final AtomicBoolean waking = new AtomicBoolean();
    private final ScheduledThreadPoolExecutor serving =
            Threads.named("watch-serve").scheduler();
    private final ThreadPoolExecutor bulk =
            Threads.named("watch-bulk").fixedPool(BULK_THREADS, new LinkedBlockingQueue<>(BULK_WAITING_MAX));

    private volatile long lag;
    /** False while there are no watchers, so that writer threads need not wake the serving thread. */
    private volatile boolean watched;
    /** The reason for rejecting new watchers, once the loop is draining. */
    private @Nullable Problem ended;

    /**
     * Creates the loop without starting it.
     *
     * @param plugged the subtrees that can be watched besides the segments
     * @param left called with the transport name of each watcher that has ended
     */
    WatchLoop(WatchHub hub, ClusterView cluster, List<Subtree> plugged, WatchMetrics metrics, Consumer<String> left) {
        this.hub = hub;
        this.cluster = cluster;
        this.plugged = plugged;
        this.metrics = metrics;
        this.left = left;
        bulk.allowCoreThreadTimeOut(true);
    }

    /** Starts dispatching changes. The store must be open. */
    void start() {
        addLanes();
        hub.wake(() -> {
            if (watched) {
                once(dispatching, this::dispatch);
            }
        });
        ScheduledFuture<?> unused =
                serving.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    long lag() {
        return lag;
    }

    WatchMetrics metrics() {
        return metrics;
    }

    /* --------------- any thread --------------- */

    Watches.Watch open(
            WatchSession.Setup setup, @Nullable WatchToken token, WatchSink sink, Map<Subtree, ChangeSource> followed) {
        List<SegmentTail> tails = new ArrayList<>();
        lanes.forEach(lane -> tails.add(new SegmentTail(lane, hub, setup.filter())));
        List<SourceTail> sources = new ArrayList<>();
        followed.forEach((subtree, source) -> {
            List<List<String>> paths = setup.filter().pathsOf(subtree.name());
            if (!paths.isEmpty()) {
                sources.add(new SourceTail(subtree, source, paths, System::nanoTime));
            }
        });
        WatchSession session = new WatchSession(setup, sink, this, tails, sources);
        onServing(() -> {
            Problem over = ended;
            if (over != null) {
                session.end(over);
                return;
            }
            watched = true; // Set before dispatching, so that any later change wakes this thread.
            dispatch();
            lanes.stream().skip(tails.size()).forEach(lane -> session.add(new SegmentTail(lane, hub, setup.filter())));
            sessions.add(session);
            index.add(session);
            session.begin(token);
        });
        AtomicBoolean pumping = new AtomicBoolean();
        return new Watches.Watch() {
            @Override
            public void ready() {
                once(pumping, session::pump);
            }

            @Override
            public void cancel() {
                onServing(session::close);
            }
        };
    }

    void sourcesWoken() {
        once(waking, () -> List.copyOf(sessions).forEach(WatchSession::sourcesWoken));
    }

    void endAll(Problem why) {
        onServing(() -> {
            ended = why;
            List.copyOf(sessions).forEach(session -> session.end(why));
        });
    }

    void close() {
        serving.shutdown();
        bulk.shutdownNow();
        Threads.awaitTermination(serving, CLOSE_SECONDS, "watch-serve");
        Threads.awaitTermination(bulk, CLOSE_SECONDS, "watch-bulk");
    }

    /** Schedules the task on the serving thread, unless it is already scheduled and has not started. */
    private void once(AtomicBoolean scheduled, Runnable task) {
        if (scheduled.compareAndSet(false, true)) {
            onServing(() -> {
                scheduled.set(false);
                task.run();
            });
        }
    }

    private void onServing(Runnable task) {
        try {
            serving.execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    LOG.atError().setCause(e).log("Watch task failed");
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.atDebug().log("Dropped a watch task because the node is stopping");
        }
    }

    /* --------------- serving thread --------------- */

    private void dispatch() {
        for (Lane lane : addLanes()) {
            List.copyOf(sessions)
                    .forEach(session -> session.addFromItsBeginning(new SegmentTail(lane, hub, session.filter)));
        }
        Set<WatchSession> marked = new LinkedHashSet<>();
        for (Lane lane : lanes) {
            ChangeRing ring = hub.ring(lane.stream);
            ChangeRing.View view = ring.view();
            Cause jumped = lane.jumped(view);
            if (jumped != null) {
                marked.addAll(sessions);
                List.copyOf(sessions).forEach(session -> session.jumped(lane.stream, jumped));
            }
            Cursor head = view.head();
            if (head != null && sessions.isEmpty()) {
                lane.dispatched = head.seq();
            } else if (head != null) {
                advance(lane, head.seq(), marked);
            }
        }
        marked.forEach(WatchSession::pump);
    }

    /** Adds and returns dispatch cursors for the segments created since the last call. */
    private List<Lane> addLanes() {
        List<Lane> added = new ArrayList<>();
        for (int stream = lanes.size(); stream < cluster.plan().groupCount(); stream++) {
            Lane lane = new Lane(stream, hub.ring(stream));
            Cause unused = lane.jumped(lane.ring.view()); // No watcher has read the segment yet.
            lanes.add(lane);
            added.add(lane);
        }
        return added;
    }

    private void advance(Lane lane, long to, Set<WatchSession> marked) {
        while (lane.dispatched < to) {
            long seq = lane.dispatched + 1;
            ChangeRing.Slot step = lane.ring.at(seq);
            if (step == null) {
                return; // It was evicted. The next dispatch detects the gap.
            }
            try {
                for (WatchSession session : index.interestedIn(hub.decode(step))) {
                    session.mark(lane.stream, seq);
                    marked.add(session);
                }
            } catch (RuntimeException e) {
                LOG.atError()
                        .addKeyValue("stream", lane.stream)
                        .addKeyValue("seq", seq)
                        .setCause(e)
                        .log("Cannot decode a change set for watchers; they must read the segment again");
                List.copyOf(sessions).forEach(session -> session.jumped(lane.stream, Cause.REPLACED));
            }
            lane.dispatched = seq;
        }
    }

    private void tick() {
        try {
            dispatch();
            long now = System.nanoTime();
            long most = 0;
            for (WatchSession session : List.copyOf(sessions)) {
                session.tick(now);
                most = Math.max(most, session.lag());
            }
            lag = most;
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Periodic watch check failed");
        }
    }

    /** Queues the watcher's next send behind the other tasks, for fairness. */
    void later(WatchSession session) {
        onServing(session::pump);
    }

    void fetch(WatchSession session, WatchPart part, Scan scan) {
        try {
            bulk.execute(() -> {
                Scan.Page page = read(scan);
                onServing(() -> session.fetched(part, scan, page));
            });
        } catch (RejectedExecutionException e) {
            LOG.atDebug().log("Dropped a watcher's snapshot read because the node is stopping");
        }
    }

    private static Scan.@Nullable Page read(Scan scan) {
        try {
            return scan.next();
        } catch (RuntimeException e) {
            LOG.atInfo().setCause(e).log("A watcher's snapshot ended early");
            return null;
        }
    }

    void broken(WatchSession session, RuntimeException cause) {
        LOG.atError().setCause(cause).log("Dropped a watcher after an unexpected failure");
        session.end(Problem.of(
                Reason.INVARIANT_BROKEN, "The watch failed with an internal error. See this node's log for details."));
    }

    void forget(WatchSession session) {
        if (sessions.remove(session)) {
            index.remove(session);
            watched = !sessions.isEmpty();
        }
        left.accept(session.transport);
    }

    /** Returns the highest staleness of the replicas that the filter reads, or -1 if any of them is unknown. */
    long stalenessMillis(WatchFilter filter) {
        LongStream besides = plugged.stream()
                .filter(subtree -> !filter.pathsOf(subtree.name()).isEmpty())
                .map(Subtree::asOf)
                .filter(Objects::nonNull)
                .mapToLong(ReadPosition::stalenessMillis);
        long[] ages = LongStream.concat(streams(filter).stream().mapToLong(cluster::stalenessMillis), besides)
                .toArray();
        return LongStream.of(ages).anyMatch(age -> age < 0)
                ? -1
                : LongStream.of(ages).max().orElse(0);
    }

    private Set<Integer> streams(WatchFilter filter) {
        Set<Integer> streams = new TreeSet<>(Set.of(0));
        for (Selector selector : filter.selectors()) {
            PoolEntry pool = selector.pool() == null ? null : hub.pools().byId(selector.pool());
            if (pool != null) {
                streams.add(pool.segment());
            } else if (selector.allocations() || selector.pools()) { // Threshold states live in the pools' segments.
                lanes.forEach(lane -> streams.add(lane.stream));
            }
        }
        return streams;
    }
}
