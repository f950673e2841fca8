package io.nexus.api.transport.http.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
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

    /** Returns the response body that makes rlm_rest put the attributes into its reply list. */
    public static ObjectNode reply(Map<String, List<String>> attributes) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        attributes.forEach((name, values) -> {
            ObjectNode attribute = json.putObject("reply:" + name);
            // Class is always appended, because the RADIUS server may send a Class of its own.
            boolean replaces = values.size() == 1 && !name.equals("Class");
            // Without do_xlat=false, FreeRADIUS would evaluate %{...} expressions inside a value.
            attribute.put("do_xlat", false).put("op", replaces ? ":=" : "+=");
            ArrayNode list = attribute.putArray("value");
            values.forEach(list::add);
        });
        return json;
    }
}
