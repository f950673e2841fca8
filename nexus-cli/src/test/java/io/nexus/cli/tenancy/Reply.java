package io.nexus.cli.tenancy;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The response to a {@link Call}.
 *
 * @param status the HTTP status code, or the name of the gRPC status code
 */
record Reply(String status, JsonNode body) {
    /** Node ids, log positions, and values that derive from them or from the node's uptime. */
    private static final Set<String> CLUSTER_SPECIFIC = Set.of(
            "answered_by",
            "as_of",
            "epoch",
            "forecast",
            "generation",
            "home",
            "instance",
            "next_call_ms",
            "node_id",
            "owner",
            "reply:Class",
            "revision",
            "segment",
            "staleness_ms",
            "table_token",
            "token",
            "version");

    private static final Pattern RFC_3339_TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z");

    /** Two nodes serve a call one after the other. Their times differ by less than this, and lease times by more. */
    private static final long TIME_TOLERANCE_SECONDS = 120;

    boolean isSuccess() {
        return status.equals("OK") || status.startsWith("2");
    }

    /** Describes the first difference from the reply that another cluster gave to the same call. */
    Optional<String> differenceFrom(Reply expected) {
        return status.equals(expected.status)
                ? difference("", expected.body, body)
                : Optional.of("expected " + expected + ", but got " + this);
    }

    private static Optional<String> difference(String path, JsonNode expected, JsonNode actual) {
        if (expected.isObject() && actual.isObject()) {
            Set<String> names = new TreeSet<>();
            expected.fieldNames().forEachRemaining(names::add);
            actual.fieldNames().forEachRemaining(names::add);
            names.removeAll(CLUSTER_SPECIFIC);
            return names.stream()
                    .flatMap(name -> difference(path + "/" + name, expected.path(name), actual.path(name)).stream())
                    .findFirst();
        }
        if (expected.isArray() && actual.isArray() && expected.size() == actual.size()) {
            Optional<String> first = Optional.empty();
            for (int i = 0; i < expected.size() && first.isEmpty(); i++) {
                first = difference(path + "/" + i, expected.get(i), actual.get(i));
            }
            return first;
        }
        return withoutTimes(expected).equals(withoutTimes(actual)) && isSameTime(expected.asText(), actual.asText())
                ? Optional.empty()
                : Optional.of("expected " + expected + " at " + path + ", but got " + actual);
    }

    private static String withoutTimes(JsonNode value) {
        return epochSeconds(value.asText()) > 0
                ? "TIME"
                : RFC_3339_TIME.matcher(value.toString()).replaceAll("TIME");
    }

    private static boolean isSameTime(String expected, String actual) {
        return Math.abs(epochSeconds(expected) - epochSeconds(actual)) < TIME_TOLERANCE_SECONDS;
    }

    /** Parses a time in RFC 3339 form, Unix seconds or Unix milliseconds. Returns 0 for any other text. */
    private static long epochSeconds(String text) {
        if (RFC_3339_TIME.matcher(text).matches()) {
            return Instant.parse(text).getEpochSecond();
        }
        return text.matches("\\d{10}|\\d{13}") ? Long.parseLong(text.substring(0, 10)) : 0;
    }

    @Override
    public String toString() {
        return status + " " + body;
    }
}
