package io.nexus.cluster.replication.sink;

import io.nexus.crdt.Position;
import io.nexus.crdt.StreamReceiver;
import io.nexus.crdt.Upstream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which node one stream follows and when to switch. It remembers the peers that failed, the peers that are at
 * their fan-out limit ("full"), and the alternatives that full peers suggested. Writer thread only.
 */
final class UpstreamPicker {
    private static final Logger LOG = LoggerFactory.getLogger(UpstreamPicker.class);
    /**
     * The delay before a full peer is tried again while the stream has no upstream. With an upstream, the longer delay
     * below applies.
     */
    private static final long FULL_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long FULL_RETRY_WITH_UPSTREAM_NANOS = TimeUnit.SECONDS.toNanos(60);
    /** A path of this length is longer than in the fan-out tree of any cluster. */
    private static final int MAX_PATH_LENGTH = 8;

    private final int stream;
    private final FollowContext context;
    private final PeerBackoff backoff = new PeerBackoff();
    private final UpstreamMonitor monitor = new UpstreamMonitor();
    private final Map<String, Long> fullAtNanos = new HashMap<>();
    private final Set<String> suggested = new LinkedHashSet<>();
    private List<String> via = List.of();

    UpstreamPicker(int stream, FollowContext context) {
        this.stream = stream;
        this.context = context;
    }

    /** Returns the upstream to follow now, or nothing if no node is suitable. */
    Optional<Upstream> pick(StreamReceiver receiver, long now) {
        return choose(receiver, now, false);
    }

    /** Like {@link #pick}, but falls back to a peer that is in backoff. */
    Optional<Upstream> pickReplacement(StreamReceiver receiver, long now) {
        Optional<Upstream> other = choose(receiver, now, false);
        return other.isPresent() ? other : choose(receiver, now, true);
    }

    private Optional<Upstream> choose(StreamReceiver receiver, long now, boolean ignoreBackoff) {
        Optional<Upstream> chosen = context.upstreams()
                .choose(
                        stream,
                        new UpstreamPolicy.Constraints(
                                peer -> (ignoreBackoff || backoff.allows(peer, now))
                                        && !isFull(peer, now, FULL_RETRY_NANOS),
                                receiver::tooOldAt,
                                List.copyOf(suggested)),
                        receiver.position(),
                        receiver.suspect() || receiver.superseded());
        chosen.ifPresent(upstream -> monitor.reset(now));
        return chosen;
    }

    /** Checks the health of the current upstream. */
    UpstreamMonitor.Health checkHealth(String upstream, Position localPosition, long now) {
        UpstreamMonitor.Health health = monitor.check(
                now,
                context.tails().lastReceivedNanos(upstream, now),
                localPosition.seq(),
                context.upstreams().reportedSeq(stream, localPosition.incarnation(), upstream),
                context.upstreams().highestKnownSeq(stream, localPosition.incarnation()));
        if (health != UpstreamMonitor.Health.FINE) {
            LOG.atInfo()
                    .addKeyValue("stream", stream)
                    .addKeyValue("upstream", upstream)
                    .addKeyValue("finding", health)
                    .log("Upstream is silent or lagging");
        }
        return health;
    }

    /** Returns true if the upstream is a read replica although a voting replica is available. */
    boolean hasBetterUpstream(String upstream, StreamReceiver receiver, long now) {
        return context.upstreams()
                .hasBetterUpstream(
                        stream,
                        upstream,
                        peer -> backoff.allows(peer, now) && !isFull(peer, now, FULL_RETRY_WITH_UPSTREAM_NANOS),
                        receiver::tooOldAt);
    }

    void failed(String peer, long now) {
        backoff.failed(peer, now);
    }

    void succeeded() {
        backoff.succeeded();
    }

    /** Records that the peer is at its fan-out limit and suggested its own downstream nodes instead. */
    void markFull(String peer, List<String> alternatives, long now) {
        if (fullAtNanos.values().stream().allMatch(at -> now - at > FULL_RETRY_NANOS)) {
            suggested.clear(); // The earlier suggestions may be out of date.
        }
        fullAtNanos.put(peer, now);
        alternatives.stream().filter(id -> !id.equals(context.peers().selfId())).forEach(suggested::add);
    }

    /**
     * Returns true if the path contains this node or is too long. Each node passes its path on to its downstream nodes,
     * so a node that closes a cycle finds its own id.
     */
    boolean isInvalidPath(List<String> via) {
        return via.contains(context.peers().selfId()) || via.size() >= MAX_PATH_LENGTH;
    }

    /** Publishes the path on which this node receives the stream, for its downstream nodes. */
    void setPath(List<String> toUpstream, String upstream) {
        List<String> path = new ArrayList<>(toUpstream);
        path.add(upstream);
        publishPath(path);
    }

    void clearPath() {
        publishPath(List.of());
    }

    private void publishPath(List<String> path) {
        if (!path.equals(via)) {
            via = List.copyOf(path);
            context.listener().onUpstream(stream, via);
        }
    }

    private boolean isFull(String peer, long now, long forNanos) {
        Long at = fullAtNanos.get(peer);
        return at != null && now - at <= forNanos;
    }
}
