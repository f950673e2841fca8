package io.nexus.cluster.peer.tls;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.tls.HandshakeFailures;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts every refusal of a caller that tried to act as a node. It logs each distinct refusal once a minute, and at
 * most 32 in that time. Thread-safe.
 */
public final class RefusalLog {
    private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);
    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);
    static final int LINES_PER_WINDOW = 32;
    private static final int TEXT_LENGTH_MAX = 400;

    private final Meters meters;
    private final RefusalListener listener;
    private final LongSupplier nanos;
    private final Set<List<String>> logged = new HashSet<>();
    private long windowStartNanos;

    public RefusalLog(Meters meters, RefusalListener listener, LongSupplier nanos) {
        this.meters = meters;
        this.listener = listener;
        this.nanos = nanos;
        this.windowStartNanos = nanos.getAsLong();
    }

    /** Returns a new recorder of the port's failed handshakes, which have their own counter. */
    public HandshakeFailures handshakeFailures(String port) {
        return new HandshakeFailures(meters, port);
    }

    /** Records a refusal; {@link RefusalListener} describes the parameters. */
    public void record(String port, String subject, @Nullable SocketAddress source, String reason) {
        meters.counter(MetricNames.PEER_REFUSALS, "port", port).inc();
        String host = source instanceof InetSocketAddress address ? address.getHostString() : "";
        String safeSubject = printable(subject);
        String safeReason = printable(reason);
        if (isFirstInWindow(List.of(port, safeSubject, host, safeReason))) {
            LOG.atWarn()
                    .addKeyValue("port", port)
                    .addKeyValue("subject", safeSubject)
                    .addKeyValue("source", host)
                    .log("Refused a caller as a node: {}", safeReason);
            listener.onRefusal(port, safeSubject, host, safeReason);
        }
    }

    private synchronized boolean isFirstInWindow(List<String> refusal) {
        long now = nanos.getAsLong();
        if (now - windowStartNanos >= WINDOW_NANOS) {
            windowStartNanos = now;
            logged.clear();
        }
        return logged.size() < LINES_PER_WINDOW && logged.add(refusal);
    }

    /** The caller chooses its subject and the ids that it claims, so they could forge log lines. */
    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), TEXT_LENGTH_MAX)).replaceAll("\\p{Cc}", "?");
    }
}
