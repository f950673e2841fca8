package io.nexus.api.client.watch;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.nexus.api.client.call.CallHandle;
import io.nexus.api.client.call.Caller;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.node.NodeLink;
import io.nexus.api.client.node.NodeSet;
import io.nexus.api.v1.Change;
import io.nexus.api.v1.KeyValue;
import io.nexus.api.v1.Resync;
import io.nexus.api.v1.WatchRequest;
import io.nexus.api.v1.WatchResponse;
import io.nexus.api.v1.WatchServiceGrpc;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A long-lived watch, obtained from {@code NexusClient.watch}. It delivers a snapshot and then changes to a
 * {@link WatchListener}. If a node ends the stream, stops responding or cannot resume, the watch continues on another
 * node, following the protocol in {@code watch.proto}. After trying every known node, it backs off exponentially. It
 * also moves from a stale node to a fresher one. If a node refuses the credentials, the watch tries again after five to
 * ten seconds, because they can be replaced while the client runs.
 *
 * <p>Thread-safe and non-blocking. The listener is called without a lock and never concurrently. Events from an
 * abandoned stream are dropped.
 */
public final class WatchFeed implements AutoCloseable {
    /** Nodes send an event every few seconds, so a longer silence means failure even if the connection is open. */
    private static final long SILENCE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** Detects a hung node or a network that drops packets, neither of which refuses the connection. */
    private static final long CONNECT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A stream that ends sooner counts as a failed attempt, and does not reset the backoff. */
    private static final long MIN_HEALTHY_STREAM_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Spreads restarts after a filter change. The event that causes one reaches all watchers at once, and they must not
     * all request a snapshot together.
     */
    private static final long RESTART_JITTER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long ACCESS_DENIED_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final NodeSet nodes;
    private final Caller caller;
    private final Supplier<WatchRequest> filter;
    private final WatchListener listener;

    private final Set<NodeLink> tried = new HashSet<>();
    private String resumeToken = "";
    private int rounds;
    private boolean closed;
    private @Nullable WatchStream current;

    /**
     * Creates a watch that has not started. Applications use {@code NexusClient.watch} instead.
     *
     * @param filter supplies the keys to watch, and must not block. Its resume token and snapshot flag are ignored. It
     *     is called after each response, and a changed filter restarts the watch with a snapshot within five seconds.
     */
    public WatchFeed(NodeSet nodes, Caller caller, Supplier<WatchRequest> filter, WatchListener listener) {
        this.nodes = nodes;
        this.caller = caller;
        this.filter = filter;
        this.listener = listener;
    }

    /**
     * Starts the watch without blocking. {@code NexusClient.watch} has already called this, so do not call it again.
     */
    public void start() {
        connect();
    }

    private void connect() {
        NodeLink link;
        synchronized (this) {
            link = closed ? null : nodes.pick(tried, System.nanoTime());
            if (link == null) {
                if (!closed) {
                    backOff();
                }
                return;
            }
        }
        openStream(link);
    }

    private void openStream(NodeLink link) {
        WatchRequest streamFilter = filter.get();
        WatchStream stream;
        String startToken;
        synchronized (this) {
            if (closed) {
                return;
            }
            tried.add(link);
            stream = new WatchStream(link, streamFilter);
            current = stream;
            startToken = resumeToken;
        }
        stream.start(startToken);
    }

    /** Schedules a new round after every node has been tried. The caller holds the lock. */
    private void backOff() {
        rounds++;
        tried.clear();
        caller.refreshNodes();
        caller.schedule(this::connect, caller.backoffNanos(rounds));
    }

    /** Ends the stream, notifies the listener and tries another node. */
    private void failOver(WatchStream stream, String reason) {
        endStream(stream, reason, () -> {
            listener.interrupted(reason);
            connect();
        });
    }

