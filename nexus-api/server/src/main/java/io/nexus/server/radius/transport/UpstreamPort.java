package io.nexus.server.radius.transport;

import io.nexus.server.config.HostPort;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sockets to one port of an AAA server, and whether that port responds. A socket has 256 identifiers, so the port opens
 * more sockets as it needs them (RFC 2865, section 2.5), and reuses the least recently used identifier. Not thread-safe.
 */
final class UpstreamPort {
    private static final Logger LOG = LoggerFactory.getLogger(UpstreamPort.class);
    private static final int IDENTIFIERS = 256;
    private static final int SOCKETS_MAX = 64;
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long SKIP_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** A node that has lost the virtual address gets no request that could show a recovery, so a failure must expire. */
    private static final long FAILURE_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final InetSocketAddress address;
    private final Network network;
    private final ResponseHandler handler;
    private final Consumer<PendingRequest> undelivered;
    private final StatusProbe probe;
    private final List<Network.Socket> sockets = new ArrayList<>();
    private final Deque<Slot> free = new ArrayDeque<>();
    private long usedNanos;
    /** The time of the first request since the last response; null if there is none. */
    private @Nullable Long silentSinceNanos;

    private boolean isSkipped;
    private long failedNanos;

    /**
     * False from a probe's response until that of a real request. A server whose database is down may answer only probes, and
     * must not get all requests again after each one.
     */
    private boolean trustsProbe = true;

    /** Receives a datagram from the AAA server. */
    @FunctionalInterface
    interface ResponseHandler {
        /** Handles a datagram for the slot of its identifier, which may be free. */
        void handle(Slot slot, byte[] buffer, int size);
    }

    /** One identifier of one socket. */
    final class Slot {
        private final Network.Socket socket;
        private final int identifier;
        private @Nullable PendingRequest request;
        private byte[] datagram = {};

        private Slot(Network.Socket socket, int identifier) {
            this.socket = socket;
            this.identifier = identifier;
        }

        UpstreamPort port() {
            return UpstreamPort.this;
        }

        /** Returns null if the slot is free. */
        @Nullable
        PendingRequest request() {
            return request;
        }

        byte[] requestAuthenticator() {
            return PacketSigner.authenticatorOf(datagram);
        }

        /** Sends the request. Every call sends the same octets from the same port, so the server detects a duplicate. */
        void send() throws IOException {
            usedNanos = network.nanos();
            if (silentSinceNanos == null) {
                silentSinceNanos = usedNanos;
            }
            socket.send(datagram, address);
        }

        void release() {
            request = null;
            datagram = new byte[0];
            free.addLast(this);
        }
    }

    /** @param undelivered receives the requests that were sent to a closed port */
    UpstreamPort(
            InetSocketAddress address, Network network, ResponseHandler handler, Consumer<PendingRequest> undelivered) {
        this.undelivered = undelivered;
        this.probe = new StatusProbe(address, network, this::onProbeResponse);
        this.address = address;
        this.network = network;
        this.handler = handler;
        this.usedNanos = network.nanos();
    }

    InetSocketAddress address() {
        return address;
    }

    /** Gives the request an identifier, and signs the message that stands for it. */
    Slot acquire(PendingRequest request, RadiusMessage forwarded) throws IOException {
        if (free.isEmpty()) {
            openSocket();
        }
        Slot slot = free.removeFirst();
        slot.request = request;
        slot.datagram = request.signers.upstream().signRequest(forwarded.withIdentifier(slot.identifier));
        return slot;
    }

    private void openSocket() throws IOException {
        if (sockets.size() == SOCKETS_MAX) {
            throw new IOException("All identifiers for " + address + " are in use.");
        }
        List<Slot> slots = new ArrayList<>(IDENTIFIERS);
        Network.Socket socket;
        try {
            socket = network.connect(
                    address,
                    (ignored, from, buffer, size) ->
                            handler.handle(slots.get(Byte.toUnsignedInt(buffer[1])), buffer, size),
                    () -> onClosedPort(slots));
        } catch (IOException noRoute) {
            usedNanos = network.nanos();
            skip();
            throw noRoute;
        }
        sockets.add(socket);
        for (int identifier = 0; identifier < IDENTIFIERS; identifier++) {
            slots.add(new Slot(socket, identifier));
        }
        free.addAll(slots);
    }

    private void onClosedPort(List<Slot> slots) {
        skip();
        for (Slot slot : slots) {
            if (slot.request != null) {
                undelivered.accept(slot.request);
            }
        }
    }

    void responded() {
        silentSinceNanos = null;
        isSkipped = false;
        trustsProbe = true;
        probe.requestAnswered();
    }

    private void onProbeResponse() {
        if (isSkipped && trustsProbe) {
            responded();
            trustsProbe = false;
        }
    }

    void probeIfDue(PacketSigner signer) {
        probe.sendIfDue(signer, !isLive() && trustsProbe);
    }

    StatusProbe probe() {
        return probe;
    }

    /** Returns whether a recent request or the probes show that the port does not respond. */
    boolean isSilent() {
        return (!isLive() && network.nanos() - failedNanos < FAILURE_NANOS) || probe.isFailing();
    }

    /** Returns {@code HOST:PORT}, with the host of the clients file. */
    String name() {
        return new HostPort(address.getHostString(), address.getPort()).toString();
    }

    /** Returns false from when the port is closed, or has answered no request for five seconds, until it responds again. */
    boolean isLive() {
        if (silentSinceNanos != null && network.nanos() - silentSinceNanos >= SILENCE_NANOS) {
            skip();
        }
        return !isSkipped;
    }

    private void skip() {
        if (!isSkipped) {
            LOG.atWarn().addKeyValue("upstream", address).log("An AAA server does not respond");
        }
        isSkipped = true;
        failedNanos = network.nanos();
        silentSinceNanos = null;
    }

    /** Returns true if the port has been skipped for 30 seconds, so that one request should test it. */
    boolean isDueForTrial() {
        return !isLive() && idleNanos() >= SKIP_NANOS;
    }

    long idleNanos() {
        return network.nanos() - usedNanos;
    }

    /** Closes the sockets for requests, and stops skipping the port, if no request has used it for ten minutes. */
    boolean closeIfIdle() {
        boolean isIdle = idleNanos() >= IDLE_NANOS;
        if (isIdle) {
            sockets.forEach(Network.Socket::close);
            sockets.clear();
            free.clear();
            silentSinceNanos = null;
            isSkipped = false;
            trustsProbe = true;
        }
        return isIdle;
    }
}
