package io.nexus.api.transport.http.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nexus.api.error.Problem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Gives typed access to the JSON object in a request body. Values are never coerced, so a client's mistake causes an
 * error. A null field counts as missing. Fields that the route does not read are ignored unless it calls
 * {@link #refuseOthers}. Every error is a {@code ProblemException} that names the field. Not thread-safe.
 */
public final class JsonFields {
    private static final int DEPTH_MAX = 32;
    private static final int NUMBER_LENGTH_MAX = 32;
    private static final String BODY = "body";
    /**
     * Aliases between the {@code /api/v1} names and the gRPC names. If an alias of the lease time were ignored like any
     * unknown field, the lease would silently become permanent.
     */
    private static final Map<String, List<String>> OTHER_NAMES = Map.of(
            "ttl", List.of("ttl_seconds", "default_ttl_seconds"),
            "ttl_seconds", List.of("ttl"),
            "prefix", List.of("prefix_length"),
            "prefix_length", List.of("prefix"));

    private static final JsonMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(DEPTH_MAX)
                            .maxNumberLength(NUMBER_LENGTH_MAX)
                            .build())
                    .build())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    /** Accepts duplicate field names and keeps the last value. */
    private static final JsonMapper REPEATING = MAPPER.rebuild()
            .disable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    /** A suggestion for an unknown field must share at least this many characters with it. */
    private static final int ALIKE_MIN = 3;

    private final JsonNode object;
    private final Set<String> asked = new TreeSet<>();

    private JsonFields(JsonNode object) {
        this.object = object;
    }

    public static JsonFields parse(byte[] body) {
        return new JsonFields(parseObject(body, MAPPER));
    }

    /** Parses a JSON object under the same limits. If a name occurs several times, its last value counts. */
    static JsonNode parseAllowingDuplicates(byte[] body) {
        return parseObject(body, REPEATING);
    }

    private static JsonNode parseObject(byte[] body, JsonMapper mapper) {
        JsonNode node;
        try {
            node = mapper.readTree(body);
        } catch (StreamConstraintsException e) {
            throw wrong(
                    BODY,
                    "must not be nested deeper than %d levels or contain a number longer than %d characters",
                    DEPTH_MAX,
                    NUMBER_LENGTH_MAX);
        } catch (JsonProcessingException e) {
            throw wrong(BODY, "is not a single valid JSON object (%s)", where(e));
        } catch (IOException e) {
            throw wrong(BODY, "is not a single valid JSON object");
        }
        if (node.isMissingNode()) {
            throw wrong(BODY, "must be a JSON object, but is empty");
        }
        if (!node.isObject()) {
            throw wrong(BODY, "must be a JSON object, not %s", kind(node));
        }
        return node;
    }

    private JsonNode ask(String field) {
        asked.add(field);
        return object.path(field);
    }

    /**
     * Fails if the body has a field that the route has not read, and that would otherwise be dropped silently. Call
     * this after reading all fields.
     *
     * @param shown read-only response fields, which a client may send back and which are ignored
     */
    public void refuseOthers(Set<String> shown) {
        for (String name : names()) {
            if (!absent(object.path(name)) && !shown.contains(name) && !isAsked(name)) {
                String meant = alike(name);
                throw wrong(
                        name,
                        "is not a known field%s The known fields are %s.",
                        meant == null ? "." : "; did you mean " + meant + "?",
                        String.join(", ", asked));
            }
        }
    }

    private boolean isAsked(String name) {
        return asked.contains(name)
                || asked.stream()
                        .anyMatch(field ->
                                OTHER_NAMES.getOrDefault(field, List.of()).contains(name));
    }

    /** Returns the known field that is most similar to the name, or null if there is none or a tie. */
    private @Nullable String alike(String name) {
        String nearest = null;
        int most = ALIKE_MIN - 1;
        for (String field : asked) {
            int common = common(name, field);
            if (common > most) {
                nearest = field;
                most = common;
            } else if (common == most) {
                nearest = null;
            }
        }
        return nearest;
    }

    /**
     * Returns the length of the shorter name if one contains the other. Otherwise returns the length of their common
     * prefix if it covers half of {@code name}, or else 0.
     */
    private static int common(String name, String field) {
        int shorter = Math.min(name.length(), field.length());
        if (name.contains(field) || field.contains(name)) {
            return shorter;
        }
        int common = 0;
        while (common < shorter && name.charAt(common) == field.charAt(common)) {
            common++;
        }
        return 2 * common >= name.length() ? common : 0;
    }

    /** Returns a string field, or an empty string if it is missing. */
    public String text(String field) {
        JsonNode node = ask(field);
        return absent(node) ? "" : text(field, node);
    }

    /**
     * Like {@link #text(String)}, but rejects an empty string. Use it for a field that narrows a change: an empty value
     * would count as missing and widen the change.
     */
    public String given(String field) {
        String text = text(field);
        if (text.isEmpty() && !absent(object.path(field))) {
            throw wrong(field, "must not be empty; give a value or omit the field");
        }
        return text;
    }

    public List<String> texts(String field) {
        JsonNode node = ask(field);
        List<String> texts = new ArrayList<>();
        if (!absent(node)) {
            require(node.isArray(), field, "an array of strings", node);
            node.forEach(element -> texts.add(text(field, element)));
        }
        return texts;
    }

    public Map<String, String> textByName(String field) {
        JsonNode node = ask(field);
        Map<String, String> texts = new TreeMap<>();
        if (!absent(node)) {
            require(node.isObject(), field, "an object with string values", node);
            node.properties().forEach(entry -> texts.put(entry.getKey(), text(field, entry.getValue())));
        }
        return texts;
    }

    /** Returns an integer field. Falls back to the field's aliases, and then to 0. */
    public long whole(String field) {
        JsonNode node = ask(field);
        if (absent(node)) {
            for (String other : OTHER_NAMES.getOrDefault(field, List.of())) {
                if (!absent(object.path(other))) {
                    return whole(other);
                }
            }
            return 0;
        }
        require(node.isIntegralNumber(), field, "a whole number", node);
        if (!node.canConvertToLong()) {
            throw wrong(field, "%s is too large", node.asText());
        }
        return node.longValue();
    }

    /** Returns the names of all fields, including those that are null. */
    public Set<String> names() {
        Set<String> names = new TreeSet<>();
        object.fieldNames().forEachRemaining(names::add);
        return names;
    }

    /** Returns a boolean field, or false if it is missing. */
    public boolean flag(String field) {
        JsonNode node = ask(field);
        require(absent(node) || node.isBoolean(), field, "true or false", node);
        return node.asBoolean();
    }

    /** Returns an integer field, or null if it is missing. */
    public @Nullable Long wholeIfGiven(String field) {
        return absent(ask(field)) ? null : whole(field);
    }

    /** Returns an array of integers, or an empty list if it is missing. */
    public List<Long> wholes(String field) {
        JsonNode node = ask(field);
        List<Long> values = new ArrayList<>();
        if (!absent(node)) {
            require(node.isArray(), field, "an array of whole numbers", node);
            for (JsonNode element : node) {
                require(element.isIntegralNumber() && element.canConvertToLong(), field, "whole numbers", element);
                values.add(element.longValue());
            }
        }
        return values;
    }

    /** Like {@link #whole(String)}, but rejects a value outside the inclusive range. */
    public long whole(String field, long min, long max) {
        long value = whole(field);
        if (value < min || value > max) {
            throw wrong(field, "%d is not between %d and %d", value, min, max);
        }
        return value;
    }

    private static String text(String field, JsonNode node) {
        require(node.isTextual(), field, "a string", node);
        return node.textValue();
    }

    private static boolean absent(JsonNode node) {
        return node.isMissingNode() || node.isNull();
    }

    static void require(boolean holds, String field, String expected, JsonNode node) {
        if (!holds) {
            throw wrong(field, "must be %s, not %s", expected, kind(node));
        }
    }

    private static RuntimeException wrong(String field, String format, Object... args) {
        return Problem.field(field, format, args).exception();
    }

    private static String kind(JsonNode node) {
        return switch (node.getNodeType()) {
            case ARRAY -> "an array";
            case BOOLEAN -> "a boolean";
            case NUMBER -> node.isIntegralNumber() ? "a number" : "a fraction";
            case OBJECT -> "an object";
            case STRING -> "a string";
            case NULL -> "null";
            case BINARY, MISSING, POJO -> "a value of another type";
        };
    }

    private static String where(JsonProcessingException e) {
        String what = e.getOriginalMessage().startsWith("Duplicate field") ? "duplicate field at " : "";
        return e.getLocation() == null
                ? what + "end of input"
                : what + "line " + e.getLocation().getLineNr() + ", column "
                        + e.getLocation().getColumnNr();
    }
}
