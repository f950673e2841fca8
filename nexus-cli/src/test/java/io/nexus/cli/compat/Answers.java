package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records a node's answers as JSON lines, and compares another node with them. The other node may add JSON fields,
 * headers and trailing CSV columns. A recorded value of {@value #ANY} matches every value, but the field must exist.
 */
final class Answers {
    private static final String ANY = "*";
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Text for people, and values that depend on the moment of the request. */
    private static final Set<String> ALWAYS_VARYING = Set.of(
            "error",
            "why",
            "message",
            "summary",
            "waiting_summary",
            "obstacles",
            "time_warnings",
            "expected_end",
            "as_of",
            "staleness_ms",
            "token",
            "resume_token",
            "table_token",
            "next_call_ms",
            "forecast",
            "known_from",
            "owner");

    /** Whether a RADIUS attribute replaces the server's own is a matter for the tests with FreeRADIUS. */
    private static final String RADIUS_OPERATOR = "op";

    private static final Set<String> SET_BY_A_WRITE = Set.of("allocated_at", "last_renewed", "expires_at", "timestamp");

    private Answers() {}

    /** Sends the requests. The values of the named fields are not recorded. */
    static void record(Caller caller, List<String> requests, Set<String> varying, Path file)
            throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        boolean hasWritten = false;
        for (String request : requests) {
            Set<String> masked = new HashSet<>(varying);
            masked.addAll(ALWAYS_VARYING);
            masked.add(RADIUS_OPERATOR);
            hasWritten |= request.startsWith("POST ");
            if (hasWritten) {
                masked.addAll(SET_BY_A_WRITE);
            }
            ObjectNode answer = ask(caller, request);
            mask(answer.get("body"), masked);
            answer.findValues("warnings").forEach(warnings -> warnings.forEach(Answers::maskOwnPeriod));
            if (request.equals("nexus export")) {
                answer.get("body").forEach(Answers::maskNearExpiry);
            }
            if (request.startsWith("POST /sync ")) {
                omitWhatDependsOnThePause(request, (ObjectNode) answer.at("/body/0"));
            }
            lines.add(answer.toString());
        }
        Files.write(file, lines);
    }

    /** Returns the recorded answers, each with its request. */
    static List<JsonNode> read(Path file) throws IOException {
        return JSON.readerFor(JsonNode.class)
                .<JsonNode>readValues(Files.readString(file))
                .readAll();
    }

    /** Returns the answers to the requests that precede the first write. Those requests change nothing, so they can be repeated. */
    static List<JsonNode> beforeFirstWrite(Path file) throws IOException {
        return read(file).stream()
                .takeWhile(answer -> !requestOf(answer).startsWith("POST "))
                .toList();
    }

    static String requestOf(JsonNode answer) {
        return answer.get("request").asText();
    }

    static List<String> differences(Caller caller, Path file) throws IOException, InterruptedException {
        return differences(caller, read(file));
    }

    /** Repeats each recorded request, and describes every value that differs. Each description starts with its request. */
    static List<String> differences(Caller caller, List<JsonNode> answers) throws IOException, InterruptedException {
        assertThat(answers).as("recorded answers").isNotEmpty();
        List<String> differences = new ArrayList<>();
        for (JsonNode answer : answers) {
            JsonNode recorded = withoutStartOfListedSession(withCorrectedInterval(answer));
            String request = requestOf(recorded);
            ObjectNode current = ask(caller, request);
            if (!recorded.at("/body/0/asked").isEmpty()
                    && current.at("/body/0/asked") instanceof ArrayNode asked
                    && asked.isEmpty()) {
                asked.addAll(askedInTheNextCall(caller, request, recorded.at("/body/0/asked")));
            }
            compare(request + ": ", recorded, current, differences);
        }
        return differences;
    }

    /**
     * Returns those of the recorded questions that the BNG's next call gets. From level 5 on, Nexus postpones its questions to
     * that call if a table has omitted a session for the first time, and then asks about that session too.
     */
    private static List<JsonNode> askedInTheNextCall(Caller caller, String request, JsonNode recorded)
            throws IOException, InterruptedException {
        ObjectNode call = (ObjectNode) JSON.readTree(request.substring(request.indexOf('{')));
        call.remove("table");
        List<JsonNode> asked = elements(ask(caller, "POST /sync " + call).at("/body/0/asked"), false);
        asked.retainAll(elements(recorded, false));
        return asked;
    }

    /** Up to version 0.3.0, the automatic interval had no limit; see "Version 0.4.0" in docs/releases.md. */
    private static JsonNode withCorrectedInterval(JsonNode recorded) {
        if (recorded.at("/body/0/reply:Acct-Interim-Interval/value") instanceof ArrayNode seconds) {
            seconds.set(0, Long.toString(Math.min(seconds.get(0).asLong(), 1_200)));
        }
        return recorded;
    }

    /** Up to version 0.5.0, the warning about a session that only a table has shown began at the time of the table. */
    private static JsonNode withoutStartOfListedSession(JsonNode recorded) {
        for (JsonNode warning : recorded.at("/body/0/warnings")) {
            if (warning.path("kind").asText().equals("SUSPECT")
                    && warning.path("pool_id").asText().equals("listed")) {
                ((ObjectNode) warning).remove("from");
            }
        }
        return recorded;
    }

    /** Waits until the first request, which lists the pools with their counts, gets its recorded answer. */
    static void awaitPools(Caller caller, Path file) throws IOException {
        JsonNode recorded = JSON.readTree(Files.readAllLines(file).get(0));
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            List<String> differences = new ArrayList<>();
            compare("", recorded, ask(caller, recorded.get("request").asText()), differences);
            assertThat(differences).isEmpty();
        });
    }

    /** Waits until the pools have as many suspect addresses as in the recorded answer to the first request. */
    static void awaitSuspects(Caller caller, Path file) throws IOException {
        JsonNode recorded = JSON.readTree(Files.readAllLines(file).get(0));
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(
                                ask(caller, recorded.get("request").asText()).findValues("suspect"))
                        .isEqualTo(recorded.findValues("suspect")));
    }

    private static ObjectNode ask(Caller caller, String request) throws IOException, InterruptedException {
        Caller.Reply reply = caller.send(request);
        ObjectNode answer = JSON.createObjectNode().put("request", request).put("status", reply.status());
        ObjectNode headers = answer.putObject("headers");
        reply.headers().forEach(name -> headers.put(name, ANY));
        ArrayNode body = answer.putArray("body");
        if (reply.body().startsWith("{")) {
            body.addAll(JSON.readerFor(JsonNode.class)
                    .<JsonNode>readValues(reply.body())
                    .readAll());
        } else {
            reply.body().lines().forEach(line -> body.addObject().put("csv", line));
        }
        return answer;
    }

    private static void mask(JsonNode node, Set<String> fields) {
        if (node instanceof ObjectNode object) {
            fields.stream().filter(object::has).forEach(field -> object.put(field, ANY));
        }
        node.forEach(child -> mask(child, fields));
    }

    /**
     * The answering node's start begins a misdated period, and its restore ends a period of lost writes. It also ends each
     * suspicion that has run out since the backup.
     */
    private static void maskOwnPeriod(JsonNode warning) {
        if (Set.of("MISDATED", "LOST_WRITES").contains(warning.path("kind").asText())) {
            mask(warning, Set.of("from", "to"));
        } else if (warning.has("to")
                && Instant.parse(warning.get("to").asText())
                        .isAfter(Instant.now().minus(Duration.ofDays(1)))) {
            mask(warning, Set.of("to"));
        }
    }

    /**
     * Nexus wants a BNG's table at fixed times and after a pause in its calls, and withholds its orders until the table has
     * arrived. The orders are therefore certain only in the answer to a table with a new token.
     */
    private static void omitWhatDependsOnThePause(String request, ObjectNode response) {
        response.remove("table_wanted");
        if (!request.contains(Caller.LATEST_TABLE_TOKEN)) {
            response.remove(List.of("end", "asked"));
        }
    }

    /** An export extends an overdue suspect address, or lease of a silent BNG, from the moment of the request. */
    private static void maskNearExpiry(JsonNode line) {
        String expiry = line.at("/allocation/expires_at").asText(ANY);
        if (!expiry.equals(ANY) && Instant.parse(expiry).isBefore(Instant.now().plus(Duration.ofDays(30)))) {
            mask(line, Set.of("expires_at"));
        }
    }

    private static List<JsonNode> elements(JsonNode array, boolean sortByPool) {
        List<JsonNode> elements = new ArrayList<>();
        array.forEach(elements::add);
        if (sortByPool) {
            elements.sort(Comparator.comparing(
                            (JsonNode element) -> element.path("pool_id").asText())
                    .thenComparing(element -> element.path("ip").asText()));
        }
        return elements;
    }

    /** From level 6 on, the Class attribute has a stamp after the login number and the leases. */
    private static boolean extendsClass(String current, String recorded) {
        return contentOfClass(current).startsWith(contentOfClass(recorded));
    }

    private static String contentOfClass(String hex) {
        String text = new String(HexFormat.of().parseHex(hex.substring("0x".length())), StandardCharsets.US_ASCII);
        return HexFormat.of().formatHex(Base64.getUrlDecoder().decode(text.substring("nx1.".length())));
    }

    private static void compare(String path, JsonNode recorded, JsonNode current, List<String> differences) {
        if (recorded.isObject() && current.isObject()) {
            for (Map.Entry<String, JsonNode> field : recorded.properties()) {
                compare(path + "." + field.getKey(), field.getValue(), current.path(field.getKey()), differences);
            }
        } else if (recorded.isArray() && current.isArray() && recorded.size() == current.size()) {
            // A lookup orders allocations by their time. Where that time varies, so does the order.
            // Up to version 0.5.0, a subscriber's addresses were explained in the order of their segments.
            boolean unordered = recorded.path(0).path("allocated_at").asText().equals(ANY) || path.endsWith(".units");
            List<JsonNode> expected = elements(recorded, unordered);
            List<JsonNode> actual = elements(current, unordered);
            for (int i = 0; i < expected.size(); i++) {
                compare(path + "[" + i + "]", expected.get(i), actual.get(i), differences);
            }
        } else if (current.isMissingNode()) {
            differences.add(path + " is missing");
        } else if (!recorded.equals(current)
                && !recorded.asText().equals(ANY)
                && !(path.contains(".reply:Class.value") && extendsClass(current.asText(), recorded.asText()))
                && !(path.endsWith(".csv") && current.asText().startsWith(recorded.asText() + ","))) {
            differences.add(path + " was " + recorded + " and is " + current);
        }
    }
}
