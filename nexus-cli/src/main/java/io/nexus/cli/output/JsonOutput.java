package io.nexus.cli.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.Message;
import io.nexus.server.mapping.ProtoJson;

/** Formats the JSON text that commands print. {@link ProtoJson} decides how a message maps to JSON. */
public final class JsonOutput {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private JsonOutput() {}

    /** Formats a message with indentation and all its fields. */
    public static String print(Message message) {
        return write(ProtoJson.of(message));
    }

    /** Formats a message on one line, without its unset fields. */
    public static String line(Message message) {
        return write(MAPPER.writer(), ProtoJson.withoutUnsetFields(message));
    }

    /** Indents JSON text. Returns any other text unchanged. */
    public static String pretty(String json) {
        try {
            return write(MAPPER.readTree(json));
        } catch (JsonProcessingException e) {
            return json;
        }
    }

    /** Parses JSON text. Returns any other text as a JSON string. */
    public static JsonNode parsed(String json) {
        try {
            return MAPPER.readTree(json);
        } catch (JsonProcessingException e) {
            return TextNode.valueOf(json);
        }
    }

    /** Formats a tree of maps, lists or JSON nodes with indentation. */
    public static String write(Object tree) {
        return write(MAPPER.writerWithDefaultPrettyPrinter(), tree);
    }

    private static String write(ObjectWriter writer, Object tree) {
        try {
            return writer.writeValueAsString(tree);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("The output cannot be formatted as JSON.", e);
        }
    }
}
