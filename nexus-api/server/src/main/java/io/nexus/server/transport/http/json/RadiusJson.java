package io.nexus.server.transport.http.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.nexus.server.radius.CrossNamedPool;
import io.nexus.server.radius.MergeRule;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads and writes RADIUS attributes in the JSON format of the FreeRADIUS module rlm_rest. */
public final class RadiusJson {
    private static final Pattern HEX_OCTETS = Pattern.compile("(?:\\p{XDigit}{2})++");
    private static final Pattern PREFIXED_HEX_OCTETS = Pattern.compile("0x(?:\\p{XDigit}{2})*+");

    private RadiusJson() {}

    /**
     * Returns the values of each attribute as strings. The forms {@code "a": 1}, {@code "a": [1, 2]} and
     * {@code "a": {"value": [1, 2]}} are all accepted, and {@code "a": {"hex": "6100"}} gives a string by its octets.
     * Values of the type {@code octets} are returned in {@code 0x} hex, although FreeRADIUS 3.2.5 and later write them
     * like strings.
     *
     * <p>Each octet becomes one character, whether it was escaped or not: FreeRADIUS leaves octets above 127 unescaped
     * where C's char is unsigned, as on ARM, even if they are not UTF-8. Duplicate names are accepted, because
     * FreeRADIUS repeats an attribute that is not in its dictionary as often as the BNG sent it.
     *
     * @return a new map, which the caller may change
     */
    public static Map<String, List<String>> parseAttributes(byte[] body) {
        byte[] utf8 = new String(body, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.UTF_8);
        Map<String, List<String>> attributes = new HashMap<>();
        for (Map.Entry<String, JsonNode> field :
                JsonFields.parseAllowingDuplicates(utf8).properties()) {
            attributes.put(field.getKey(), values(field.getKey(), field.getValue()));
        }
        return attributes;
    }

    private static List<String> values(String name, JsonNode attribute) {
        if (attribute.isTextual()) {
            return List.of(attribute.textValue());
        }
        JsonNode node = attribute.isObject() ? attribute.path("value") : attribute;
        String hex = attribute.path("hex").asText();
        if (!hex.isEmpty() && HEX_OCTETS.matcher(hex).matches()) {
            node = TextNode.valueOf(new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1));
        }
        boolean isOctets = attribute.path("type").asText().equals("octets");
        List<String> values = new ArrayList<>();
        for (JsonNode value :
                node.isArray() ? node : JsonNodeFactory.instance.arrayNode().add(node)) {
            JsonFields.require(value.isValueNode(), name, "a value or an array of values", value);
            values.add(isOctets ? inHex(value.asText("")) : value.asText(""));
        }
        return values;
    }

    private static String inHex(String octets) {
        return octets.isEmpty() || PREFIXED_HEX_OCTETS.matcher(octets).matches()
                ? octets
                : "0x" + HexFormat.of().formatHex(octets.getBytes(StandardCharsets.ISO_8859_1));
    }

    /**
     * Returns the response body that makes rlm_rest merge the attributes into its reply list, each by its
     * {@link MergeRule}.
     *
     * @param isForFreeRadius adds the entries that FreeRADIUS needs to choose the shorter time limit
     */
    public static ObjectNode reply(Map<String, List<String>> attributes, boolean isForFreeRadius) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        attributes.forEach((name, values) -> {
            MergeRule rule = MergeRule.of(name);
            if (isForFreeRadius && rule == MergeRule.SHORTER) {
                putTimeLimit(json, name, values.get(0));
            } else {
                put(json, "reply:" + name, operator(rule), values);
            }
        });
        return json;
    }

    /** Adds the entry that makes rlm_rest remove the pool's name from its reply list. */
    public static void removeName(ObjectNode reply, CrossNamedPool pool) {
        put(reply, "current.reply:" + pool.attribute(), "-=", List.of(pool.name()));
    }

    private static String operator(MergeRule rule) {
        return switch (rule) {
            case REPLACE -> ":=";
            case SHORTER -> "<=";
            case APPEND -> "+=";
            case IF_ABSENT -> "=";
        };
    }

    /**
     * In a response to rlm_rest, {@code <=} replaces a larger value, but otherwise appends a second attribute. Two more
     * entries remove ours and add it again if no other is left. With our 1200, the user's 300 becomes [300, 1200], [300] and
     * [300]; the user's 7200 becomes [1200], [] and [1200]. The user's 0, which means no limit, is removed too. JSON keys
     * must differ, so the entries spell the same attribute in three ways.
     */
    private static void putTimeLimit(ObjectNode json, String name, String seconds) {
        if (!seconds.equals("0")) {
            put(json, name, "<=", List.of(seconds));
            put(json, "current.reply:" + name, "-=", List.of(seconds, "0"));
        }
        put(json, "reply:" + name, "=", List.of(seconds));
    }

    private static void put(ObjectNode json, String key, String operator, List<String> values) {
        // Without do_xlat=false, FreeRADIUS would evaluate %{...} expressions inside a value.
        ArrayNode list =
                json.putObject(key).put("do_xlat", false).put("op", operator).putArray("value");
        values.forEach(list::add);
    }
}
