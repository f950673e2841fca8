package io.nexus.cli.apply;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.nexus.api.v1.CreateGroupRequest;
import io.nexus.api.v1.Isp;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReserveRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The kinds of object that a configuration file describes. Each has the fields of an API message, except those listed here. */
@SuppressWarnings("ImmutableEnumChecker") // the maps come from Map.of
enum ObjectKind {
    POOL(
            "pool",
            "pools",
            PoolSpec.getDefaultInstance(),
            Map.of(
                    "draining", "is operational state; use `nexus pool update --drain`",
                    "shared_range", "is operational state; use `nexus pool share`")),
    RESERVATION(
            "reservation",
            "reservations",
            ReserveRequest.getDefaultInstance(),
            Map.of(
                    "static_origin",
                    "is for addresses that the AAA server moves, and a file would undo those moves; remove the field",
                    "managed_by_file",
                    "is set by `nexus apply` itself; remove the field")),
    GROUP("group", "groups", CreateGroupRequest.getDefaultInstance(), Map.of()),
    ISP("ISP", "isps", Isp.getDefaultInstance(), Map.of("revision", "is counted by Nexus; remove the field"));

    private static final Set<String> RETRY_FIELDS = Set.of("request_id", "retry_age_ms");

    final String noun;
    /** The top-level key under which a file lists these objects. */
    final String section;

    final Message prototype;
    /** The fields that a file must not set, each with the rest of its error message. */
    final Map<String, String> refusedFields;

    ObjectKind(String noun, String section, Message prototype, Map<String, String> refusedFields) {
        this.noun = noun;
        this.section = section;
        this.prototype = prototype;
        this.refusedFields = refusedFields;
    }

    /** Returns the fields that a file may set. They come from the descriptor, so a new field of the API is one of them. */
    List<FieldDescriptor> fields() {
        return prototype.getDescriptorForType().getFields().stream()
                .filter(field -> !refusedFields.containsKey(field.getName()) && !RETRY_FIELDS.contains(field.getName()))
                .toList();
    }

    /** Returns the values of {@link #fields} by name, as strings, longs, booleans, lists and sorted maps. */
    Map<String, Object> values(Message message) {
        Map<String, Object> values = new LinkedHashMap<>();
        fields().forEach(field -> values.put(field.getName(), FieldValues.of(message, field)));
        return values;
    }
}
