package io.nexus.server.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Collects the fields of a request that the audit log shows. Only listed fields are taken, so tokens, hashes, RADIUS
 * attributes and free-form metadata never reach the log. Not thread-safe.
 */
public final class AuditDetails {
    private static final Set<String> FIELDS = Set.of(
            "address",
            "at",
            "cidr",
            "common_name",
            "draining",
            "expires_at_ms",
            "expires_in_ms",
            "fields",
            "force",
            "from",
            "from_ms",
            "gateway",
            "gateway_id",
            "id",
            "ip",
            "ipv4",
            "ipv6",
            "isps",
            "kind",
            "mac",
            "name",
            "networks",
            "node",
            "pool",
            "pool_id",
            "pools",
            "range",
            "rate_limit",
            "realm",
            "request_id",
            "role",
            "segment",
            "segments",
            "session_id",
            "space",
            "spaces",
            "subscriber",
            "subscriber_id",
            "to",
            "to_ms",
            "undo");

    private static final int DEPTH_MAX = 2;

    private final Map<String, String> values = new TreeMap<>();

    /** Takes the value if the field is listed and has no value yet. */
    public AuditDetails add(String field, String value) {
        if (FIELDS.contains(field)) {
            values.putIfAbsent(field, value);
        }
        return this;
    }

    /** Takes the listed fields of the message and of the single messages inside it. */
    public AuditDetails add(Message message) {
        add(message, 0);
        return this;
    }

    private void add(Message message, int depth) {
        message.getAllFields().forEach((field, value) -> {
            if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
                if (FIELDS.contains(field.getName()) && field.getJavaType() != FieldDescriptor.JavaType.BYTE_STRING) {
                    add(
                            field.getName(),
                            value instanceof List<?> list
                                    ? String.join(
                                            ",",
                                            list.stream().map(Object::toString).toList())
                                    : value.toString());
                }
            } else if (value instanceof Message inner && depth < DEPTH_MAX) {
                add(inner, depth + 1);
            }
        });
    }

    /** Takes the listed top-level fields of a JSON object. */
    public AuditDetails add(JsonNode object) {
        object.properties()
                .forEach(field -> add(
                        field.getKey(),
                        field.getValue().isArray()
                                ? String.join(
                                        ",",
                                        field.getValue()
                                                .valueStream()
                                                .map(JsonNode::asText)
                                                .toList())
                                : field.getValue().asText()));
        return this;
    }

    public Map<String, String> toMap() {
        return values;
    }
}
