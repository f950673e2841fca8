package io.nexus.server.watch;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.ReplicaIntegrity;
import io.nexus.cluster.metrics.Meters;
import io.nexus.server.service.access.Scope;
import io.nexus.server.watch.keyspace.ChangeSource;
import io.nexus.server.watch.keyspace.Subtree;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Admits watchers and serves them from the local store, on any node. Thread-safe, but {@link #start}, {@link #drain}
 * and {@link #close} are each called by one thread. Closing may block for a few seconds.
 */
public final class Watches implements AutoCloseable {
    private static final List<String> TRANSPORTS = List.of("grpc", "http");
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final Sources sources;
    private final int maxWatchers;
    private final WatchMetrics metrics;
    private final WatchLoop loop;
    private final Map<String, AtomicInteger> watchers = new ConcurrentHashMap<>();
    private final AtomicInteger total = new AtomicInteger();
    private volatile @Nullable ReplicaIntegrity integrity;
    private volatile boolean stopping;

    /**
     * The sources of the watched data.
     *
     * @param subtrees the subtrees besides pools and allocations. Those without a change source are ignored.
     */
    public record Sources(WatchHub hub, ClusterView cluster, List<Subtree> subtrees) {}

    /**
     * A watch request; see {@code nexus.v1.WatchRequest}.
     *
     * @param resumeToken "" for a new watch
     * @param gateway "" for the allocations of all BNGs
     */
    public record Request(
            List<String> pools,
            List<String> subscribers,
            List<String> prefixes,
            String resumeToken,
            boolean snapshot,
            String gateway) {}

    /** The transport's handle on an open watch. Any thread may call it. */
    public interface Watch {
        /** Signals that the sink may be ready again. */
        void ready();

        /** Ends the watch because the client has disconnected. Calls to the sink stop. */
        void cancel();
    }

    /**
     * Creates the service without starting it.
     *
     * @param maxWatchers the maximum number of concurrent watchers over all transports
     */
    public Watches(Sources sources, int maxWatchers, Meters meters) {
        this.sources = sources;
        this.maxWatchers = maxWatchers;
        this.metrics = new WatchMetrics(meters);
        this.loop = new WatchLoop(sources.hub, sources.cluster, sources.subtrees, metrics, this::onWatcherEnded);
        for (String transport : TRANSPORTS) {
            AtomicInteger count = new AtomicInteger();
            watchers.put(transport, count);
            metrics.watchers(transport, count::get);
        }
        metrics.lag(loop::lag);
    }

    /**
     * Starts admitting watchers. Call it once the node has joined a cluster.
     *
     * @param replicas new watchers are rejected while any local replica is not intact
     */
    public void start(ReplicaIntegrity replicas) {
        loop.start();
        changeSources(sources.subtrees).forEach((subtree, source) -> source.addWakeCallback(loop::wakeSubtreeCursors));
        integrity = replicas;
    }

    /**
     * Opens a watch. Events are sent on the serving thread, possibly before this method returns.
     *
     * @param transport "grpc" or "http"
     * @throws ProblemException if a field is invalid, a named pool is outside the scope, or this node cannot admit the watcher now
     */
    public Watch open(Request request, Scope scope, WatchSink sink, String transport) {
        Map<Subtree, ChangeSource> changeSources = changeSources(
                scope.isUnlimited()
                        ? sources.subtrees
                        : sources.subtrees.stream()
                                .map(subtree -> subtree.within(scope))
                                .toList());
        WatchFilter filter = WatchFilter.of(
                request, changeSources.keySet().stream().map(Subtree::name).collect(Collectors.toSet()));
        WatchToken token = request.resumeToken.isEmpty()
                ? null
                : WatchToken.decode(request.resumeToken)
                        .orElseThrow(() -> Problem.field("resume_token", "The value is not a resume token of a watch.")
                                .exception());
        requireServing();
        WatchFilter scopedFilter = filter.within(scope); // After requireServing, because the scope needs the catalogue.
        if (total.getAndUpdate(n -> Math.min(n + 1, maxWatchers)) >= maxWatchers) {
            metrics.refused();
            throw Problem.retry(
                            Reason.OVERLOADED,
                            RETRY_AFTER,
                            "This node has reached its limit of %d watchers. Use another node.",
                            maxWatchers)
                    .exception();
        }
        counterOf(transport).incrementAndGet();
        WatchSession.Setup setup = new WatchSession.Setup(
                scopedFilter,
                request.snapshot,
                transport,
                sources.cluster.plan().clusterId().hashCode());
        return loop.open(setup, token, sink, changeSources);
    }

    private void requireServing() {
        ReplicaIntegrity replicas = integrity;
        if (stopping) {
            throw stopped().exception();
        }
        if (replicas == null) {
            throw Problem.retry(
                            Reason.NODE_STARTING,
                            RETRY_AFTER,
                            "This node has not joined a cluster yet. Run `nexus status` for details.")
                    .exception();
        }
        for (int stream = 0; stream < sources.cluster.plan().groupCount(); stream++) {
            if (!replicas.isIntact(stream) || sources.hub.store(stream).position() == null) {
                throw Problem.retry(
                                Reason.STALE_READ,
                                RETRY_AFTER,
                                "This node's replica of segment %d is incomplete. Use another node.",
                                stream)
                        .exception();
            }
        }
    }

    private void onWatcherEnded(String transport) {
        total.decrementAndGet();
        counterOf(transport).decrementAndGet();
    }

    private AtomicInteger counterOf(String transport) {
        return watchers.computeIfAbsent(transport, name -> new AtomicInteger());
    }

    private static Map<Subtree, ChangeSource> changeSources(List<Subtree> subtrees) {
        Map<Subtree, ChangeSource> changeSources = new TreeMap<>(Comparator.comparing(Subtree::name));
        for (Subtree subtree : subtrees) {
            ChangeSource source = subtree.changes();
            if (source != null) {
                changeSources.put(subtree, source);
            }
        }
        return changeSources;
    }

    private static Problem stopped() {
        return Problem.retry(
                Reason.NODE_STOPPING,
                RETRY_AFTER,
                "This node is stopping. Resume the watch on another node with the last token.");
    }

    /** Ends all watches, so that clients resume on other nodes, and rejects new ones. */
    public void drain() {
        stopping = true;
        loop.endAll(stopped());
    }

    @Override
    public void close() {
        drain();
        loop.close();
    }

    /** Returns whether this node has a watcher of session records, or had one in the last minutes. */
    public boolean watchesSessionRecords() {
        return loop.watchesSessionRecords();
    }
}
