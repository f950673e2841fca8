package io.nexus.cli.system.nemesis;

import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends one RADIUS request at a time. It sends each twice to one node, and then under a new identifier to the next. It
 * also discards some responses, so that requests that have taken effect are repeated without any fault.
 */
public final class FailoverRadiusClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 400;
    private static final int FAILOVERS_MAX = 8;

    private final Consumer<String> events;
    private final List<Server> hosts;
    private final Random random;
    private final DatagramSocket socket;
    private final PacketSigner signer = MockAaaServer.newSigner();
    private int host;
    private int identifier;

    /** The RADIUS ports of a node. The client skips a node that is not in the cluster at the moment. */
    public record Server(InetSocketAddress auth, InetSocketAddress accounting, BooleanSupplier isPresent) {}

    /** Opens a socket. The client names each retransmission, failover and unanswered request to {@code events}. */
    public FailoverRadiusClient(List<Server> hosts, InetAddress source, Random random, Consumer<String> events)
            throws IOException {
        this.events = events;
        this.hosts = hosts;
        this.random = random;
        this.socket = new DatagramSocket(new InetSocketAddress(source, 0));
        socket.setSoTimeout(TIMEOUT_MILLIS);
    }

    /** Returns the response, or null if no node has sent one. The request may then still take effect. */
    public @Nullable RadiusMessage exchange(int code, List<Attribute> attributes) {
        if (random.nextInt(5) == 0) {
            host = random.nextInt(hosts.size());
        }
        for (int failovers = 0; failovers <= FAILOVERS_MAX; failovers++) {
            Server node = hosts.get(host);
            if (node.isPresent.getAsBoolean()) {
                byte[] authenticator = new byte[RadiusMessage.AUTHENTICATOR_BYTES];
                random.nextBytes(authenticator);
                RadiusMessage response = ask(node, new RadiusMessage(code, ++identifier, authenticator, attributes));
                if (response != null) {
                    return response;
                }
                events.accept("failovers");
            }
            host = (host + 1) % hosts.size();
        }
        events.accept("requests without a response");
        return null;
    }

    private @Nullable RadiusMessage ask(Server node, RadiusMessage request) {
        byte[] datagram = signer.signRequest(request);
        DatagramPacket packet = new DatagramPacket(
                datagram,
                datagram.length,
                request.code() == RadiusMessage.ACCESS_REQUEST ? node.auth : node.accounting);
        RadiusMessage response = send(packet);
        if (response == null || random.nextInt(20) == 0) {
            events.accept("retransmissions");
            response = send(packet);
            return random.nextBoolean() ? response : null;
        }
        return response;
    }

    private @Nullable RadiusMessage send(DatagramPacket request) {
        byte[] authenticator = PacketSigner.authenticatorOf(request.getData());
        try {
            socket.send(request);
            while (true) { // Responses to earlier requests may arrive first.
                DatagramPacket packet = new DatagramPacket(new byte[RadiusMessage.BYTES_MAX], RadiusMessage.BYTES_MAX);
                socket.receive(packet);
                RadiusMessage response = RadiusMessage.parse(packet.getData(), packet.getLength());
                if (signer.verifyResponse(response, authenticator) == PacketSigner.Verdict.SIGNED) {
                    return response;
                }
            }
        } catch (SocketTimeoutException e) {
            return null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
