package io.nexus.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.nexus.api.v1.AddressMap;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.BindBlockResponse;
import io.nexus.api.v1.ExplainResponse;
import io.nexus.api.v1.HashringResponse;
import io.nexus.api.v1.ListAlertsResponse;
import io.nexus.api.v1.ListBlocksResponse;
import io.nexus.api.v1.ListBngsResponse;
import io.nexus.api.v1.ListEventsResponse;
import io.nexus.api.v1.ListRefusalsResponse;
import io.nexus.api.v1.ListReservationsResponse;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.RadiusReport;
import io.nexus.api.v1.RecordConflict;
import io.nexus.api.v1.ReleaseBlocksResponse;
import io.nexus.api.v1.ReleaseGatewayResponse;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.RenewResponse;
import io.nexus.api.v1.RepairPoolResponse;
import io.nexus.api.v1.SearchResponse;
import io.nexus.api.v1.StatusResponse;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.TablePageResult;
import io.nexus.api.v1.UnplacedSession;
import io.nexus.api.v1.UsageSample;
import io.nexus.api.v1.UsageTrend;
import io.nexus.api.v1.VerifyProgress;
import io.nexus.api.v1.VerifyReport;
import io.nexus.server.service.record.RecordField;
import io.nexus.server.service.record.RecordKind;
import io.nexus.server.transport.http.json.OpenApiDocument;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Compares the schemas in the OpenAPI document with the enums, record kinds and protobuf messages they describe. */
final class OpenApiSchemasTest {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final JsonNode DOCUMENT = OpenApiDocument.load("test");
    private static final JsonNode SCHEMAS = DOCUMENT.requiredAt("/components/schemas");

    @Test
    void enumValues_matchTheJavaEnums() {
        assertEnum("alloc_type", lowerCaseNames(AllocType.values()));
        assertEnum("policy", lowerCaseNames(AllocPolicy.values()));
        assertEnum("hold_policy", lowerCaseNames(HoldPolicy.values()));

        List<String> reasons = new ArrayList<>(List.of("NO_SUCH_ROUTE", "METHOD_NOT_ALLOWED", "BAD_REQUEST"));
        Arrays.stream(Reason.values()).map(Reason::name).forEach(reasons::add);
        assertEnum("reason", reasons);
    }

    @Test
    void recordSchemas_haveTheFieldsOfTheirKind() {
        for (RecordKind kind : RecordKind.values()) {
            String name = Character.toUpperCase(kind.displayName().charAt(0))
                    + kind.displayName().substring(1) + "Record";
            ObjectNode fields = JSON.objectNode();
            for (RecordField field : kind.fields()) {
                fields.set(
                        field.name(),
                        switch (field.type()) {
                            case TEXT, SUBSCRIBER, MAC -> type("string");
                            case COUNT -> type("integer");
                            case TIME -> type("string").put("format", "date-time");
                            case MAP -> type("object").set("additionalProperties", type("string"));
                        });
            }
            assertThat(withoutDescriptions(name + "Body").get("properties"))
                    .as(name)
                    .isEqualTo(fields);
            assertThat(withoutDescriptions(name).get("properties").properties())
                    .as(name)
                    .containsAll(fields.properties());
        }
    }

    @Test
    void messageSchemas_matchTheProtobufDescriptors() {
        List.of(
                        AddressMap.getDescriptor(),
                        ListBlocksResponse.getDescriptor(),
                        BindBlockResponse.getDescriptor(),
                        RepairPoolResponse.getDescriptor(),
                        ReleaseBlocksResponse.getDescriptor(),
                        AllocateResponse.getDescriptor(),
                        ListAlertsResponse.getDescriptor(),
                        ExplainResponse.getDescriptor(),
                        HashringResponse.getDescriptor(),
                        ListBngsResponse.getDescriptor(),
                        RadiusReport.getDescriptor(),
                        ListReservationsResponse.getDescriptor(),
                        ListEventsResponse.getDescriptor(),
                        ListRefusalsResponse.getDescriptor(),
                        LookupResponse.getDescriptor(),
                        RecordConflict.getDescriptor(),
                        ReleaseGatewayResponse.getDescriptor(),
                        ReleaseResponse.getDescriptor(),
                        RenewResponse.getDescriptor(),
                        SearchResponse.getDescriptor(),
                        StatusResponse.getDescriptor(),
                        SyncGatewayResponse.getDescriptor(),
                        TablePageResult.getDescriptor(),
                        UnplacedSession.getDescriptor(),
                        UsageSample.getDescriptor(),
                        UsageTrend.getDescriptor(),
                        VerifyProgress.getDescriptor(),
                        VerifyReport.getDescriptor())
                .forEach(OpenApiSchemasTest::assertMessage);
    }

