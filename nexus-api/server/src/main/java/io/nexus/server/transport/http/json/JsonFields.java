package io.nexus.server.transport.http.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nexus.cluster.error.Problem;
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
 * {@link #rejectUnknownFields}. Every error is a {@code ProblemException} that names the field. Not thread-safe.
 *
 * <p>Data binding cannot replace this class, because routes differ in aliases and strictness, and PATCH needs the names that were
 * sent.
 */
public final class JsonFields {
    private static final int DEPTH_MAX = 32;
    private static final int NUMBER_LENGTH_MAX = 32;
    private static final String BODY = "body";
    /**
     * Aliases between the {@code /api/v1} names and the gRPC names. If an alias of the lease time were ignored like any
     * unknown field, the lease would silently become permanent.
     */
    private static final Map<String, List<String>> ALIASES = Map.of(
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
    private static final JsonMapper DUPLICATES_MAPPER = MAPPER.rebuild()
            .disable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    /** A suggestion for an unknown field must share at least this many characters with it. */
    private static final int SIMILAR_CHARS_MIN = 3;

    private final JsonNode object;
    private final Set<String> knownFields = new TreeSet<>();

    private JsonFields(JsonNode object) {
        this.object = object;
    }

    public static JsonFields parse(byte[] body) {
        return new JsonFields(parseObject(body, MAPPER));
    }

    /** Parses a JSON object under the same limits. If a name occurs several times, its last value counts. */
    static JsonNode parseAllowingDuplicates(byte[] body) {
        return parseObject(body, DUPLICATES_MAPPER);
    }

    private static JsonNode parseObject(byte[] body, JsonMapper mapper) {
        JsonNode node;
        try {
            node = mapper.readTree(body);
        } catch (StreamConstraintsException e) {
            throw invalid(
                    BODY,
                    "must not be nested deeper than %d levels or contain a number longer than %d characters",
                    DEPTH_MAX,
                    NUMBER_LENGTH_MAX);
        } catch (JsonProcessingException e) {
            throw invalid(BODY, "is not a single valid JSON object (%s)", describeLocation(e));
        } catch (IOException e) {
            throw invalid(BODY, "is not a single valid JSON object");
        }
        if (node.isMissingNode()) {
            throw invalid(BODY, "must be a JSON object, but is empty");
        }
        if (!node.isObject()) {
            throw invalid(BODY, "must be a JSON object, not %s", typeName(node));
        }
        return node;
    }

    /** Returns the whole object, which the caller must not change. */
    public JsonNode tree() {
        return object;
    }

    private JsonNode lookUp(String field) {
        knownFields.add(field);
        return object.path(field);
    }

    /**
     * Fails if the body has a field that the route has not read, and that would otherwise be dropped silently. Call
     * this after reading all fields.
     *
     * @param readOnly read-only response fields, which a client may send back and which are ignored
     */
    public void rejectUnknownFields(Set<String> readOnly) {
        for (String name : names()) {
            if (!isAbsent(object.path(name)) && !readOnly.contains(name) && !isKnown(name)) {
                String suggestion = mostSimilarField(name);
                throw invalid(
                        name,
                        "is not a known field%s The known fields are %s.",
                        suggestion == null ? "." : "; did you mean " + suggestion + "?",
                        String.join(", ", knownFields));
            }
        }
    }

    private boolean isKnown(String name) {
        return knownFields.contains(name)
                || knownFields.stream()
                        .anyMatch(
                                field -> ALIASES.getOrDefault(field, List.of()).contains(name));
    }

    /** Returns the known field that is most similar to the name, or null if there is none or a tie. */
    private @Nullable String mostSimilarField(String name) {
        String nearest = null;
        int bestScore = SIMILAR_CHARS_MIN - 1;
        for (String field : knownFields) {
            int score = similarity(name, field);
            if (score > bestScore) {
                nearest = field;
                bestScore = score;
            } else if (score == bestScore) {
                nearest = null;
            }
        }
        return nearest;
    }

    /**
     * Returns the length of the shorter name if one contains the other. Otherwise returns the length of their common
     * prefix if it covers half of {@code name}, or else 0.
     */
    private static int similarity(String name, String field) {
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
        JsonNode node = lookUp(field);
        return isAbsent(node) ? "" : text(field, node);
    }

    /**
     * Like {@link #text(String)}, but rejects an empty string. Use it for a field that narrows a change: an empty value
     * would count as missing and widen the change.
     */
    public String nonEmptyText(String field) {
        String text = text(field);
        if (text.isEmpty() && !isAbsent(object.path(field))) {
            throw invalid(field, "must not be empty; give a value or omit the field");
        }
        return text;
    }

    public List<String> textList(String field) {
        JsonNode node = lookUp(field);
        List<String> texts = new ArrayList<>();
        if (!isAbsent(node)) {
            require(node.isArray(), field, "an array of strings", node);
            node.forEach(element -> texts.add(text(field, element)));
        }
        return texts;
    }

    public Map<String, String> textMap(String field) {
        JsonNode node = lookUp(field);
        Map<String, String> texts = new TreeMap<>();
        if (!isAbsent(node)) {
            require(node.isObject(), field, "an object with string values", node);
            node.properties().forEach(entry -> texts.put(entry.getKey(), text(field, entry.getValue())));
        }
        return texts;
    }

    /** Returns the fields of a nested object, or null if it is missing. */
    public @Nullable JsonFields objectOrNull(String field) {
        JsonNode node = lookUp(field);
        require(isAbsent(node) || node.isObject(), field, "an object", node);
        return isAbsent(node) ? null : new JsonFields(node);
    }

    /** Returns the objects of an array, or an empty list if it is missing. */
    public List<JsonFields> objectList(String field) {
        JsonNode node = lookUp(field);
        require(isAbsent(node) || node.isArray(), field, "an array of objects", node);
        List<JsonFields> objects = new ArrayList<>();
        for (JsonNode element : node) {
            require(element.isObject(), field, "objects", element);
            objects.add(new JsonFields(element));
        }
        return objects;
    }

    /** Returns an integer field. Falls back to the field's aliases, and then to 0. */
    public long integer(String field) {
        JsonNode node = lookUp(field);
        if (isAbsent(node)) {
            for (String alias : ALIASES.getOrDefault(field, List.of())) {
                if (!isAbsent(object.path(alias))) {
                    return integer(alias);
                }
            }
            return 0;
        }
        require(node.isIntegralNumber(), field, "a whole number", node);
        if (!node.canConvertToLong()) {
            throw invalid(field, "%s is too large", node.asText());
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
        JsonNode node = lookUp(field);
        require(isAbsent(node) || node.isBoolean(), field, "true or false", node);
        return node.asBoolean();
    }

    /** Returns an integer field, or null if it is missing. */
    public @Nullable Long integerOrNull(String field) {
        return isAbsent(lookUp(field)) ? null : integer(field);
    }

    /** Returns an array of integers in the inclusive range, or an empty list if it is missing. */
    public List<Integer> integerList(String field, int min, int max) {
        JsonNode node = lookUp(field);
        List<Integer> values = new ArrayList<>();
        if (!isAbsent(node)) {
            require(node.isArray(), field, "an array of whole numbers", node);
            for (JsonNode element : node) {
                require(element.isIntegralNumber() && element.canConvertToLong(), field, "whole numbers", element);
                values.add((int) inRange(field, element.longValue(), min, max));
            }
        }
        return values;
    }

    /** Like {@link #integer(String)}, but rejects a value outside the inclusive range. */
    public long integer(String field, long min, long max) {
        return inRange(field, integer(field), min, max);
    }

    private static long inRange(String field, long value, long min, long max) {
        if (value < min || value > max) {
            throw invalid(field, "%d is not between %d and %d", value, min, max);
        }
        return value;
    }

    private static String text(String field, JsonNode node) {
        require(node.isTextual(), field, "a string", node);
        return node.textValue();
    }

    private static boolean isAbsent(JsonNode node) {
        return node.isMissingNode() || node.isNull();
    }

    static void require(boolean condition, String field, String expected, JsonNode node) {
        if (!condition) {
            throw invalid(field, "must be %s, not %s", expected, typeName(node));
        }
    }

    private static RuntimeException invalid(String field, String format, Object... args) {
        return Problem.field(field, format, args).exception();
    }

    private static String typeName(JsonNode node) {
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

    private static String describeLocation(JsonProcessingException e) {
        String prefix = e.getOriginalMessage().startsWith("Duplicate field") ? "duplicate field at " : "";
        return e.getLocation() == null
                ? prefix + "end of input"
                : prefix + "line " + e.getLocation().getLineNr() + ", column "
                        + e.getLocation().getColumnNr();
    }
}
