package io.nexus.api.replication.sink;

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
    private static final long FULL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long FULL_CALM_NANOS = TimeUnit.SECONDS.toNanos(60);
    /** A path of this length is longer than in the fan-out tree of any cluster. */
    private static final int VIA_MAX = 8;

    private final int stream;
    private final FollowContext node;
    private final PeerBackoff avoided = new PeerBackoff();
    private final UpstreamMonitor watch = new UpstreamMonitor();
    private final Map<String, Long> fullAt = new HashMap<>();
    private final Set<String> named = new LinkedHashSet<>();
    private List<String> via = List.of();

    UpstreamPicker(int stream, FollowContext node) {
        this.stream = stream;
        this.node = node;
    }

    /** Returns the upstream to follow now, or nothing if no node is suitable. */
    Optional<Upstream> pick(StreamReceiver receiver, long now) {
        return choose(receiver, now, false);
    }

    /** Like {@link #pick}, but falls back to a peer that is in backoff. */
    Optional<Upstream> pickAnother(StreamReceiver receiver, long now) {
        Optional<Upstream> other = choose(receiver, now, false);
        return other.isPresent() ? other : choose(receiver, now, true);
    }

    private Optional<Upstream> choose(StreamReceiver receiver, long now, boolean anybody) {
        Optional<Upstream> chosen = node.upstreams()
                .choose(
                        stream,
                        new UpstreamPolicy.Terms(
                                peer -> (anybody || avoided.allows(peer, now)) && !isFull(peer, now, FULL_NANOS),
                                receiver::tooOldAt,
                                List.copyOf(named)),
                        receiver.position(),
                        receiver.suspect() || receiver.superseded());
        chosen.ifPresent(upstream -> watch.chosen(now));
        return chosen;
    }

    /** Checks the health of the current upstream. */
    UpstreamMonitor.Finding look(String upstream, Position here, long now) {
        UpstreamMonitor.Finding finding = watch.look(
                now,
                node.tails().heardNanos(upstream, now),
                here.seq(),
                node.upstreams().known(stream, here.incarnation(), upstream),
                node.upstreams().bestKnown(stream, here.incarnation()));
        if (finding != UpstreamMonitor.Finding.FINE) {
            LOG.atInfo()
                    .addKeyValue("stream", stream)
                    .addKeyValue("upstream", upstream)
                    .addKeyValue("finding", finding)
                    .log("Upstream is silent or lagging");
        }
        return finding;
    }

    /** Returns true if the upstream is a read replica although a voting replica is available. */
    boolean betterThan(String upstream, StreamReceiver receiver, long now) {
        return node.upstreams()
                .betterThan(
                        stream,
                        upstream,
                        peer -> avoided.allows(peer, now) && !isFull(peer, now, FULL_CALM_NANOS),
                        receiver::tooOldAt);
    }

    void failed(String peer, long now) {
        avoided.add(peer, now);
    }

    void succeeded() {
        avoided.succeeded();
    }

    /** Records that the peer is at its fan-out limit and suggested its own downstream nodes instead. */
    void full(String peer, List<String> instead, long now) {
        if (fullAt.values().stream().allMatch(at -> now - at > FULL_NANOS)) {
            named.clear(); // The earlier suggestions may be out of date.
        }
        fullAt.put(peer, now);
        instead.stream().filter(id -> !id.equals(node.peers().selfId())).forEach(named::add);
    }

    /**
     * Returns true if the path contains this node or is too long. Each node passes its path on to its downstream nodes,
     * so a node that closes a cycle finds its own id.
     */
    boolean goesInCircles(List<String> via) {
        return via.contains(node.peers().selfId()) || via.size() >= VIA_MAX;
    }

    /** Publishes the path on which this node receives the stream, for its downstream nodes. */
    void comesBy(List<String> toUpstream, String upstream) {
        List<String> way = new ArrayList<>(toUpstream);
        way.add(upstream);
        tell(way);
    }

    void comesFromNobody() {
        tell(List.of());
    }

    private void tell(List<String> way) {
        if (!way.equals(via)) {
            via = List.copyOf(way);
            node.listener().onUpstream(stream, via);
        }
    }

    private boolean isFull(String peer, long now, long forNanos) {
        Long at = fullAt.get(peer);
        return at != null && now - at <= forNanos;
    }
}