    /** Ends the stream, notifies the listener and waits before it tries any node again. */
    private void pause(WatchStream stream, Failure refusal) {
        Duration retryAfter = refusal.retryAfter();
        long nanos =
                retryAfter == null ? ACCESS_DENIED_DELAY_NANOS : Math.max(retryAfter.toNanos(), caller.backoffNanos(1));
        endStream(stream, refusal.message(), () -> {
            listener.interrupted(refusal.message());
            if (refusal.reason().equals("PERMISSION_DENIED")) {
                listener.permissionDenied();
            }
            boolean filterChanged = !stream.streamFilter.equals(filter.get());
            caller.schedule(
                    this::connect,
                    filterChanged ? 0 : ThreadLocalRandom.current().nextLong(nanos, 2 * nanos));
        });
    }

    /** Moves the watch to the given node. The listener sees an interruption only if that node fails. */
    private void moveTo(WatchStream stream, NodeLink target, String reason) {
        endStream(stream, reason, () -> openStream(target));
    }

    /**
     * Ends the stream if it is still the current one.
     *
     * @param afterEnd runs after any response that is being dispatched, so that listener calls never overlap
     */
    private void endStream(WatchStream stream, String reason, Runnable afterEnd) {
        boolean wasDispatching;
        synchronized (this) {
            if (current != stream) {
                return;
            }
            current = null;
            stream.afterEnd = afterEnd;
            wasDispatching = stream.dispatching;
        }
        stream.cancel(reason);
        if (!wasDispatching) {
            afterEnd.run();
        }
    }

    /**
     * Stops the watch without waiting. A response that is being dispatched may still reach the listener. Idempotent.
     */
    @Override
    public void close() {
        WatchStream stream;
        synchronized (this) {
            closed = true;
            stream = current;
            current = null;
        }
        if (stream != null) {
            stream.cancel("The watch was closed.");
        }
    }

    /** One watch stream on one node. */
    private final class WatchStream implements StreamObserver<WatchResponse> {
        private final NodeLink link;
        private final WatchRequest streamFilter;
        private final StalenessProbe stalenessProbe;
        private final CallHandle call = new CallHandle();
        private final long startNanos = System.nanoTime();
        private boolean inSnapshot;
        private boolean restartScheduled;
        private volatile long lastEventNanos = System.nanoTime();

        /* Both fields are guarded by the WatchFeed's lock. */
        private boolean dispatching;
        private @Nullable Runnable afterEnd;

        WatchStream(NodeLink link, WatchRequest streamFilter) {
            this.link = link;
            this.streamFilter = streamFilter;
            this.stalenessProbe = new StalenessProbe(nodes, streamFilter);
        }

        void start(String startToken) {
            // Without a resume token the stream starts with a snapshot, which may be empty.
            if (startToken.isEmpty()) {
                snapshotBegins();
            }
            WatchRequest request = streamFilter.toBuilder()
                    .setResumeToken(startToken)
                    .setSnapshot(true)
                    .build();
            ClientCall<WatchRequest, WatchResponse> started =
                    link.channel().newCall(WatchServiceGrpc.getWatchMethod(), CallOptions.DEFAULT);
            ClientCalls.asyncServerStreamingCall(started, request, this);
            call.onStarted(started);
            caller.schedule(this::checkConnection, CONNECT_TIMEOUT_NANOS);
            caller.schedule(this::checkSilence, SILENCE_TIMEOUT_NANOS / 2);
        }

        void cancel(String reason) {
            call.cancel(reason);
        }

        private void checkConnection() {
            if (isCurrent() && !link.isConnected()) {
                link.avoid(System.nanoTime(), CONNECT_TIMEOUT_NANOS);
                failOver(this, "The node did not accept the connection in time.");
            }
        }

        private void checkSilence() {
            if (!isCurrent()) {
                return;
            }
            if (System.nanoTime() - lastEventNanos > SILENCE_TIMEOUT_NANOS) {
                link.avoid(System.nanoTime(), SILENCE_TIMEOUT_NANOS);
                failOver(this, "The node stopped sending events.");
            } else {
                caller.schedule(this::checkSilence, SILENCE_TIMEOUT_NANOS / 2);
            }
        }

