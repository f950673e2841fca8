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
 * The JSON object of a request. Strict about types, so that a slip shows; fields that nobody asks for are ignored, unless
 * {@link #refuseOthers} is called. A missing field and null mean the same. What is wrong is a {@code ProblemException} that
 * names the field. Not thread-safe.
 */
public final class JsonFields {
    private static final int DEPTH_MAX = 32;
    private static final int NUMBER_LENGTH_MAX = 32;
    private static final String BODY = "body";
    /**
     * What the other dialect and the messages call the same. Passed over like any unknown field, such a name would make a
     * lease permanent.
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

    /** Takes the last of several fields with one name. */
    private static final JsonMapper REPEATING = MAPPER.rebuild()
            .disable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    /** So many letters tell which field is meant. */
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
                    BODY, "JSON is nested deeper than %d or has a number longer than %d", DEPTH_MAX, NUMBER_LENGTH_MAX);
        } catch (JsonProcessingException e) {
            throw wrong(BODY, "is not one valid JSON object: %s", where(e));
        } catch (IOException e) {
            throw wrong(BODY, "is not one valid JSON object");
        }
        if (node.isMissingNode()) {
            throw wrong(BODY, "is empty: a JSON object is expected");
        }
        if (!node.isObject()) {
            throw wrong(BODY, "is %s: a JSON object is expected", kind(node));
        }
        return node;
    }

    private JsonNode ask(String field) {
        asked.add(field);
        return object.path(field);
    }

    /**
     * To be called when everything was asked for: fails if there is any other field, which would be lost without a word.
     *
     * @param shown what only answers have: it may be sent back, and is passed over
     */
    public void refuseOthers(Set<String> shown) {
        for (String name : names()) {
            if (!absent(object.path(name)) && !shown.contains(name) && !isAsked(name)) {
                String meant = alike(name);
                throw wrong(
                        name,
                        "is not known here%s Known are %s",
                        meant == null ? "." : ": did you mean " + meant + "?",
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

    /** The one field that is most like the name; null: none is, or several are. */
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

    /** How many letters they share, if one is in the other or half of the name is how the field begins; else 0. */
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

    /** Empty if it is missing. */
    public String text(String field) {
        JsonNode node = ask(field);
        return absent(node) ? "" : text(field, node);
    }

    /** The same of what narrows a change: empty where it is there, it would be lost, and more be changed than meant. */
    public String given(String field) {
        String text = text(field);
        if (text.isEmpty() && !absent(object.path(field))) {
            throw wrong(field, "is empty: give a value, or leave it out");
        }
        return text;
    }

    public List<String> texts(String field) {
        JsonNode node = ask(field);
        List<String> texts = new ArrayList<>();
        if (!absent(node)) {
            require(node.isArray(), field, "an array of texts", node);
            node.forEach(element -> texts.add(text(field, element)));
        }
        return texts;
    }

    public Map<String, String> textByName(String field) {
        JsonNode node = ask(field);
        Map<String, String> texts = new TreeMap<>();
        if (!absent(node)) {
            require(node.isObject(), field, "an object of texts", node);
            node.properties().forEach(entry -> texts.put(entry.getKey(), text(field, entry.getValue())));
        }
        return texts;
    }

    /** 0 if it is missing, under its other names too. */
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

    /** The names of the fields that are there, null or not. */
    public Set<String> names() {
        Set<String> names = new TreeSet<>();
        object.fieldNames().forEachRemaining(names::add);
        return names;
    }

    /** False if it is missing. */
    public boolean flag(String field) {
        JsonNode node = ask(field);
        require(absent(node) || node.isBoolean(), field, "true or false", node);
        return node.asBoolean();
    }

    /** Null if it is missing. */
    public @Nullable Long wholeIfGiven(String field) {
        return absent(ask(field)) ? null : whole(field);
    }

    /** Empty if it is missing. */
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

    /** 0 if it is missing. */
    public long whole(String field, long min, long max) {
        long value = whole(field);
        if (value < min || value > max) {
            throw wrong(field, "%d is not between %d and %d", value, min, max);
        }
        return value;
    }

    private static String text(String field, JsonNode node) {
        require(node.isTextual(), field, "a text", node);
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
            case BOOLEAN -> "true or false";
            case NUMBER -> node.isIntegralNumber() ? "a number" : "a fraction";
            case OBJECT -> "an object";
            case STRING -> "a text";
            case NULL -> "null";
            case BINARY, MISSING, POJO -> "something else";
        };
    }

    private static String where(JsonProcessingException e) {
        String what = e.getOriginalMessage().startsWith("Duplicate field") ? "a field is there twice, " : "";
        return e.getLocation() == null
                ? what + "at its end"
                : what + "line " + e.getLocation().getLineNr() + ", column "
                        + e.getLocation().getColumnNr();
    }
}
