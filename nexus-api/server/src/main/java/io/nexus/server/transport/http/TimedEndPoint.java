package io.nexus.server.transport.http;

import io.nexus.cluster.tls.GrpcTls;
import io.nexus.cluster.tls.HandshakeFailures;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * The socket of one HTTP connection, with deadlines for the TLS handshake and for the headers of each request. Jetty
 * has only an idle timeout, which every received byte restarts. Thread-safe.
 */
final class TimedEndPoint extends SocketChannelEndPoint {
    private static final Duration HEADER_TIMEOUT = Duration.ofSeconds(10);

    private enum Phase {
        /** No byte has arrived. */
        CONNECTED,
        HANDSHAKE,
        HEADERS,
        REQUEST,
        IDLE,
        FAILED
    }

    private final @Nullable HandshakeFailures failures;
    private final boolean requiresTls;
    private final @Nullable SocketAddress source;
    private final Object lock = new Object();
    private Phase phase = Phase.CONNECTED;
    private long phaseStartNanos = System.nanoTime();

    /**
     * @param failures null if the port has no TLS
     */
    TimedEndPoint(
            SocketChannel channel,
            ManagedSelector selector,
            SelectionKey key,
            Scheduler scheduler,
            @Nullable HandshakeFailures failures,
            boolean requiresTls) {
        super(channel, selector, key, scheduler);
        this.failures = failures;
        this.requiresTls = requiresTls;
        this.source = channel.socket().getRemoteSocketAddress();
    }

    /** Returns the socket below a TLS endpoint, or the argument if it is the socket. */
    static TimedEndPoint of(EndPoint endPoint) {
        return (TimedEndPoint) (endPoint instanceof EndPoint.Wrapper tls ? tls.unwrap() : endPoint);
    }

    @Override
    public int fill(ByteBuffer buffer) throws IOException {
        int count = super.fill(buffer);
        if (count > 0) {
            onBytes(buffer.get(buffer.limit() - count));
        }
        return count;
    }

    private void onBytes(byte first) {
        synchronized (lock) {
            if (phase == Phase.CONNECTED && failures != null && first == GrpcTls.HANDSHAKE_RECORD) {
                start(Phase.HANDSHAKE);
            } else if (phase == Phase.CONNECTED || phase == Phase.IDLE) {
                start(Phase.HEADERS);
            }
        }
    }

    private void start(Phase next) {
        phase = next;
        phaseStartNanos = System.nanoTime();
    }

    void onHeadersReceived() {
        synchronized (lock) {
            phase = Phase.REQUEST;
        }
    }

    /** Called when the handshake or a request is complete. The connection is idle until the next byte. */
    void onIdle() {
        synchronized (lock) {
            start(Phase.IDLE);
        }
    }

    void onHandshakeFailed(Throwable failure) {
        if (failures != null && failHandshake()) {
            failures.record(source, failure);
        }
    }

    /** Returns true once if a handshake is in progress, so that each connection counts as at most one failure. */
    private boolean failHandshake() {
        synchronized (lock) {
            if (phase != Phase.HANDSHAKE) {
                return false;
            }
            phase = Phase.FAILED;
            return true;
        }
    }

    /** Returns for how long the connection has been waiting for the first byte of a request, or 0 if it is not waiting. */
    long idleNanos(long nowNanos) {
        synchronized (lock) {
            return phase == Phase.CONNECTED || phase == Phase.IDLE ? nowNanos - phaseStartNanos : 0;
        }
    }

    boolean isOverdue(long nowNanos) {
        synchronized (lock) {
            long elapsed = nowNanos - phaseStartNanos;
            return switch (phase) {
                case CONNECTED -> requiresTls && elapsed > HandshakeFailures.TIMEOUT.toNanos();
                case HANDSHAKE, FAILED -> elapsed > HandshakeFailures.TIMEOUT.toNanos();
                case HEADERS -> elapsed > HEADER_TIMEOUT.toNanos();
                case REQUEST, IDLE -> false;
            };
        }
    }

    @Override
    public void onClose(@Nullable Throwable cause) {
        if (failures != null && failHandshake()) {
            failures.record(source, HandshakeFailures.UNFINISHED);
        }
        super.onClose(cause);
    }
}