        private boolean isCurrent() {
            synchronized (WatchFeed.this) {
                return current == this;
            }
        }

        private void snapshotBegins() {
            inSnapshot = true;
            listener.snapshotBegins();
        }

        @Override
        public void onNext(WatchResponse response) {
            lastEventNanos = System.nanoTime();
            synchronized (WatchFeed.this) {
                if (current != this) {
                    return;
                }
                dispatching = true;
                if (lastEventNanos - startNanos > MIN_HEALTHY_STREAM_NANOS) {
                    tried.clear();
                    rounds = 0;
                }
            }
            try {
                dispatch(response);
                afterDispatch(response.getResumeToken());
            } finally {
                finishDispatch();
            }
        }

        private void afterDispatch(String responseToken) {
            boolean filterChanged = !streamFilter.equals(filter.get());
            synchronized (WatchFeed.this) {
                resumeToken = filterChanged ? "" : responseToken.isEmpty() ? resumeToken : responseToken;
            }
            Runnable restart = () -> moveTo(this, link, "The watch filter changed.");
            if (filterChanged && inSnapshot) {
                restart.run(); // Only this watcher receives this snapshot, so the restart needs no jitter.
            } else if (filterChanged && !restartScheduled) {
                restartScheduled = true;
                caller.schedule(restart, ThreadLocalRandom.current().nextLong(RESTART_JITTER_NANOS));
            }
        }

        private void finishDispatch() {
            Runnable next;
            synchronized (WatchFeed.this) {
                dispatching = false;
                next = afterEnd;
            }
            if (next != null) {
                next.run();
            }
        }

        private void dispatch(WatchResponse response) {
            switch (response.getEventCase()) {
                case SNAPSHOT -> {
                    if (!inSnapshot) {
                        snapshotBegins();
                    }
                    response.getSnapshot().getEntriesList().forEach(entry -> listener.put(entry, null));
                }
                case SNAPSHOT_END -> {
                    inSnapshot = false;
                    listener.snapshotEnds();
                }
                case CHANGES -> response.getChanges().getChangesList().forEach(this::dispatch);
                case PROGRESS -> {
                    long staleness = response.getProgress().getStalenessMs();
                    listener.progress(staleness);
                    stalenessProbe.probeIfStale(
                            link, staleness, other -> moveTo(this, other, "Another node has fresher replicas."));
                }
                case RESYNC -> resync(response.getResync());
                case EVENT_NOT_SET ->
                    listener.progress(-1); // An event type from a newer server still shows that it is alive.
            }
        }

        private void dispatch(Change change) {
            KeyValue previous = change.hasPrevious() ? change.getPrevious() : null;
            if (change.getType() == Change.Type.DELETE) {
                listener.delete(change.getEntry().getKey(), previous);
            } else if (change.getType() == Change.Type.PUT) {
                listener.put(change.getEntry(), previous);
            }
        }

        private void resync(Resync resync) {
            if (resync.getReason() == Resync.Reason.OTHER_CLUSTER) {
                listener.clusterChanged();
            }
            if (resync.getSnapshotFollows()) {
                synchronized (WatchFeed.this) {
                    resumeToken = "";
                }
                snapshotBegins();
                return;
            }
            synchronized (WatchFeed.this) {
                if (resync.getReason() != Resync.Reason.NODE_BEHIND) {
                    resumeToken = "";
                }
            }
            failOver(this, resync.getMessage());
        }

        @Override
        public void onError(Throwable thrown) {
            Failure failure = Failure.of(thrown, true);
            if (failure.concernsCredentials()) {
                pause(this, failure);
                return;
            }
            Status status = Status.fromThrowable(thrown);
            if (status.getCode() == Status.Code.UNAVAILABLE) {
                link.avoid(System.nanoTime(), MIN_HEALTHY_STREAM_NANOS);
            }
            failOver(this, status.getDescription() == null ? status.getCode().name() : status.getDescription());
        }

        @Override
        public void onCompleted() {
            failOver(this, "The node ended the watch.");
        }
    }
}
