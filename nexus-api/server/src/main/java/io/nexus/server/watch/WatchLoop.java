package io.nexus.server.watch;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.crdt.Cursor;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.watch.WatchEvent.Cause;
import io.nexus.server.watch.keyspace.ChangeSource;
import io.nexus.server.watch.keyspace.Subtree;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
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
    /** A watcher of session records still counts for this long, so that a reconnect does not cause a pass over all records. */
    private static final long RECONNECT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final Logger LOG = LoggerFactory.getLogger(WatchLoop.class);
    private static final int BULK_THREADS = 2;
    private static final int MAX_QUEUED_READS = 100_000; // Each watcher queues at most one read.
    private static final long TICK_MILLIS = 500;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final WatchHub hub;
    private final ClusterView cluster;
    private final List<Subtree> subtrees;
    private final WatchMetrics metrics;
    private final Consumer<String> watcherEndedListener;
    private final WatchIndex index = new WatchIndex();
    private final Set<WatchSession> sessions = new LinkedHashSet<>();
    /** One dispatch cursor per segment. The serving thread adds those of segments that are created later. */
    private final List<DispatchCursor> dispatchCursors = new CopyOnWriteArrayList<>();

    private final AtomicBoolean dispatchScheduled = new AtomicBoolean();
    private final AtomicBoolean wakeScheduled = new AtomicBoolean();
    private final ScheduledThreadPoolExecutor serving =
            Threads.named("watch-serve").scheduler();
    private final ThreadPoolExecutor bulk =
            Threads.named("watch-bulk").fixedPool(BULK_THREADS, new LinkedBlockingQueue<>(MAX_QUEUED_READS));

    private volatile long lag;
    /** False while there are no watchers, so that writer threads need not wake the serving thread. */
    private volatile boolean hasWatchers;

    private final Set<WatchSession> sessionRecordWatchers = ConcurrentHashMap.newKeySet();
    private volatile long sessionRecordsWatchedUntilNanos = System.nanoTime();
    /** The reason for rejecting new watchers, once the loop is draining. */
    private @Nullable Problem drainReason;

    /**
     * Creates the loop without starting it.
     *
     * @param subtrees the subtrees that can be watched besides the segments
     * @param watcherEndedListener called with the transport name of each watcher that has ended
     */
    WatchLoop(
            WatchHub hub,
            ClusterView cluster,
            List<Subtree> subtrees,
            WatchMetrics metrics,
            Consumer<String> watcherEndedListener) {
        this.hub = hub;
        this.cluster = cluster;
        this.subtrees = subtrees;
        this.metrics = metrics;
        this.watcherEndedListener = watcherEndedListener;
        bulk.allowCoreThreadTimeOut(true);
    }

    /** Starts dispatching changes. The store must be open. */
    void start() {
        addDispatchCursors();
        hub.setWakeCallback(() -> {
            if (hasWatchers) {
                scheduleOnce(dispatchScheduled, this::dispatch);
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
            WatchSession.Setup setup,
            @Nullable WatchToken token,
            WatchSink sink,
            Map<Subtree, ChangeSource> changeSources) {
        List<SegmentWatchCursor> segmentCursors = new ArrayList<>();
        dispatchCursors.forEach(
                dispatchCursor -> segmentCursors.add(new SegmentWatchCursor(dispatchCursor, hub, setup.filter())));
        List<SubtreeWatchCursor> subtreeCursors = new ArrayList<>();
        changeSources.forEach((subtree, source) -> {
            List<List<String>> paths = setup.filter().pathsOf(subtree.name());
            if (!paths.isEmpty()) {
                subtreeCursors.add(new SubtreeWatchCursor(subtree, source, paths, System::nanoTime));
            }
        });
        WatchSession session = new WatchSession(setup, sink, this, segmentCursors, subtreeCursors);
        onServing(() -> {
            Problem rejection = drainReason;
            if (rejection != null) {
                session.end(rejection);
                return;
            }
            hasWatchers = true; // Set before dispatching, so that any later change wakes this thread.
            dispatch();
            dispatchCursors.stream()
                    .skip(segmentCursors.size())
                    .forEach(
                            dispatchCursor -> session.add(new SegmentWatchCursor(dispatchCursor, hub, setup.filter())));
            sessions.add(session);
            if (session.includesSessionRecords()) {
                sessionRecordWatchers.add(session);
            }
            hasWatchers = true; // The dispatch may have ended the only other session.
            index.add(session);
            session.begin(token);
        });
        AtomicBoolean flushScheduled = new AtomicBoolean();
        return new Watches.Watch() {
            @Override
            public void ready() {
                scheduleOnce(flushScheduled, session::flush);
            }

            @Override
            public void cancel() {
                onServing(session::close);
            }
        };
    }

    void wakeSubtreeCursors() {
        if (hasWatchers) {
            scheduleOnce(wakeScheduled, () -> List.copyOf(sessions).forEach(WatchSession::wakeSubtreeCursors));
        }
    }

    void endAll(Problem reason) {
        onServing(() -> {
            drainReason = reason;
            List.copyOf(sessions).forEach(session -> session.end(reason));
        });
    }

    void close() {
        serving.shutdown();
        bulk.shutdownNow();
        Threads.awaitTermination(serving, CLOSE_TIMEOUT_SECONDS, "watch-serve");
        Threads.awaitTermination(bulk, CLOSE_TIMEOUT_SECONDS, "watch-bulk");
    }

    /** Schedules the task on the serving thread, unless it is already scheduled and has not started. */
    private void scheduleOnce(AtomicBoolean scheduled, Runnable task) {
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
        for (DispatchCursor dispatchCursor : addDispatchCursors()) {
            List.copyOf(sessions)
                    .forEach(session ->
                            session.addNewSegment(new SegmentWatchCursor(dispatchCursor, hub, session.filter)));
        }
        Set<WatchSession> marked = new LinkedHashSet<>();
        for (DispatchCursor dispatchCursor : dispatchCursors) {
            ChangeRing ring = hub.ring(dispatchCursor.stream);
            ChangeRing.View view = ring.view();
            Cause gap = dispatchCursor.detectGap(view);
            if (gap != null) {
                marked.addAll(sessions);
                List.copyOf(sessions).forEach(session -> session.onGap(dispatchCursor.stream, gap));
            }
            Cursor head = view.head();
            if (head != null && sessions.isEmpty()) {
                dispatchCursor.dispatchedSeq = head.seq();
            } else if (head != null) {
                advance(dispatchCursor, head.seq(), marked);
            }
        }
        marked.forEach(WatchSession::flush);
    }

    /** Adds and returns dispatch cursors for the segments created since the last call. */
    private List<DispatchCursor> addDispatchCursors() {
        List<DispatchCursor> added = new ArrayList<>();
        for (int stream = dispatchCursors.size(); stream < cluster.plan().groupCount(); stream++) {
            DispatchCursor dispatchCursor = new DispatchCursor(stream, hub.ring(stream));
            Cause unused = dispatchCursor.detectGap(dispatchCursor.ring.view()); // No watcher has read the segment yet.
            dispatchCursors.add(dispatchCursor);
            added.add(dispatchCursor);
        }
        return added;
    }

    private void advance(DispatchCursor dispatchCursor, long to, Set<WatchSession> marked) {
        while (dispatchCursor.dispatchedSeq < to) {
            long seq = dispatchCursor.dispatchedSeq + 1;
            ChangeRing.Slot slot = dispatchCursor.ring.get(seq);
            if (slot == null) {
                return; // It was evicted. The next dispatch detects the gap.
            }
            try {
                for (WatchSession session : index.interestedIn(hub.decode(slot))) {
                    session.addMatch(dispatchCursor.stream, seq);
                    marked.add(session);
                }
            } catch (RuntimeException e) {
                LOG.atError()
                        .addKeyValue("stream", dispatchCursor.stream)
                        .addKeyValue("seq", seq)
                        .setCause(e)
                        .log("Cannot decode a change set for watchers; they must read the segment again");
                List.copyOf(sessions).forEach(session -> session.onGap(dispatchCursor.stream, Cause.REPLACED));
            }
            dispatchCursor.dispatchedSeq = seq;
        }
    }

    private void tick() {
        try {
            dispatch();
            long now = System.nanoTime();
            long maxLag = 0;
            for (WatchSession session : List.copyOf(sessions)) {
                session.tick(now);
                maxLag = Math.max(maxLag, session.lag());
            }
            lag = maxLag;
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Periodic watch check failed");
        }
    }

    /** Queues the watcher's next send behind the other tasks, for fairness. */
    void scheduleFlush(WatchSession session) {
        onServing(session::flush);
    }

    void readPage(WatchSession session, WatchCursor cursor, Scan scan) {
        try {
            bulk.execute(() -> {
                Scan.Page page = read(scan);
                onServing(() -> session.onPageRead(cursor, scan, page));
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

    void failSession(WatchSession session, RuntimeException cause) {
        LOG.atError().setCause(cause).log("Dropped a watcher after an unexpected failure");
        session.end(Problem.of(
                Reason.INVARIANT_BROKEN, "The watch failed with an internal error. See this node's log for details."));
    }

    void remove(WatchSession session) {
        if (sessions.remove(session)) {
            index.remove(session);
            hasWatchers = !sessions.isEmpty();
        }
        if (sessionRecordWatchers.contains(session)) {
            sessionRecordsWatchedUntilNanos = System.nanoTime() + RECONNECT_NANOS;
            sessionRecordWatchers.remove(session);
        }
        watcherEndedListener.accept(session.transport);
    }

    /** Returns the highest staleness of the replicas that the filter reads, or -1 if any of them is unknown. */
    long stalenessMillis(WatchFilter filter) {
        LongStream subtreeAges = subtrees.stream()
                .filter(subtree -> !filter.pathsOf(subtree.name()).isEmpty())
                .map(Subtree::asOf)
                .filter(Objects::nonNull)
                .mapToLong(ReadPosition::stalenessMillis);
        long[] ages = LongStream.concat(streams(filter).stream().mapToLong(cluster::stalenessMillis), subtreeAges)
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
                dispatchCursors.forEach(dispatchCursor -> streams.add(dispatchCursor.stream));
            }
        }
        return streams;
    }

    boolean watchesSessionRecords() {
        return !sessionRecordWatchers.isEmpty() || sessionRecordsWatchedUntilNanos - System.nanoTime() > 0;
    }
}
