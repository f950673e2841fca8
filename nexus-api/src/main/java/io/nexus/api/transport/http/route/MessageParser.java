package io.nexus.api.transport.http.route;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.nexus.api.transport.http.json.JsonFields;
import org.jspecify.annotations.Nullable;

/**
 * Parses a JSON body into a request of {@code nexus.v1.AllocationService}. It follows the message's descriptor, so a new
 * field reaches HTTP together with gRPC. It supports only the field types that these requests use.
 */
final class MessageParser {
    private static final String RETRY_AGE = "retry_age_ms";

    private MessageParser() {}

    /**
     * Returns a message of the prototype's type.
     *
     * @param retryAgeMillis the age from the request header; released clients may send anything in the body's field
     */
    @SuppressWarnings("unchecked") // A message's builder builds the same type.
    static <M extends Message> M parse(M prototype, JsonFields body, long retryAgeMillis) {
        return (M) fill(prototype.newBuilderForType(), body)
                .setField(prototype.getDescriptorForType().findFieldByName(RETRY_AGE), retryAgeMillis)
                .build();
    }

    private static Message.Builder fill(Message.Builder message, JsonFields json) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            Object value = field.getName().equals(RETRY_AGE) ? null : value(message, field, json);
            if (value != null) {
                message.setField(field, value);
            }
        }
        return message;
    }

    private static @Nullable Object value(Message.Builder message, FieldDescriptor field, JsonFields json) {
        String name = field.getName();
        return switch (field.getType()) {
            case STRING -> field.isRepeated() ? json.textList(name) : json.text(name);
            case BOOL -> json.flag(name);
            case INT32 -> (int) json.integer(name, Integer.MIN_VALUE, Integer.MAX_VALUE);
            case UINT32 -> (int) json.integer(name, 0, 0xffff_ffffL);
            case INT64, UINT64 -> json.integer(name);
            case ENUM -> RequestParser.type(json.text(name)).getValueDescriptor();
            case MESSAGE -> {
                JsonFields nested = json.objectOrNull(name);
                yield nested == null
                        ? null
                        : fill(message.newBuilderForField(field), nested).build();
            }
            default -> throw new IllegalArgumentException("Unsupported type of " + field.getFullName());
        };
    }
}
