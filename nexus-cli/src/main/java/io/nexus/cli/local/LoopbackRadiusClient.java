package io.nexus.cli.local;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * Sends RADIUS requests to ports on loopback as a BNG does. Many requests share a socket, and an unanswered request is
 * retransmitted three times. The caller bounds the requests in flight. Thread-safe; futures complete on the client's thread.
 */
public final class LoopbackRadiusClient implements AutoCloseable {
    private static final Duration RETRANSMISSION_INTERVAL = Duration.ofSeconds(3);
    private static final int TRANSMISSIONS_MAX = 4;
    private static final int IDENTIFIERS = 256;
    private static final long TICK_MILLIS = 50;

    private final PacketSigner signer;
    private final long intervalNanos;
    private final Selector selector;
    private final ByteBuffer buffer = ByteBuffer.allocate(RadiusMessage.BYTES_MAX);
    /** The least recently used first. */
    private final Deque<Identifier> free = new ArrayDeque<>();
    /** In the order of their latest transmission. */
    private final Map<Identifier, Request> pending = new LinkedHashMap<>();

    private record Identifier(DatagramChannel socket, int number) {}

    private static final class Request {
        final CompletableFuture<RadiusMessage> response = new CompletableFuture<>();
        final InetSocketAddress server;
        final byte[] datagram;
        int transmissionsLeft;
        long sentNanos;

        Request(int port, byte[] datagram, int transmissions) {
            this.transmissionsLeft = transmissions;
            this.server = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
            this.datagram = datagram;
        }
    }

    public LoopbackRadiusClient(String secret) {
        this(secret, RETRANSMISSION_INTERVAL);
    }

    public LoopbackRadiusClient(String secret, Duration retransmissionInterval) {
        this.signer = new PacketSigner(secret.getBytes(StandardCharsets.UTF_8));
        this.intervalNanos = retransmissionInterval.toNanos();
        try {
            this.selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Threads.daemons("radius-client").start(this::run);
    }

    /** Gives the request an identifier, signs it and sends it. Without a response, the future fails with a timeout. */
    public CompletableFuture<RadiusMessage> send(int port, RadiusMessage message) {
        return send(port, message, TRANSMISSIONS_MAX);
    }

    /** Sends a request at most {@code transmissions} times, so that the caller can then try another server. */
    public synchronized CompletableFuture<RadiusMessage> send(int port, RadiusMessage message, int transmissions) {
        try {
            // A server may still be busy with an identifier that it has just answered.
            if (free.size() < IDENTIFIERS / 2) {
                openSocket();
            }
            Identifier identifier = free.removeFirst();
            Request request =
                    new Request(port, signer.signRequest(message.withIdentifier(identifier.number)), transmissions);
            transmit(identifier, request);
            return request.response;
        } catch (IOException | ClosedSelectorException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void openSocket() throws IOException {
        DatagramChannel socket = DatagramChannel.open();
        socket.setOption(StandardSocketOptions.SO_RCVBUF, IDENTIFIERS * RadiusMessage.BYTES_MAX)
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .configureBlocking(false)
                .register(selector, SelectionKey.OP_READ);
        selector.wakeup();
        for (int number = 0; number < IDENTIFIERS; number++) {
            free.addLast(new Identifier(socket, number));
        }
    }

    private void transmit(Identifier identifier, Request request) throws IOException {
        request.transmissionsLeft--;
        request.sentNanos = System.nanoTime();
        pending.put(identifier, request);
        identifier.socket.send(ByteBuffer.wrap(request.datagram), request.server);
    }

    private void run() {
        try {
            while (true) {
                selector.select(TICK_MILLIS);
                serveSockets().forEach(Runnable::run);
            }
        } catch (IOException | ClosedSelectorException e) {
            pendingRequests().forEach(request -> request.response.completeExceptionally(e));
        }
    }

    private synchronized List<Request> pendingRequests() {
        return List.copyOf(pending.values());
    }

    /** Returns the completions of futures, which must run outside the lock. */
    private synchronized List<Runnable> serveSockets() throws IOException {
        List<Runnable> completions = new ArrayList<>();
        for (SelectionKey key : selector.selectedKeys()) {
            DatagramChannel socket = (DatagramChannel) key.channel();
            while (socket.receive(buffer.clear()) != null) {
                receive(socket, completions);
            }
        }
        selector.selectedKeys().clear();
        retransmit(completions);
        return completions;
    }

    /** Discards a datagram that answers no pending request, such as the second response to a retransmitted one. */
    private void receive(DatagramChannel socket, List<Runnable> completions) {
        RadiusMessage response;
        try {
            response = RadiusMessage.parse(buffer.array(), buffer.position());
        } catch (ProtocolException malformed) {
            return;
        }
        Identifier identifier = new Identifier(socket, response.identifier());
        Request request = pending.get(identifier);
        if (request != null
                && signer.verifyResponse(response, PacketSigner.authenticatorOf(request.datagram))
                        != PacketSigner.Verdict.WRONG) {
            pending.remove(identifier);
            free.addLast(identifier);
            completions.add(() -> request.response.complete(response));
        }
    }

    private void retransmit(List<Runnable> completions) throws IOException {
        long now = System.nanoTime();
        while (!pending.isEmpty()) {
            Map.Entry<Identifier, Request> oldest =
                    pending.entrySet().iterator().next();
            Identifier identifier = oldest.getKey();
            Request request = oldest.getValue();
            if (now - request.sentNanos < intervalNanos) {
                return;
            }
            pending.remove(identifier);
            if (request.transmissionsLeft > 0) {
                transmit(identifier, request);
            } else {
                free.addLast(identifier);
                completions.add(() -> request.response.completeExceptionally(
                        new TimeoutException(request.server + " did not respond.")));
            }
        }
    }

    @Override
    public synchronized void close() {
        try (selector) {
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
