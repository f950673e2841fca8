package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.system.nemesis.FailoverRadiusClient;
import io.nexus.cli.system.nemesis.FailoverRadiusClient.Server;
import io.nexus.cli.system.nemesis.MockAaaServer;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** Sends packets to the nodes' RADIUS endpoints as a BNG does, and runs the AAA server to which they forward. */
final class UdpRadiusTransport implements RadiusTransport, AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final long SEED = 1;

    private final Path clientsFile;
    private final List<Server> servers;
    private final MockAaaServer aaa;
    private final FailoverRadiusClient client;

    /** Chooses the nodes' ports, and writes their clients file into the directory. */
    UdpRadiusTransport(Path dir, int nodes, String pool) throws IOException {
        clientsFile = dir.resolve("radius.yaml");
        servers = Stream.generate(() -> new Server(freeAddress(), freeAddress(), () -> true))
                .limit(nodes)
                .toList();
        client = new FailoverRadiusClient(servers, LOOPBACK, new Random(SEED), event -> {});
        aaa = new MockAaaServer(LOOPBACK, SEED);
        aaa.writeClientsFile(clientsFile, pool);
        new Thread(aaa::serve, "aaa-server").start();
    }

    private static InetSocketAddress freeAddress() {
        return new InetSocketAddress(LOOPBACK, FreePorts.udp());
    }

    /** Returns the RADIUS settings of a node, counted from 0. */
    Map<String, String> environment(int node) {
        return Map.of(
                "NEXUS_RADIUS_AUTH_ADDR",
                        "127.0.0.1:" + servers.get(node).auth().getPort(),
                "NEXUS_RADIUS_ACCT_ADDR",
                        "127.0.0.1:" + servers.get(node).accounting().getPort(),
                "NEXUS_RADIUS_CLIENTS_FILE", clientsFile.toString());
    }

    @Override
    public Accept logIn(Map<String, String> attributes) {
        RadiusMessage response = exchange(RadiusMessage.ACCESS_REQUEST, attributes);
        Map<String, List<String>> reply = AttributeDictionary.decode(response.attributes());
        assertThat(response.code())
                .as("%s is answered with %s", attributes, reply)
                .isEqualTo(RadiusMessage.ACCESS_ACCEPT);
        assertThat(reply).containsKeys("Framed-IP-Address", "Class");
        return new Accept(
                reply.get("Framed-IP-Address").get(0), reply.get("Class").get(0));
    }

    @Override
    public void report(Map<String, String> attributes) {
        assertThat(exchange(RadiusMessage.ACCOUNTING_REQUEST, attributes).code())
                .isEqualTo(RadiusMessage.ACCOUNTING_RESPONSE);
        assertThat(aaa.hasReceived(new RadiusMessage(RadiusMessage.ACCOUNTING_REQUEST, 0, encode(attributes))))
                .as("the AAA server has %s", attributes)
                .isTrue();
    }

    private RadiusMessage exchange(int code, Map<String, String> attributes) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() < deadline) {
            RadiusMessage response = client.exchange(code, encode(attributes));
            if (response != null) {
                return response;
            }
        }
        throw new AssertionError("No node answered " + attributes);
    }

    private static List<Attribute> encode(Map<String, String> attributes) {
        return attributes.entrySet().stream()
                .map(attribute -> AttributeDictionary.encode(attribute.getKey(), attribute.getValue()))
                .toList();
    }

    @Override
    public void close() {
        client.close();
        aaa.close();
    }
}
