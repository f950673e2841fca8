package io.nexus.server.radius.transport;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.net.InetSocketAddress;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the endpoint's packets, and logs each cause of drops at most every ten seconds. Not thread-safe. */
public final class PacketMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(PacketMonitor.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Meters meters;
    private final Listener listener;
    private final Map<DropCause, Long> loggedAtNanos = new EnumMap<>(DropCause.class);

    /** Receives the endpoint's events on its thread, so it must not block. */
    public interface Listener {
        /** Reports a new request that the endpoint has admitted. */
        default void received(ClientPacket request) {}

        /** Reports a drop of a packet from this sender, or of the response to its request. */
        default void dropped(DropCause cause, InetSocketAddress sender) {}
    }

    public PacketMonitor(Meters meters, Listener listener) {
        this.meters = meters;
        this.listener = listener;
        for (DropCause cause : DropCause.values()) { // an alert on the rate must see the first drop
            meters.counter(MetricNames.RADIUS_DROPS, "cause", cause.label()).inc(0);
        }
    }

    void received(ClientPacket request) {
        meters.counter(MetricNames.RADIUS_PACKETS, "type", request.isAccounting() ? "accounting" : "access")
                .inc();
        listener.received(request);
    }

    void retransmitted() {
        meters.counter(MetricNames.RADIUS_PACKETS, "type", "duplicate").inc();
    }

    void responded(RadiusMessage response, boolean isCommitted) {
        String type = switch (response.code()) {
            case RadiusMessage.ACCESS_ACCEPT -> "accept";
            case RadiusMessage.ACCESS_REJECT -> "reject";
            case RadiusMessage.ACCESS_CHALLENGE -> "challenge";
            default -> isCommitted ? "accounting" : "uncommitted";
        };
        meters.counter(MetricNames.RADIUS_RESPONSES, "type", type).inc();
    }

    /** @param detail names the client entry or the fault; it must contain no secret */
    void dropped(DropCause cause, InetSocketAddress sender, String detail, long nowNanos) {
        meters.counter(MetricNames.RADIUS_DROPS, "cause", cause.label()).inc();
        listener.dropped(cause, sender);
        Long last = loggedAtNanos.get(cause);
        if (last == null || nowNanos - last >= LOG_INTERVAL_NANOS) {
            loggedAtNanos.put(cause, nowNanos);
            LOG.atWarn()
                    .addKeyValue("cause", cause.label())
                    .addKeyValue("source", sender.getAddress().getHostAddress())
                    .addKeyValue("detail", detail)
                    .log("Dropped a RADIUS packet. {}", cause.advice());
        }
    }
}
