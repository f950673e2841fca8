package io.nexus.server.transport.http.route;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.TablePage;
import io.nexus.cluster.error.Problem;
import io.nexus.server.transport.http.json.JsonFields;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses a JSON body into a request of {@code nexus.v1}. It follows the message's descriptor, so a new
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

    static SyncGatewayRequest parseSync(JsonFields body) {
        return (SyncGatewayRequest) fill(SyncGatewayRequest.newBuilder(), body).build();
    }

    private static Message.Builder fill(Message.Builder message, JsonFields json) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            Object value = field.getName().equals(RETRY_AGE) ? null : value(message, field, json);
            if (value != null) {
                message.setField(field, value);
            }
        }
        if (message instanceof TablePage.Builder || message instanceof SyncGatewayRequest.Builder) {
            json.rejectUnknownFields(
                    Set.of()); // A page with a misspelt "sessions" would be empty, and end every lease.
        }
        return message;
    }

    /** Also reads an allocation of {@code /api/v1}, which calls the generation "epoch" and has RFC 3339 times. */
    private static long allocationInteger(String name, JsonFields json) {
        if (!json.tree().has("epoch")) {
            return json.integer(name);
        }
        if (name.equals("generation")) {
            return json.integer(json.tree().has(name) ? name : "epoch");
        }
        try {
            return json.tree().path(name).isTextual()
                    ? Instant.parse(json.text(name)).getEpochSecond()
                    : json.integer(name);
        } catch (DateTimeParseException e) {
            throw Problem.field(name, "must be an RFC 3339 time").exception();
        }
    }

    private static @Nullable Object value(Message.Builder message, FieldDescriptor field, JsonFields json) {
        String name = field.getName();
        return switch (field.getType()) {
            case STRING -> field.isRepeated() ? json.textList(name) : json.text(name);
            case BOOL -> json.flag(name);
            case INT32 -> (int) json.integer(name, Integer.MIN_VALUE, Integer.MAX_VALUE);
            case UINT32 -> (int) json.integer(name, 0, 0xffff_ffffL);
            case INT64, UINT64 ->
                message instanceof Allocation.Builder ? allocationInteger(name, json) : json.integer(name);
            case ENUM -> RequestParser.type(json.text(name)).getValueDescriptor();
            case MESSAGE -> {
                if (field.isRepeated()) {
                    yield json.objectList(name).stream()
                            .map(each -> fill(message.newBuilderForField(field), each)
                                    .build())
                            .toList();
                }
                JsonFields nested = json.objectOrNull(name);
                yield nested == null
                        ? null
                        : fill(message.newBuilderForField(field), nested).build();
            }
            default -> throw new IllegalArgumentException("Unsupported type of " + field.getFullName());
        };
    }
}
