package io.nexus.cli.system.nemesis;

import io.nexus.api.transport.radius.codec.Attribute;
import io.nexus.api.transport.radius.codec.PacketSigner;
import io.nexus.api.transport.radius.codec.RadiusMessage;
import io.nexus.cli.system.lab.LabNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Sends one RADIUS request at a time. It sends each twice to one node, and then under a new identifier to the next. It
 * also discards some responses, so that requests that have taken effect are repeated without any fault.
 */
final class FailoverRadiusClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 400;
    private static final int FAILOVERS_MAX = 8;

    private final ProxyLoad load;
    private final List<LabNode> hosts;
    private final Random random;
    private final DatagramSocket socket;
    private final PacketSigner signer = MockAaaServer.newSigner();
    private int host;
    private int identifier;

    FailoverRadiusClient(ProxyLoad load, List<LabNode> hosts, InetAddress source, Random random) throws IOException {
        this.load = load;
        this.hosts = hosts;
        this.random = random;
        this.socket = new DatagramSocket(new InetSocketAddress(source, 0));
        socket.setSoTimeout(TIMEOUT_MILLIS);
    }

    /** Returns the response, or null if no node has sent one. The request may then still take effect. */
    @Nullable
    RadiusMessage exchange(int code, List<Attribute> attributes) {
        if (random.nextInt(5) == 0) {
            host = random.nextInt(hosts.size());
        }
        for (int failovers = 0; failovers <= FAILOVERS_MAX; failovers++) {
            LabNode node = hosts.get(host);
            if (load.isPresent(node)) {
                byte[] authenticator = new byte[RadiusMessage.AUTHENTICATOR_BYTES];
                random.nextBytes(authenticator);
                RadiusMessage response = ask(node, new RadiusMessage(code, ++identifier, authenticator, attributes));
                if (response != null) {
                    return response;
                }
                load.count("failovers");
            }
            host = (host + 1) % hosts.size();
        }
        load.count("requests without a response");
        return null;
    }

    private @Nullable RadiusMessage ask(LabNode node, RadiusMessage request) {
        byte[] datagram = signer.signRequest(request);
        DatagramPacket packet = new DatagramPacket(
                datagram,
                datagram.length,
                request.code() == RadiusMessage.ACCESS_REQUEST ? node.radiusAuthAddress() : node.radiusAcctAddress());
        RadiusMessage response = send(packet);
        if (response == null || random.nextInt(20) == 0) {
            load.count("retransmissions");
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
