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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The AAA server behind the nodes' RADIUS proxy. It accepts every user but {@link #UNKNOWN_USER}, remembers the accounting
 * that it acknowledges, and loses one request in fifty. One port serves both kinds of requests. Thread-safe.
 */
public final class MockAaaServer implements AutoCloseable {
    static final String UNKNOWN_USER = "unknown-user";
    private static final String SECRET = "the secret of the nemesis";

    private final DatagramSocket socket;
    private final Random random;
    private final PacketSigner signer = newSigner();
    private final Set<List<Attribute>> reports = ConcurrentHashMap.newKeySet();

    public MockAaaServer(InetAddress address, long seed) throws IOException {
        this.socket = new DatagramSocket(new InetSocketAddress(address, 0));
        this.random = new Random(seed);
    }

    static PacketSigner newSigner() {
        return new PacketSigner(SECRET.getBytes(StandardCharsets.US_ASCII));
    }

    /** Writes a clients file and its secret, for BNGs that have this server's address. */
    public void writeClientsFile(Path clientsFile, String pool) throws IOException {
        Path secret = Files.writeString(clientsFile.resolveSibling("bngs.secret"), SECRET);
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        Files.writeString(
                clientsFile, """
                - name: bngs
                  networks: [%1$s/32]
                  secret_file: bngs.secret
                  mode: proxy
                  upstreams: ["%1$s:%2$s:%2$s"]
                  pools: [%3$s]
                """.formatted(socket.getLocalAddress().getHostAddress(), socket.getLocalPort(), pool));
    }

    /** Tells whether a report with this one's session id and status type has arrived. */
    public boolean hasReceived(RadiusMessage report) {
        return reports.contains(key(report));
    }

    private static List<Attribute> key(RadiusMessage report) {
        return List.of(
                report.all(Attribute.ACCT_SESSION_ID).get(0),
                report.all(Attribute.ACCT_STATUS_TYPE).get(0));
    }

    /** Serves requests until the server is closed. */
    public void serve() {
        try {
            while (!socket.isClosed()) {
                DatagramPacket packet = new DatagramPacket(new byte[RadiusMessage.BYTES_MAX], RadiusMessage.BYTES_MAX);
                socket.receive(packet);
                RadiusMessage request = RadiusMessage.parse(packet.getData(), packet.getLength());
                if (signer.verifyRequest(request) != PacketSigner.Verdict.SIGNED) {
                    throw new IllegalStateException("A node forwarded a request without a valid signature.");
                }
                if (random.nextInt(50) != 0) {
                    RadiusMessage response = new RadiusMessage(handle(request), request.identifier(), List.of());
                    packet.setData(signer.signResponse(response, request.authenticator()));
                    socket.send(packet);
                }
            }
        } catch (IOException e) {
            if (!socket.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Returns the code of the response. */
    private int handle(RadiusMessage request) {
        if (request.code() == RadiusMessage.ACCOUNTING_REQUEST) {
            reports.add(key(request));
            return RadiusMessage.ACCOUNTING_RESPONSE;
        }
        return request.attributes().contains(Attribute.text(Attribute.USER_NAME, UNKNOWN_USER))
                ? RadiusMessage.ACCESS_REJECT
                : RadiusMessage.ACCESS_ACCEPT;
    }

    @Override
    public void close() {
        socket.close();
    }
}
