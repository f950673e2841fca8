package io.nexus.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.nexus.server.access.AccessRules;
import io.nexus.server.local.LocalNodes;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Calls every HTTP route and gRPC method of a node that has not joined a cluster, and compares the responses with a
 * recording. The operations come from {@link AccessRules}, which lists all of them. After an intended change, copy
 * {@code target/starting-node.txt} over the recording.
 */
class StartingNodeIntegrationTest {
    private static final Path RECORDING = Path.of("src/test/resources/starting-node.txt");

    /** These responses describe the build or the machine, so the recording only says whether the call succeeded. */
    private static final Set<String> BODY_VARIES = Set.of(
            "GET /",
            "GET /metrics",
            "GET /openapi.json",
            "GET /api/v1/activity",
            "nexus.v1.DiagnosticsService/Diagnose");

    /** Requests that take another path through a service than the one that the probe builds for their route. */
    private static final List<String> OTHER_REQUESTS = List.of(
            "GET /lookup?subscriber_id=ann",
            "GET /api/v1/pools?max_staleness_ms=1000",
            "GET /api/v1/allocations?gateway_id=bng1",
            "GET /api/v1/keys?prefix=/nexus/hashring",
            "POST /api/v1/gateways/bng1/release");

    private static final Map<String, String> VALUES = requestValues();

    @Test
    void nodeWithoutACluster_respondsAsRecorded(@TempDir Path directory) throws Exception {
        Map<String, String> environment = new HashMap<>();
        try (ServerSocket silentPeer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                LocalNodes nodes = new LocalNodes(0, 1, directory, environment)) {
            environment.put("NEXUS_PEERS", nodes.peerAddress(0) + ",127.0.0.1:" + silentPeer.getLocalPort());
            nodes.start(0);
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> nodes.node(0).condition().reasons().toString().contains("no reply from peer"));

            List<String> responses = callEverything(nodes);

            Files.write(Path.of("target").resolve(RECORDING.getFileName()), responses);
            assertThat(responses).containsExactlyElementsOf(Files.readAllLines(RECORDING));
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    private static List<String> callEverything(LocalNodes nodes) throws Exception {
        ManagedChannel channel = Grpc.newChannelBuilder(nodes.grpcAddress(0), InsecureChannelCredentials.create())
                .build();
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        AccessProbe probe = new AccessProbe(channel, http, "http://127.0.0.1:" + (nodes.grpcPort(0) + 1));
        try {
            List<String> responses = new ArrayList<>();
            for (String operation : new TreeSet<>(AccessRules.all().keySet())) {
                AccessProbe.Response response = operation.contains(" ")
                        ? probe.call(operation, "", VALUES)
                        : probe.call(grpcMethod(operation), "", VALUES);
                responses.add(operation + " -> " + normalize(operation, response.text()));
            }
            for (String request : OTHER_REQUESTS) {
                String[] parts = request.split(" ", 2);
                String response = probe.send(parts[0], parts[1], "", parts[0].equals("POST") ? "{}" : null)
                        .text();
                responses.add(request + " -> " + normalize(request, response));
            }
            return responses;
        } finally {
            channel.shutdownNow();
        }
    }

    /** Finds a method such as {@code nexus.v1.PoolService/GetPool} in the generated classes. */
    private static MethodDescriptor grpcMethod(String name) throws ReflectiveOperationException {
        String[] parts = name.split("/", 2);
        var service = (ServiceDescriptor) Class.forName("io." + parts[0].replace("nexus.", "nexus.api.") + "Grpc")
                .getMethod("getServiceDescriptor")
                .invoke(null);
        return ((ProtoServiceDescriptorSupplier) Objects.requireNonNull(service.getSchemaDescriptor()))
                .getServiceDescriptor()
                .findMethodByName(parts[1]);
    }

    /** Puts a response on one line, without what differs between runs. Like protobuf, it omits empty lists. */
    private static String normalize(String operation, String response) {
        if (BODY_VARIES.contains(operation) && !response.matches("(?s)([45]\\d\\d |Status\\{).*")) {
            return "succeeds";
        }
        return response.replaceAll("\\s+", " ")
                .replaceAll("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}", "UUID")
                .replaceAll("127\\.0\\.0\\.1:\\d+", "ADDRESS")
                .replaceAll("(no reply from peer ADDRESS)[^\"]*", "$1")
                .replace("This node has not joined a cluster yet. Run `nexus status` for details.", "NOT_JOINED")
                .replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z|\\b\\d{13}\\b", "TIME")
                .replaceAll(" uptime_seconds: \\d+|,\"uptime_seconds\":\\d+|,\"\\w+\":\\[]", "")
                .replaceAll("^Status\\{code=(\\w+), description=(.*), cause=null}$", "$1 $2")
                .strip()
                .replaceFirst("^$", "an empty message");
    }

    /** Returns values for request fields by name. An empty value makes the probe fill in a nested message. */
    private static Map<String, String> requestValues() {
        Map<String, String> values = new HashMap<>();
        List.of("id", "pool_id", "pools", "name").forEach(field -> values.put(field, "p"));
        List.of("spec", "isp", "subscriber", "session", "device", "calls", "lookup_by_subscriber")
                .forEach(message -> values.put(message, ""));
        values.putAll(Map.of(
                "node",
                "node-0",
                "subscriber_id",
                "ann",
                "gateway_id",
                "bng1",
                "ip",
                "100.64.0.7",
                "cidr",
                "100.64.0.0/24",
                "from_ms",
                "1",
                "to_ms",
                "2",
                "key",
                "/nexus/pools/p",
                "prefix",
                "/nexus/pools"));
        return values;
    }
}
