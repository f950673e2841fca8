package io.nexus.cli.local;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import io.nexus.statemachine.files.PrivateFiles;
import io.nexus.statemachine.model.Macs;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Takes the sessions of a training run through the nodes' RADIUS proxy. It plays the BNG, and an AAA server on loopback that
 * accepts every request.
 */
final class ProxyTraining implements AutoCloseable {
    private static final int START = 1;
    private static final int STOP = 2;
    private static final int INTERIM_UPDATE = 3;
    private static final int ACCT_DELAY_TIME = 41;
    private static final int ACCT_INPUT_OCTETS = 42;
    private static final int ACCT_OUTPUT_OCTETS = 43;
    private static final int ACCT_SESSION_TIME = 46;
    private static final int OCTETS_PER_SECOND = 100_000;

    /** RADIUS counts time in seconds, so a report that follows sooner might change nothing. */
    private static final Executor A_SECOND_LATER =
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

    /** Logins, Starts and Interim-Updates dominate a node's load, so only one session in this many stops. */
    private static final int STOP_INTERVAL = 5;

    private final String secret = UUID.randomUUID().toString();
    private final LoopbackRadiusClient bng = new LoopbackRadiusClient(secret);
    private final DatagramSocket server = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    private final Path clientsFile;
    /** Each node's authentication port, followed by its accounting port. */
    private final List<Integer> ports = new ArrayList<>();

    /** An accepted login, with the attributes that each of its Accounting-Requests repeats. */
    record Session(int node, int number, List<Attribute> attributes, long startNanos) {}

    /** Writes the clients file and its secret to {@code dir}. */
    ProxyTraining(Path dir, int nodes) throws IOException {
        PrivateFiles.write(dir.resolve("bng.secret"), secret.getBytes(StandardCharsets.UTF_8));
        clientsFile = Files.writeString(dir.resolve("radius.yaml"), """
                - name: training
                  networks: [127.0.0.1/32]
                  secret_file: bng.secret
                  mode: proxy
                  upstreams: ["127.0.0.1:%1$s:%1$s"]
                  pools: ["{Called-Station-Id}"]
                """.formatted(server.getLocalPort()));
        while (ports.size() < 2 * nodes) {
            try (DatagramSocket free = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
                if (!ports.contains(free.getLocalPort())) {
                    ports.add(free.getLocalPort());
                }
            }
        }
        Threads.daemons("training-aaa").start(this::acceptAll);
    }

    /** Returns the settings that make a node, counted from 0, a proxy. */
    Map<String, String> environment(int node) {
        return Map.of(
                "NEXUS_RADIUS_AUTH_ADDR",
                "127.0.0.1:" + ports.get(2 * node),
                "NEXUS_RADIUS_ACCT_ADDR",
                "127.0.0.1:" + ports.get(2 * node + 1),
                "NEXUS_RADIUS_CLIENTS_FILE",
                clientsFile.toString());
    }

    /** Logs a subscriber in. Fails unless the subscriber gets an address. */
    CompletableFuture<Session> logIn(int node, int number, String pool) {
        List<Attribute> line = List.of(
                Attribute.text(Attribute.USER_NAME, "user" + number + "@isp.example"),
                Attribute.text(Attribute.ACCT_SESSION_ID, "session-" + number),
                Attribute.text(Attribute.NAS_IDENTIFIER, "bng"),
                Attribute.integer(Attribute.NAS_PORT, number),
                Attribute.text(Attribute.NAS_PORT_ID, "ae0:" + number),
                Attribute.text(
                        Attribute.CALLING_STATION_ID,
                        Macs.format(ByteBuffer.allocate(6)
                                .putShort((short) 0x0200)
                                .putInt(number)
                                .array())),
                Attribute.text(Attribute.CALLED_STATION_ID, pool));
        byte[] authenticator = new byte[RadiusMessage.AUTHENTICATOR_BYTES];
        ThreadLocalRandom.current().nextBytes(authenticator);
        return bng.send(ports.get(2 * node), new RadiusMessage(RadiusMessage.ACCESS_REQUEST, 0, authenticator, line))
                .thenApply(accept -> {
                    if (!accept.has(Attribute.FRAMED_IP_ADDRESS)) {
                        throw new IllegalStateException("The RADIUS proxy assigned no address.");
                    }
                    List<Attribute> attributes = new ArrayList<>(line);
                    attributes.addAll(accept.all(Attribute.FRAMED_IP_ADDRESS));
                    attributes.addAll(accept.all(Attribute.CLASS));
                    return new Session(node, number, attributes, System.nanoTime());
                });
    }

    /** Sends the session's Start and an Interim-Update. Some sessions go on to a second Interim-Update and a Stop. */
    CompletableFuture<?> account(Session session) {
        CompletableFuture<RadiusMessage> updated =
                report(session, START).thenComposeAsync(done -> report(session, INTERIM_UPDATE), A_SECOND_LATER);
        return session.number % STOP_INTERVAL != 0
                ? updated
                : updated.thenComposeAsync(done -> report(session, INTERIM_UPDATE), A_SECOND_LATER)
                        .thenCompose(done -> report(session, STOP));
    }

    private CompletableFuture<RadiusMessage> report(Session session, int status) {
        List<Attribute> attributes = new ArrayList<>(session.attributes);
        attributes.add(Attribute.integer(Attribute.ACCT_STATUS_TYPE, status));
        attributes.add(Attribute.integer(Attribute.EVENT_TIMESTAMP, (int) (System.currentTimeMillis() / 1_000)));
        attributes.add(Attribute.integer(ACCT_DELAY_TIME, 0));
        if (status != START) {
            int seconds = (int) TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - session.startNanos);
            attributes.add(Attribute.integer(ACCT_SESSION_TIME, seconds));
            attributes.add(Attribute.integer(ACCT_INPUT_OCTETS, seconds * OCTETS_PER_SECOND));
            attributes.add(Attribute.integer(ACCT_OUTPUT_OCTETS, seconds * OCTETS_PER_SECOND));
        }
        return bng.send(
                ports.get(2 * session.node + 1), new RadiusMessage(RadiusMessage.ACCOUNTING_REQUEST, 0, attributes));
    }

    private void acceptAll() {
        PacketSigner signer = new PacketSigner(secret.getBytes(StandardCharsets.UTF_8));
        byte[] buffer = new byte[RadiusMessage.BYTES_MAX];
        while (!server.isClosed()) {
            try {
                DatagramPacket received = new DatagramPacket(buffer, buffer.length);
                server.receive(received);
                RadiusMessage request = RadiusMessage.parse(buffer, received.getLength());
                int code = request.code() == RadiusMessage.ACCESS_REQUEST
                        ? RadiusMessage.ACCESS_ACCEPT
                        : RadiusMessage.ACCOUNTING_RESPONSE;
                byte[] response = signer.signResponse(
                        new RadiusMessage(code, request.identifier(), List.of()), request.authenticator());
                server.send(new DatagramPacket(response, response.length, received.getSocketAddress()));
            } catch (IOException e) {
                // The socket is closed, or the BNG retransmits the request.
            }
        }
    }

    @Override
    public void close() {
        bng.close();
        server.close();
    }
}
