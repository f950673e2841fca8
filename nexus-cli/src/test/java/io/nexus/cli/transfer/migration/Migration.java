package io.nexus.cli.transfer.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cli.command.NodeCommands;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Acts as one ISP's operator and BNG: it imports files, and sends logins and accounting over HTTP.
 *
 * <p>Many ISPs share a node, so each has a number. A {@code ~} in a file, name or address stands for it: ISP 7 sends
 * {@code 10.~.0.1} as {@code 10.7.0.1}, and {@code homes~} as {@code homes7}. Returned addresses have the {@code ~} again.
 */
final class Migration {
    static final String BNG = "192.0.2.~";
    static final String ADDRESS = "Framed-IP-Address";
    static final String PREFIX = "Delegated-IPv6-Prefix";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final ObjectMapper JSON = new ObjectMapper();

    private final EmbeddedNode node;
    private final NodeCommands nexus;
    private final Path dir;
    private final int number;
    private final StringBuilder transcript = new StringBuilder();
    private int nextPort = 1000;

    /** A subscriber's line. Its MAC address derives from its NAS-Port. */
    record Line(String user, int port, String sessionId) {
        Line(String user, int port) {
            this(user, port, "s~-" + port);
        }

        Line redialled() {
            return new Line(user, port, sessionId + "-next");
        }

        String mac() {
            return "02:ab:00:00:%02x:%02x".formatted(port >> 8, port & 0xff);
        }
    }

    /** @param number from 1 to 255, and unique on the node */
    Migration(EmbeddedNode node, Path dir, int number) {
        this.node = node;
        this.nexus = NodeCommands.of(node.grpc());
        this.dir = dir;
        this.number = number;
    }

    /** Imports a file with {@code --create-pools --apply}, which must succeed, and returns the report. */
    String importFile(String text, String... options) {
        return importFile(ExitCode.OK, text, options);
    }

    String importFile(ExitCode expected, String text, String... options) {
        Path file = dir.resolve("file-" + number);
        try {
            Files.writeString(file, numbered(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        transcript.append("\n--- file\n").append(numbered(text));
        List<Object> operands = new ArrayList<>(List.of(file, "--receipts", dir.resolve("receipts-" + number)));
        operands.addAll(List.of(options));
        String report = nexus.run(expected, "import --create-pools --apply --zone UTC", operands.toArray());
        transcript.append("--- report\n").append(report);
        return unnumbered(report);
    }

    /** Returns the imported files and their reports. */
    String transcript() {
        return transcript.toString();
    }

    /** Returns the ISP's exported pools, reservations and allocations, and the node's pool groups. */
    List<String> state() {
        return Stream.concat(
                        nexus.ok("export").lines().filter(this::isOwn),
                        Stream.of(get("groups").get("groups").toString()))
                .toList();
    }

    /** Returns the ISP's rows of the export for rlm_sqlippool. */
    List<String> exportedPoolTable() {
        return nexus.ok("export --format radippool").lines().filter(this::isOwn).toList();
    }

    /** Returns the ids of the ISP's pools. */
    List<String> pools() {
        return nexus.ok("export --pools-only")
                .lines()
                .filter(this::isOwn)
                .map(line -> parse(line).at("/pool/id").asText())
                .filter(id -> !id.isEmpty())
                .toList();
    }

    /** Returns the id of the pool in which an address is allocated. */
    String poolOf(String address) {
        return parse(nexus.ok("lookup -o json", numbered(address)))
                .findPath("pool_id")
                .asText();
    }

    /** Ends the allocation of an address, as an operator does when its customer leaves. */
    void release(String address) {
        JsonNode held = parse(nexus.ok("lookup -o json", numbered(address)));
        nexus.ok(
                "release",
                held.findPath("subscriber_id").asText(),
                "--pool",
                held.findPath("pool_id").asText());
    }

    String login(Line line, String pool) {
        return login(line, pool, Map.of());
    }

    /**
     * Logs in, and starts the session if it is admitted.
     *
     * @param reply the attributes of the AAA server's Access-Accept
     * @return the session's IPv4 address or delegated prefix, or else the status and body of the response
     */
    String login(Line line, String pool, Map<String, String> reply) {
        ObjectNode request = attributes(line);
        reply.forEach((name, value) -> request.put("reply:" + name, value));
        HttpResponse<String> response = post("access?pool_id=" + pool, request);
        if (response.statusCode() / 100 == 2) {
            for (String attribute : List.of(ADDRESS, PREFIX)) {
                String address = parse(unnumbered(response.body()))
                        .at("/reply:" + attribute + "/value/0")
                        .asText(reply.getOrDefault(attribute, ""));
                if (!address.isEmpty()) {
                    report("Start", line, address);
                    return address;
                }
            }
        }
        return "HTTP " + response.statusCode() + " " + response.body();
    }

    /** Logs newcomers in until the pool or pool group is exhausted, and returns their addresses. */
    List<String> fill(String pool) {
        List<String> addresses = new ArrayList<>();
        while (true) {
            int port = nextPort++;
            String result = login(new Line("new~-" + port, port), pool);
            if (result.startsWith("HTTP")) {
                assertThat(result).as("a newcomer to %s", pool).contains("POOL_EXHAUSTED");
                return addresses;
            }
            addresses.add(result);
            assertThat(addresses).as("the newcomers of %s", pool).hasSizeLessThanOrEqualTo(256);
        }
    }

    void report(String status, Line line, String address) {
        HttpResponse<String> response = post(
                "accounting", attributes(line).put("Acct-Status-Type", status).put(attributeOf(address), address));
        assertThat(response.statusCode()).as("%s: %s", status, response.body()).isBetween(200, 204);
    }

    static String attributeOf(String address) {
        return address.contains(":") ? PREFIX : ADDRESS;
    }

    private static ObjectNode attributes(Line line) {
        return JSON.createObjectNode()
                .put("User-Name", line.user())
                .put("NAS-IP-Address", BNG)
                .put("NAS-Port", Integer.toString(line.port()))
                .put("Calling-Station-Id", line.mac())
                .put("Acct-Session-Id", line.sessionId());
    }

    private HttpResponse<String> post(String route, ObjectNode body) {
        return send(request("radius/" + route)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(numbered(body.toString()))));
    }

    private JsonNode get(String route) {
        HttpResponse<String> response = send(request(route));
        assertThat(response.statusCode()).as(route).isEqualTo(200);
        return parse(response.body());
    }

    private HttpRequest.Builder request(String route) {
        return HttpRequest.newBuilder(URI.create("http://" + node.http() + "/api/v1/" + numbered(route)));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) {
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    private static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isOwn(String text) {
        return !unnumbered(text).equals(text);
    }

    /** Inserts the ISP's number, also into its MAC addresses. */
    String numbered(String text) {
        return text.replace("~", Integer.toString(number)).replace("02:ab:00:", "02:ab:%02x:".formatted(number));
    }

    private String unnumbered(String text) {
        return text.replaceAll("(?<![\\d.])(10\\.|2001:db8:)" + number + "(?=[.:])", "$1~");
    }
}
