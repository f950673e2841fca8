package io.nexus.cli.transfer;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Block;
import io.nexus.api.v1.PoolSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Defines the exported columns of pools and allocations: the API's fields, with their names and order. */
public final class Columns {
    /** Allocation fields that come from the pool or the request, and are not exported. */
    private static final Set<String> DERIVED = Set.of("gateway", "dns", "space", "stored_subscriber_id");

    private Columns() {}

    public static List<FieldDescriptor> ofPools() {
        return PoolSpec.getDescriptor().getFields();
    }

    /** Returns the fields of a binding. The others change with every login. */
    static List<FieldDescriptor> ofBlocks() {
        return Stream.of("pool_id", "prefix", "gateway_id")
                .map(Block.getDescriptor()::findFieldByName)
                .toList();
    }

    public static List<FieldDescriptor> ofAllocations() {
        return Allocation.getDescriptor().getFields().stream()
                .filter(field -> !DERIVED.contains(field.getName()))
                .toList();
    }

    public static List<String> names(List<FieldDescriptor> fields) {
        return fields.stream().map(FieldDescriptor::getName).toList();
    }

    public static List<String> cells(Message message, List<FieldDescriptor> fields) {
        return fields.stream().map(field -> FieldText.of(message, field)).toList();
    }

    /**
     * Returns the set fields for a JSON line. Numbers, booleans and lists keep their type; other values become text.
     */
    public static Map<String, Object> object(Message message, List<FieldDescriptor> fields) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (FieldDescriptor field : fields) {
            String text = FieldText.of(message, field);
            if (!text.isEmpty()) {
                object.put(field.getName(), json(message, field, text));
            }
        }
        return object;
    }

    private static Object json(Message message, FieldDescriptor field, String text) {
        if (field.isRepeated() && !field.isMapField()) {
            return ((List<?>) message.getField(field))
                    .stream().map(String::valueOf).toList();
        }
        return switch (field.getJavaType()) {
            case INT -> Long.parseLong(text);
            case LONG -> text.matches("-?[0-9]+") ? (Object) Long.parseLong(text) : text;
            case BOOLEAN -> Boolean.parseBoolean(text);
            default -> text;
        };
    }
}
