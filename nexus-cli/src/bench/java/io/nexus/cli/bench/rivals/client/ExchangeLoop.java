package io.nexus.cli.bench.rivals.client;

import io.nexus.cluster.common.concurrent.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests and receives their responses on non-blocking channels. Each channel carries one exchange at a time, and
 * one thread serves all channels. Thread-safe.
 */
public final class ExchangeLoop implements AutoCloseable {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long TIMEOUT_CHECK_MILLIS = 500;
    private static final int RESPONSE_BYTES_MAX = 16 * 1024;

    private final Selector selector;
    private final List<Endpoint> endpoints = new CopyOnWriteArrayList<>();

    /** Receives the outcome of one exchange. */
    public interface ResponseReader {
        /**
         * Looks at the bytes that have arrived so far.
         *
         * @return the action that completes the exchange, or null if the response is incomplete
         */
        @Nullable
        Runnable read(byte[] bytes, int length) throws ProtocolException;

        void failed(String reason);
    }

    public ExchangeLoop() {
        try {
            this.selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Threads.daemons("bench-exchange").start(this::run);
    }

    /** Returns a TCP connection to a loopback port, which is opened on demand and kept alive. */
    public Endpoint tcp(int port) {
        Endpoint endpoint = new Endpoint(port);
        endpoints.add(endpoint);
        return endpoint;
    }

    private void run() {
        long nextCheck = System.nanoTime();
        try {
            while (selector.isOpen()) {
                selector.select(key -> ((Endpoint) key.attachment()).receive().run(), TIMEOUT_CHECK_MILLIS);
                long now = System.nanoTime();
                if (now - nextCheck >= 0) {
                    endpoints.forEach(endpoint -> endpoint.expire(now).run());
                    nextCheck = now + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_CHECK_MILLIS);
                }
            }
        } catch (ClosedSelectorException e) {
            // The loop was closed.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            selector.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        endpoints.forEach(endpoint -> endpoint.abort("CLOSED"));
    }

    /** One channel. Its synchronized methods return the completion, so that the next exchange starts outside the lock. */
    public final class Endpoint {
        @SuppressWarnings("UnnecessaryLambda") // The constant names an outcome.
        private static final Runnable NOTHING = () -> {};

        private final InetSocketAddress server;
        private final ByteBuffer response = ByteBuffer.allocate(RESPONSE_BYTES_MAX);
        private @Nullable ByteChannel channel;
        private @Nullable ResponseReader reader;
        private long sentNanos;

        private Endpoint(int port) {
            this.server = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        }

        /** Sends a request, which must fit the socket's buffer. It is not retransmitted. */
        public void exchange(byte[] request, ResponseReader responseReader) {
            send(request, responseReader).run();
        }

        private synchronized Runnable send(byte[] request, ResponseReader responseReader) {
            reader = responseReader;
            sentNanos = System.nanoTime();
            response.clear();
            try {
                ByteChannel open = channel == null ? connect() : channel;
                return open.write(ByteBuffer.wrap(request)) == request.length ? NOTHING : abort("SHORT_WRITE");
            } catch (IOException | ClosedSelectorException e) {
                return abort("CONNECTION");
            }
        }

        private ByteChannel connect() throws IOException {
            SocketChannel opened = SocketChannel.open(server).setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel = opened;
            opened.configureBlocking(false).register(selector, SelectionKey.OP_READ, this);
            selector.wakeup();
            return opened;
        }

        private synchronized Runnable receive() {
            try {
                int count = channel == null ? 0 : channel.read(response);
                if (count == 0) {
                    return NOTHING;
                }
                if (count < 0 || reader == null) { // Servers close idle connections.
                    return abort("CONNECTION");
                }
                Runnable completion = reader.read(response.array(), response.position());
                if (completion == null) {
                    return response.hasRemaining() ? NOTHING : abort("MALFORMED");
                }
                reader = null;
                return completion;
            } catch (ProtocolException e) {
                return abort("MALFORMED");
            } catch (IOException e) {
                return abort("CONNECTION");
            }
        }

        private synchronized Runnable expire(long nowNanos) {
            return reader != null && nowNanos - sentNanos > TIMEOUT_NANOS ? abort("TIMEOUT") : NOTHING;
        }

        /** Closes the channel, so that a late response cannot reach the next exchange. */
        private synchronized Runnable abort(String reason) {
            try {
                if (channel != null) {
                    channel.close();
                }
            } catch (IOException e) {
                // The next exchange opens a new channel anyway.
            }
            channel = null;
            ResponseReader pending = reader;
            reader = null;
            return pending == null ? NOTHING : () -> pending.failed(reason);
        }
    }
}
