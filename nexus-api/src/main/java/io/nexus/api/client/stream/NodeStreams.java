package io.nexus.api.client.stream;

import io.nexus.api.client.node.NodeLink;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Keeps one current stream to each node. A stream has the API key from its start, so it is <em>retired</em> after a minute
 * or a refusal: it takes no new calls, and closes after its last reply. Thread-safe and non-blocking.
 */
public final class NodeStreams {
    private static final int MAX_IN_FLIGHT_PER_STREAM = 8_192;
    private static final long LIFETIME_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Map<NodeLink, Current> current = new ConcurrentHashMap<>();
    private final Set<NodeStream> open = ConcurrentHashMap.newKeySet();

    private record Current(NodeStream stream, long untilNanos) {}

    public NodeStream to(NodeLink link, long nowNanos) {
        Current known = current.get(link);
        if (known != null && known.untilNanos - nowNanos > 0) {
            return known.stream;
        }
        Current next = current.compute(
                link,
                (node, old) -> old != null && old.untilNanos - nowNanos > 0
                        ? old
                        : new Current(
                                new NodeStream(node.channel(), MAX_IN_FLIGHT_PER_STREAM), nowNanos + LIFETIME_NANOS));
        open.add(next.stream);
        return next.stream;
    }

    public void retire(NodeStream stream) {
        current.values().removeIf(each -> each.stream.equals(stream));
    }

    /** Fails the calls that have timed out, and closes the idle retired streams. */
    public void expire(long nowNanos) {
        current.values().removeIf(each -> each.untilNanos - nowNanos <= 0);
        for (NodeStream stream : List.copyOf(open)) {
            stream.expire(nowNanos);
            if (stream.inFlight() == 0 && current.values().stream().noneMatch(each -> each.stream.equals(stream))) {
                open.remove(stream);
                stream.close();
            }
        }
    }

    public boolean hasCallsInFlight() {
        return open.stream().anyMatch(stream -> stream.inFlight() > 0);
    }

    public void close() {
        open.forEach(NodeStream::close);
    }
}