    @Test
    void validator_rejectsMissingMistypedAndUndocumentedFields() {
        StrictSchemaValidator validator = new StrictSchemaValidator(DOCUMENT);
        JsonNode schema = reference("Freshness");
        ObjectNode valid = JSON.objectNode().put("staleness_ms", 0).put("position", "p");
        assertThat(validator.validate(schema, valid)).isEmpty();
        assertThat(validator.validate(schema, valid.deepCopy().without("position")))
                .hasSize(1);
        assertThat(validator.validate(schema, valid.deepCopy().put("position", 1)))
                .hasSize(1);
        assertThat(validator.validate(schema, valid.deepCopy().put("extra", 1))).hasSize(1);
    }

    /** Checks every enum field with this name, except in Allocation, which uses the protobuf enum. */
    private static void assertEnum(String field, List<String> expected) {
        List<JsonNode> enums = new ArrayList<>();
        for (Map.Entry<String, JsonNode> schema : SCHEMAS.properties()) {
            JsonNode values = schema.getValue().path("properties").path(field).path("enum");
            if (values.isArray() && !schema.getKey().equals("Allocation")) {
                assertThat(values)
                        .as("%s.%s", schema.getKey(), field)
                        .extracting(JsonNode::asText)
                        .containsExactlyInAnyOrderElementsOf(expected);
                enums.add(values);
            }
        }
        assertThat(enums).as(field).isNotEmpty();
    }

    private static List<String> lowerCaseNames(Enum<?>[] values) {
        return Arrays.stream(values)
                .map(value -> value.name().toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Checks a message and the messages that it contains. The server prints every field, so all are required. */
    private static void assertMessage(Descriptor message) {
        ObjectNode expected = type("object");
        for (FieldDescriptor field : message.getFields()) {
            expected.withArrayProperty("required").add(field.getName());
            expected.withObjectProperty("properties").set(field.getName(), fieldSchema(field));
            FieldDescriptor value = field.isMapField() ? mapValue(field) : field;
            if (value.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                assertMessage(value.getMessageType());
            }
        }
        assertThat(withoutDescriptions(message.getName())).as(message.getName()).isEqualTo(expected);
    }

    private static JsonNode fieldSchema(FieldDescriptor field) {
        if (field.isMapField()) {
            return type("object").set("additionalProperties", valueSchema(mapValue(field)));
        }
        return field.isRepeated() ? type("array").set("items", valueSchema(field)) : valueSchema(field);
    }

    private static FieldDescriptor mapValue(FieldDescriptor field) {
        return field.getMessageType().findFieldByName("value");
    }

    private static JsonNode valueSchema(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> reference(field.getMessageType().getName());
            case ENUM -> {
                ArrayNode names = JSON.arrayNode();
                field.getEnumType().getValues().forEach(value -> names.add(value.getName()));
                yield type("string").set("enum", names);
            }
            case INT, LONG -> type("integer");
            case FLOAT, DOUBLE -> type("number");
            case BOOLEAN -> type("boolean");
            case STRING, BYTE_STRING -> type("string");
        };
    }

    private static JsonNode withoutDescriptions(String name) {
        ObjectNode schema = SCHEMAS.required(name).deepCopy();
        schema.remove("description");
        schema.path("properties").forEach(property -> ((ObjectNode) property).remove("description"));
        return schema;
    }

    private static ObjectNode type(String type) {
        return JSON.objectNode().put("type", type);
    }

    private static ObjectNode reference(String name) {
        return JSON.objectNode().put("$ref", "#/components/schemas/" + name);
    }
}
