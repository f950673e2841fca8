package io.nexus.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.server.local.LocalNodes;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * What today's gateways and their provisioning do, over HTTP against three real nodes: any node answers, also while
 * there is no leader; and two hundred callers at once share a pool to its last address.
 */
@TestMethodOrder(OrderAnnotation.class)
final class HttpContractIntegrationTest {
    private static final long WATCH_NANOS = 60_000_000_000L;
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final String MAC = "02:00:00:12:34:56";
    private static final int CALLERS = 200;

    @TempDir
    static Path dir;

    private static LocalNodes nodes;
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @BeforeAll
    static void start() {
        nodes = new LocalNodes(3, dir);
        post(0, "/api/v1/pools", "{\"id\":\"isp\",\"cidr\":\"10.0.0.0/24\",\"prefix\":24}");
        post(1, "/api/v1/pools", "{\"id\":\"isp6\",\"cidr\":\"2001:db8::/32\",\"prefix\":56}");
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @Test
    @Order(1)
    void provisioning_repeatsItself_atOtherNodes() {
        HttpResponse<String> given = allocate(0, MAC, "isp");
        assertThat(given.statusCode()).isEqualTo(201);
        assertThat(json(given).path("prefix").asInt())
                .as("the prefix of an IPv4 pool has no effect")
                .isEqualTo(32);
        for (int node = 0; node < 3; node++) {
            HttpResponse<String> again = allocate(node, MAC, "isp");
            assertThat(again.statusCode()).isEqualTo(200);
            assertThat(json(again).path("ip")).isEqualTo(json(given).path("ip"));
        }
        assertThat(post(2, "/api/v1/pools", "{\"id\":\"isp\",\"cidr\":\"10.0.0.0/24\",\"prefix\":24}")
                        .statusCode())
                .isEqualTo(200);
        assertThat(post(2, "/api/v1/pools", "{\"id\":\"isp\",\"cidr\":\"10.0.0.0/25\"}")
                        .statusCode())
                .isEqualTo(409);
        assertThat(post(0, "/api/v1/pools", "{\"id\":\"six\",\"cidr\":\"2001:db9::/32\"}")
                        .statusCode())
                .as("an IPv6 pool needs a prefix")
                .isEqualTo(400);
    }

    @Test
    @Order(2)
    void discover_isAnsweredByEveryNode_rawColonsAndAll() {
        String ip = json(allocate(0, MAC, "isp")).path("ip").asText();
        for (int node = 0; node < 3; node++) {
            int asked = node;
            Awaitility.await("node " + node)
                    .until(() -> raw(asked, "/api/v1/allocations/" + MAC).startsWith("HTTP/1.1 200"));
            assertThat(raw(node, "/api/v1/allocations/" + MAC)).contains("\"ip\":\"" + ip + "\"");
            assertThat(raw(node, "/api/v1/pools/isp"))
                    .startsWith("HTTP/1.1 200")
                    .contains("\"cidr\":\"10.0.0.0/24\"");
            assertThat(raw(node, "/api/v1/allocations/02:00:00:00:00:00"))
                    .startsWith("HTTP/1.1 404")
                    .contains("Content-Length: 0")
                    .endsWith("\r\n\r\n");
            assertThat(raw(node, "/health")).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    @Order(2)
    void explain_hasHeardOfWhatWasAnswered_byWhateverNode() {
        post(0, "/api/v1/pools", "{\"id\":\"told\",\"cidr\":\"10.8.0.0/24\"}");
        for (int i = 0; i < 12; i++) {
            String subscriber = "told-" + i;
            String ip = json(allocate(i % 3, subscriber, "told")).path("ip").asText();
            JsonNode byAddress = json(get((i + 1) % 3, "/api/v1/explain?ip=" + ip));
            assertThat(byAddress.path("units").path(0).path("state").asText()).isEqualTo("ACTIVE");
            assertThat(byAddress.path("as_of")).hasSize(1);
            assertThat(json(get((i + 2) % 3, "/api/v1/explain?subscriber_id=" + subscriber))
                            .path("units")
                            .path(0)
                            .path("ip")
                            .asText())
                    .isEqualTo(ip);
        }
    }

    @Test
    @Order(2)
    void poolsListsAndThePast_withTheTokenOfAWrite_showItOnAnyNode() {
        for (int i = 0; i < 6; i++) {
            String pool = "young-" + i;
            HttpResponse<String> created =
                    post(i % 3, "/api/v1/pools", "{\"id\":\"" + pool + "\",\"cidr\":\"10.20." + i + ".0/24\"}");
            assertThat(json(get((i + 1) % 3, "/api/v1/pools?token=" + token(created)))
                            .path("pools")
                            .findValuesAsText("id"))
                    .contains(pool);
            HttpResponse<String> given = allocate(i % 3, "young", pool);
            for (int node = 0; node < 3; node++) {
                String demand = "?token=" + token(given);
                assertThat(json(get(node, "/api/v1/pools/" + pool + demand))
                                .path("allocated")
                                .asInt())
                        .isEqualTo(1);
                assertThat(json(get(node, "/api/v1/pools/" + pool + "/allocations" + demand))
                                .path("count")
                                .asInt())
                        .isEqualTo(1);
                String ip = json(given).path("ip").asText();
                assertThat(json(get(node, "/api/v1/history/" + ip + demand))
                                .path("count")
                                .asInt())
                        .isEqualTo(1);
            }
        }
    }

    private static String token(HttpResponse<String> written) {
        return written.headers().firstValue("X-Nexus-Token").orElseThrow();
    }

    @Test
    @Order(3)
    void dualStack_hasABareAddressAndALength() {
        JsonNode six = json(allocate(1, MAC, "isp6"));
        assertThat(six.path("ip").asText()).doesNotContain("/").contains(":");
        assertThat(six.path("prefix").asInt()).isEqualTo(56);
        JsonNode four = json(get(1, "/api/v1/allocations/" + MAC));
        assertThat(four.path("pool_id").asText()).as("IPv4 first").isEqualTo("isp");
        assertThat(json(get(2, "/api/v1/allocations/" + MAC + "?all=true&owner=true"))
                        .path("count")
                        .asInt())
                .isEqualTo(2);
    }

    @Test
    @Order(4)
    void twoHundredCallersAtOnce_getEachAddressOnce_andNobodyGetsOneTooMany() {
        post(0, "/api/v1/pools", "{\"id\":\"tight\",\"cidr\":\"10.9.0.0/25\"}");
        int addresses = 128 - 3; // network, broadcast, and the first host, since there is no gateway
        ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
        try {
            List<CompletableFuture<HttpResponse<String>>> calls = IntStream.range(0, CALLERS)
                    .mapToObj(
                            i -> CompletableFuture.supplyAsync(() -> allocate(i % 3, "caller-" + i, "tight"), callers))
                    .toList();
            List<HttpResponse<String>> answers =
                    calls.stream().map(CompletableFuture::join).toList();
            List<String> given = answers.stream()
                    .filter(answer -> answer.statusCode() == 201)
                    .map(answer -> json(answer).path("ip").asText())
                    .toList();
            assertThat(given).hasSize(addresses).doesNotHaveDuplicates().doesNotContain("10.9.0.1");
            assertThat(answers).filteredOn(answer -> answer.statusCode() != 201).allSatisfy(answer -> {
                // A node that cannot look the subscriber up within a second responds with 422.
                assertThat(answer.statusCode()).isIn(409, 422);
                assertThat(json(answer).path("reason").asText()).isEqualTo("POOL_EXHAUSTED");
            });
            for (int node = 0; node < 3; node++) {
                assertThat(allocate(node, "latecomer", "tight").statusCode()).isEqualTo(409);
            }
        } finally {
            callers.shutdownNow();
        }
        Awaitility.await("every node counts the same")
                .until(() -> IntStream.range(0, 3)
                        .allMatch(node -> json(get(node, "/api/v1/pools/tight"))
                                        .path("allocated")
                                        .asInt()
                                == addresses));
    }

    @Test
    @Order(5)
    void watch_goesOnAtAnotherNode() throws IOException {
        String token;
        try (Socket first = watch(0, "")) {
            BufferedReader lines = lines(first);
            next(lines, "id: "); // only now the watch has its place: what was written before is not told
            assertThat(allocate(0, "watched-1", "isp").statusCode()).isEqualTo(201);
            token = tokenOf(lines, "watched-1");
        }
        assertThat(allocate(1, "watched-2", "isp").statusCode()).isEqualTo(201);
        try (Socket second = watch(2, "Last-Event-ID: " + token + "\r\n")) {
            assertThat(next(lines(second), "data: ")).as("only what came since").contains("watched-2");
        }
    }

    @Test
    @Order(6)
    void document_isServedByEveryNode() {
        for (int node = 0; node < 3; node++) {
            assertThat(json(get(node, "/openapi.json")).path("openapi").asText())
                    .isEqualTo("3.1.0");
        }
    }

    @Test
    @Order(7)
    void withoutAnyLeader_whatIsKnownIsAnswered_andNobodyIsSaidNotToBeThere() {
        nodes.stop(List.of(1, 2));
        assertThat(get(0, "/health").statusCode()).isEqualTo(200);
        assertThat(get(0, "/api/v1/allocations/" + MAC).statusCode()).isEqualTo(200);
        assertThat(get(0, "/api/v1/pools/isp").statusCode()).isEqualTo(200);
        assertThat(json(get(0, "/api/v1/explain?subscriber_id=" + MAC)).path("units"))
                .hasSize(2);
        HttpResponse<String> unsure = get(0, "/api/v1/allocations/nobody");
        assertThat(unsure.statusCode())
                .as("not 404: a day in the walled garden")
                .isEqualTo(503);
        assertThat(unsure.headers().firstValue("Retry-After")).isPresent();
    }

    /* --------------- steps --------------- */

    private static HttpResponse<String> allocate(int node, String subscriber, String pool) {
        return post(
                node, "/api/v1/allocations", "{\"subscriber_id\":\"" + subscriber + "\",\"pool_id\":\"" + pool + "\"}");
    }

    private static HttpResponse<String> get(int node, String path) {
        return send(request(node, path).GET().build());
    }

    private static HttpResponse<String> post(int node, String path, String body) {
        return send(request(node, path).POST(BodyPublishers.ofString(body)).build());
    }

    private static HttpRequest.Builder request(int node, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(node) + path))
                .timeout(Duration.ofSeconds(30));
    }

    private static int port(int node) {
        return nodes.grpcPort(node) + 1;
    }

    private static HttpResponse<String> send(HttpRequest request) {
        try {
            return CLIENT.send(request, BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    private static JsonNode json(HttpResponse<String> answer) {
        try {
            return MAPPER.readTree(answer.body());
        } catch (IOException e) {
            throw new UncheckedIOException(answer.statusCode() + " " + answer.body(), e);
        }
    }

    /** As a gateway of today sends it: nothing in the path is encoded. */
    private static String raw(int node, String path) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(node))) {
            socket.setSoTimeout(20_000);
            String request = "GET " + path
                    + " HTTP/1.1\r\nHost: localhost\r\nAccept-Encoding: gzip\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            ByteArrayOutputStream answer = new ByteArrayOutputStream();
            socket.getInputStream().transferTo(answer);
            return answer.toString(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Socket watch(int node, String header) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(node));
        socket.setSoTimeout(20_000);
        String request = "GET /api/v1/watch?pool=isp&snapshot=false HTTP/1.0\r\nHost: localhost\r\n" + header + "\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    private static BufferedReader lines(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    }

    /** The token of the event that tells of somebody; it comes before the data. */
    private static String tokenOf(BufferedReader lines, String subscriber) throws IOException {
        String token = "";
        for (String line = next(lines, ""); !isDataOf(line, subscriber); line = next(lines, "")) {
            token = line.startsWith("id: ") ? line.substring(4) : token;
        }
        return token;
    }

    private static boolean isDataOf(String line, String subscriber) {
        return line.startsWith("data: ") && line.contains('"' + subscriber + '"');
    }

    /** The next line that begins so. */
    private static String next(BufferedReader lines, String start) throws IOException {
        List<String> passed = new ArrayList<>();
        long deadline = System.nanoTime() + WATCH_NANOS; // signs of life keep the connection from timing out
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.startsWith(start)) {
                return line;
            }
            passed.add(line);
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("nothing that begins with '" + start + "' came, but " + passed);
            }
        }
        throw new AssertionError("the stream ended after " + passed);
    }
}
