package io.nexus.cli.systemd;

import io.nexus.server.node.NodeCondition;
import io.nexus.server.node.NodeCondition.Phase;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides when the unit has started, and keeps its status text current.
 *
 * <p>The unit has started when the node is ready, so that an operator may restart the next node as soon as
 * {@code systemctl restart} returns. A node that lacks its peers cannot become ready, and the operator may be about to
 * start them, so its unit counts as started after a short wait. Not thread-safe.
 */
final class ReadinessReporter {
    /** Time for the first heartbeats, or for the bootstrap or join protocol, if the peers are running. */
    static final Duration PEER_WAIT = Duration.ofSeconds(10);

    /** Time from opening the ports until the unit counts as started even if the node is not ready. */
    static final Duration CATCH_UP_WAIT = Duration.ofMinutes(5);

    /** Time for opening the stores. The start timeout is not extended beyond it. */
    static final Duration OPEN_WAIT = Duration.ofMinutes(30);

    private static final Duration EXTENSION = Duration.ofSeconds(90);
    private static final Duration EXTENSION_INTERVAL = Duration.ofSeconds(10);
    private static final int STATUS_CHARS_MAX = 500;

    private final NotifyTransport transport;
    private Duration lastOpening = Duration.ZERO;
    private Duration lastNotWaiting = Duration.ZERO;
    private Duration nextExtension = Duration.ZERO;
    private String reportedStatus = "";
    private boolean started;

    ReadinessReporter(NotifyTransport transport) {
        this.transport = transport;
    }

    /**
     * Sends what has changed. After a failure, the next call sends it again.
     *
     * @param uptime the time since the node began to start
     */
    void report(NodeCondition condition, Duration uptime) throws IOException {
        Phase phase = condition.phase();
        if (phase == Phase.OPENING) {
            lastOpening = uptime;
        }
        if (phase != Phase.WAITING_FOR_PEERS) {
            lastNotWaiting = uptime;
        }
        boolean startsNow = !started
                && (phase == Phase.READY
                        || uptime.minus(lastNotWaiting).compareTo(PEER_WAIT) >= 0
                        || uptime.minus(lastOpening).compareTo(CATCH_UP_WAIT) >= 0);
        boolean extend =
                !started && !startsNow && uptime.compareTo(nextExtension) >= 0 && lastOpening.compareTo(OPEN_WAIT) < 0;
        String status = status(condition);
        List<String> message = new ArrayList<>();
        if (!status.equals(reportedStatus)) {
            message.add("STATUS=" + status);
        }
        if (startsNow) {
            message.add("READY=1");
        }
        if (extend) {
            message.add("EXTEND_TIMEOUT_USEC=" + EXTENSION.toMillis() * 1000);
        }
        if (message.isEmpty()) {
            return;
        }
        transport.send(message);
        reportedStatus = status;
        started |= startsNow;
        if (extend) {
            nextExtension = uptime.plus(EXTENSION_INTERVAL);
        }
    }

    /** Reasons may quote a peer, and a line break in one would start another assignment. */
    private static String status(NodeCondition condition) {
        String text = condition.phase() == Phase.READY
                ? "Ready"
                : "Not ready: " + String.join("; ", condition.reasons()).replaceAll("\\p{Cc}", " ");
        return text.length() <= STATUS_CHARS_MAX ? text : text.substring(0, STATUS_CHARS_MAX) + "...";
    }
}
