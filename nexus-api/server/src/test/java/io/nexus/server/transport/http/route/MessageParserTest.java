package io.nexus.server.transport.http.route;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.server.mapping.ProtoJson;
import io.nexus.server.transport.http.json.JsonFields;
import io.nexus.server.transport.http.json.OpenApiDocument;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that the routes without the {@code /api/v1} prefix accept every field of their gRPC requests. */
final class MessageParserTest {
    private static final Map<String, Message> REQUESTS_BY_SCHEMA = Map.of(
            "AllocateBody", AllocateRequest.getDefaultInstance(),
            "ConfirmBody", ConfirmRequest.getDefaultInstance(),
            "EndBody", ReleaseRequest.getDefaultInstance(),
            "RenewBody", RenewRequest.getDefaultInstance());

    @Test
    void everyField_isParsed() {
        for (Message prototype : REQUESTS_BY_SCHEMA.values()) {
            Message full = withEveryField(prototype.newBuilderForType());

            assertThat(parse(prototype, ProtoJson.of(full).toString(), 0)).isEqualTo(full);
            assertThat(parse(prototype, "{}", 0)).isEqualTo(prototype);
        }
    }

    @Test
    void everyField_isInTheOpenApiDocument() {
        JsonNode schemas = OpenApiDocument.load("test").requiredAt("/components/schemas");
        REQUESTS_BY_SCHEMA.forEach((schema, prototype) -> assertThat(
                        prototype.getDescriptorForType().getFields())
                .allMatch(field -> schemas.path(schema).path("properties").has(field.getName())));
    }

    @Test
    void retryAge_comesOnlyFromTheHeader() {
        RenewRequest request = parse(RenewRequest.getDefaultInstance(), "{\"retry_age_ms\":\"1500\"}", 7);

        assertThat(request.getRetryAgeMs()).isEqualTo(7);
    }

    private static <M extends Message> M parse(M prototype, String json, long retryAgeMillis) {
        return MessageParser.parse(prototype, JsonFields.parse(json.getBytes(UTF_8)), retryAgeMillis);
    }

    private static Message withEveryField(Message.Builder message) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            Object value = switch (field.getJavaType()) {
                case STRING -> field.getName();
                case BOOLEAN -> true;
                case INT -> -field.getNumber(); // An unsigned field is then above 2^31.
                case LONG -> field.getName().equals("retry_age_ms") ? 0L : (1L << 40) + field.getNumber();
                case ENUM -> field.getEnumType().findValueByNumber(1);
                case MESSAGE -> withEveryField(message.newBuilderForField(field));
                default -> throw new AssertionError("No sample value for " + field.getFullName());
            };
            message.setField(field, field.isRepeated() ? List.of(value) : value);
        }
        return message.build();
    }
}
