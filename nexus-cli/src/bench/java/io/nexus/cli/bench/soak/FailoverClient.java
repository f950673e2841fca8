package io.nexus.cli.bench.soak;

import io.nexus.cli.bench.rivals.login.RadiusPorts;
import io.nexus.cli.local.LoopbackRadiusClient;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Sends requests as BNGs with several RADIUS servers do. Each BNG prefers one node. A request goes there twice, and then
 * twice to the next node. All BNGs skip a node that has answered nothing in that time. Thread-safe.
 */
final class FailoverClient implements SimulatedBngs.Transport {
    private static final int TRANSMISSIONS_PER_NODE = 2;
    private static final long DEAD_TIME_MILLIS = 60_000;

    private final LoopbackRadiusClient client;
    private final List<RadiusPorts> nodes;
    private final RequestStatistics statistics;
    private final AtomicLongArray answeredMillis;
    private final AtomicLongArray deadUntilMillis;

    FailoverClient(LoopbackRadiusClient client, List<RadiusPorts> nodes, RequestStatistics statistics) {
        this.client = client;
        this.nodes = nodes;
        this.statistics = statistics;
        this.answeredMillis = new AtomicLongArray(nodes.size());
        this.deadUntilMillis = new AtomicLongArray(nodes.size());
    }

    @Override
    public CompletableFuture<Optional<RadiusMessage>> send(int bng, RadiusMessage request) {
        long sentMillis = statistics.nowMillis();
        int first = firstLiveNode(bng);
        CompletableFuture<RadiusMessage> answered = nodes.size() == 1
                ? client.send(port(first, request), request)
                : sendTo(first, request).exceptionallyCompose(thrown -> sendTo(firstLiveNode(first + 1), request));
        return answered.handle((response, thrown) -> {
            String failure =
                    thrown != null ? "unanswered" : response.code() == RadiusMessage.ACCESS_REJECT ? "rejected" : null;
            statistics.onEnded(isReport(request), sentMillis, failure);
            return failure == null ? Optional.of(response) : Optional.empty();
        });
    }

    /** Uses the node again at once, as a BNG does after a response to Status-Server. */
    void markLive(int node) {
        answeredMillis.set(node, statistics.nowMillis());
        deadUntilMillis.set(node, 0);
    }

    private CompletableFuture<RadiusMessage> sendTo(int node, RadiusMessage request) {
        long sentMillis = statistics.nowMillis();
        return client.send(port(node, request), request, TRANSMISSIONS_PER_NODE).whenComplete((response, thrown) -> {
            if (thrown == null) {
                markLive(node);
            } else if (answeredMillis.get(node) < sentMillis) {
                deadUntilMillis.set(node, statistics.nowMillis() + DEAD_TIME_MILLIS);
            }
        });
    }

    private int firstLiveNode(int from) {
        for (int i = 0; i < nodes.size(); i++) {
            int node = (from + i) % nodes.size();
            if (deadUntilMillis.get(node) <= statistics.nowMillis()) {
                return node;
            }
        }
        return from % nodes.size();
    }

    private int port(int node, RadiusMessage request) {
        return isReport(request)
                ? nodes.get(node).accounting()
                : nodes.get(node).authentication();
    }

    private static boolean isReport(RadiusMessage request) {
        return request.code() == RadiusMessage.ACCOUNTING_REQUEST;
    }
}
