package io.nexus.server.mapping;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.math.BigInteger;
import java.util.List;

/**
 * Converts a protobuf message to JSON for the HTTP API and the CLI. Fields keep their protobuf names, and 64-bit integers
 * stay numbers; protobuf's own {@code JsonFormat} would print them as strings.
 */
public final class ProtoJson {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private ProtoJson() {}

    /** Includes every field; an unset one has its default value. */
    public static ObjectNode of(Message message) {
        return object(message, false);
    }

    /** Omits unset fields that track presence: messages, optional fields and members of a oneof. */
    public static ObjectNode withoutUnsetFields(Message message) {
        return object(message, true);
    }

    private static ObjectNode object(Message message, boolean omitUnset) {
        ObjectNode object = JSON.objectNode();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (!omitUnset || !field.hasPresence() || message.hasField(field)) {
                put(object, field, message.getField(field), omitUnset);
            }
        }
        return object;
    }

    private static void put(ObjectNode object, FieldDescriptor field, Object value, boolean omitUnset) {
        if (field.isMapField()) {
            ObjectNode map = object.putObject(field.getName());
            for (Object entry : (List<?>) value) {
                Message pair = (Message) entry;
                FieldDescriptor key = pair.getDescriptorForType().findFieldByNumber(1);
                FieldDescriptor mapped = pair.getDescriptorForType().findFieldByNumber(2);
                map.set(String.valueOf(pair.getField(key)), scalar(mapped, pair.getField(mapped), omitUnset));
            }
        } else if (field.isRepeated()) {
            ArrayNode array = object.putArray(field.getName());
            ((List<?>) value).forEach(item -> array.add(scalar(field, item, omitUnset)));
        } else {
            object.set(field.getName(), scalar(field, value, omitUnset));
        }
    }

    private static JsonNode scalar(FieldDescriptor field, Object value, boolean omitUnset) {
        return switch (field.getJavaType()) {
            case MESSAGE -> object((Message) value, omitUnset);
            case ENUM -> JSON.textNode(((EnumValueDescriptor) value).getName());
            case INT ->
                unsigned(field)
                        ? JSON.numberNode(Integer.toUnsignedLong((Integer) value))
                        : JSON.numberNode((Integer) value);
            case LONG ->
                unsigned(field) && (Long) value < 0
                        ? JSON.numberNode(new BigInteger(Long.toUnsignedString((Long) value)))
                        : JSON.numberNode((Long) value);
            case FLOAT -> JSON.numberNode((Float) value);
            case DOUBLE -> JSON.numberNode((Double) value);
            case BOOLEAN -> JSON.booleanNode((Boolean) value);
            case STRING, BYTE_STRING -> JSON.textNode(value.toString());
        };
    }

    private static boolean unsigned(FieldDescriptor field) {
        return switch (field.getType()) {
            case UINT32, UINT64, FIXED32, FIXED64 -> true;
            default -> false;
        };
    }
}
