package io.nexus.cluster.tls;

import com.codahale.metrics.Counter;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the failed TLS handshakes of one port, and logs at most one line per ten seconds. Thread-safe. */
public final class HandshakeFailures {
    /** The time within which an incoming connection must finish its handshake. */
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    public static final String UNFINISHED =
            "the client closed the connection, or did not finish the handshake within " + TIMEOUT.toSeconds() + " s";
    public static final String PLAINTEXT = "the client sent plaintext, but this port requires TLS";

    private static final String REJECTED = "the caller rejected this node's certificate";
    private static final Logger LOG = LoggerFactory.getLogger(HandshakeFailures.class);
    private static final long LOG_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int CAUSE_LENGTH_MAX = 300;
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    private final String port;
    private final Counter counter;
    private long lastLogNanos = System.nanoTime() - LOG_INTERVAL_NANOS;
    private long suppressed;

    /**
     * Creates the counter of one port.
     *
     * @param port the label in the metric and the log: grpc, http, peer or raft
     */
    public HandshakeFailures(Meters meters, String port) {
        this.port = port;
        this.counter = meters.counter(MetricNames.TLS_HANDSHAKE_FAILURES, "port", port);
    }

    public void record(@Nullable SocketAddress source, Throwable failure) {
        record(source, describe(failure));
    }

    public synchronized void record(@Nullable SocketAddress source, String cause) {
        counter.inc();
        long now = System.nanoTime();
        if (now - lastLogNanos < LOG_INTERVAL_NANOS) {
            suppressed++;
            return;
        }
        // The cause may quote the client's certificate, which is untrusted input.
        String shortened = cause.substring(0, Math.min(cause.length(), CAUSE_LENGTH_MAX));
        LOG.atWarn()
                .addKeyValue("port", port)
                .addKeyValue("source", source instanceof InetSocketAddress inet ? inet.getHostString() : source)
                .addKeyValue("suppressed", suppressed)
                .log("TLS handshake failed: {}", UNPRINTABLE.matcher(shortened).replaceAll("?"));
        lastLogNanos = now;
        suppressed = 0;
    }

    /**
     * Returns whether the failure is an alert with which the other end rejects a certificate. BoringSSL and the JDK
     * report a received alert only in the message. BoringSSL sends internal_error when a trust manager rejects a chain.
     */
    public static boolean isCertificateAlert(Throwable failure) {
        String text = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
        return failure instanceof SSLException
                && text.contains("alert")
                && Stream.of("certificate", "unknown_ca", "internal_error").anyMatch(text::contains);
    }

    private static String describe(Throwable failure) {
        if (failure instanceof ClosedChannelException) {
            return UNFINISHED;
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return String.valueOf(cause.getMessage());
            }
            if (isCertificateAlert(cause)) {
                return REJECTED;
            }
            // OpenSSL sends that alert unencrypted in TLS 1.3, and BoringSSL finds the record too short to decrypt.
            if (String.valueOf(cause.getMessage()).endsWith("BAD_PACKET_LENGTH")) {
                return REJECTED + ", or sent a damaged record";
            }
        }
        return failure.getMessage() == null ? failure.toString() : failure.getMessage();
    }
}
