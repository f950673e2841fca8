package io.nexus.server.mapping;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.nexus.api.v1.RecordConflict;
import io.nexus.api.v1.RecordVersion;
import io.nexus.server.service.record.RecordField;
import io.nexus.server.service.record.RecordKind;
import io.nexus.server.service.record.RecordService.Overwritten;
import io.nexus.server.service.record.RecordService.Page;
import io.nexus.server.service.record.RecordService.Read;
import io.nexus.server.service.record.RecordService.Version;
import io.nexus.server.service.record.RecordService.View;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Converts between the messages of {@code record.proto} and record fields, matching them by name. {@link RecordKind}
 * lists the names, and a test checks the messages against it.
 */
public final class RecordMapper {
    private RecordMapper() {}

    public static Map<String, Object> fields(RecordKind kind, Message message) {
        Map<String, Object> fields = new HashMap<>();
        for (RecordField field : kind.fields()) {
            FieldDescriptor descriptor = descriptor(message.getDescriptorForType(), field.name());
            Object value = message.getField(descriptor);
            fields.put(field.name(), descriptor.isMapField() ? map((List<?>) value) : value);
        }
        return fields;
    }

    private static Map<String, String> map(List<?> entries) {
        Map<String, String> map = new HashMap<>();
        for (Object entry : entries) {
            MapEntry<?, ?> pair = (MapEntry<?, ?>) entry;
            map.put((String) pair.getKey(), (String) pair.getValue());
        }
        return map;
    }

    /** Fills the response to a list request. The first field of every such response has the records. */
    public static <B extends Message.Builder> B fill(B builder, Page page) {
        Descriptor type = builder.getDescriptorForType();
        FieldDescriptor records = type.findFieldByNumber(1);
        page.views()
                .forEach(view -> builder.addRepeatedField(
                        records, fill(builder.newBuilderForField(records), view).build()));
        builder.setField(descriptor(type, "more"), page.more());
        builder.setField(descriptor(type, "as_of"), ProtoMapper.asOf(page.asOf()));
        builder.setField(descriptor(type, "answered_by"), page.answeredBy());
        return builder;
    }

    /** Fills the builder from a read, including its position. Throws if the record does not exist. */
    public static <B extends Message.Builder> B fill(B builder, Read read) {
        fill(builder, read.existing());
        builder.setField(descriptor(builder.getDescriptorForType(), "as_of"), ProtoMapper.asOf(read.asOf()));
        return builder;
    }

    /** Fills the builder, which must be for the message type of the record's kind. */
    public static <B extends Message.Builder> B fill(B builder, View view) {
        Descriptor type = builder.getDescriptorForType();
        builder.setField(descriptor(type, "id"), view.id());
        builder.setField(descriptor(type, "version"), version(view.version()));
        for (RecordField field : view.kind().fields()) {
            Object value = view.fields().get(field.name());
            if (value != null) {
                put(builder, descriptor(type, field.name()), value);
            }
        }
        return builder;
    }

    private static void put(Message.Builder builder, FieldDescriptor field, Object value) {
        if (!field.isMapField()) {
            builder.setField(field, value);
            return;
        }
        ((Map<?, ?>) value).forEach((name, text) -> {
            Message.Builder entry = builder.newBuilderForField(field);
            entry.setField(descriptor(entry.getDescriptorForType(), "key"), name);
            entry.setField(descriptor(entry.getDescriptorForType(), "value"), text);
            builder.addRepeatedField(field, entry.build());
        });
    }

    private static FieldDescriptor descriptor(Descriptor type, String name) {
        return Objects.requireNonNull(type.findFieldByName(name), name);
    }

    public static RecordVersion version(Version version) {
        return RecordVersion.newBuilder()
                .setVersion(version.text())
                .setNodeId(version.nodeId())
                .setUpdatedAtMs(version.updatedMillis())
                .build();
    }

    public static RecordConflict conflict(Overwritten overwritten) {
        String lost = overwritten.lostJson();
        return RecordConflict.newBuilder()
                .setKind(overwritten.kind().displayName())
                .setId(overwritten.id())
                .setDetectedAtMs(overwritten.detectedMillis())
                .setKept(version(overwritten.kept()))
                .setLost(version(overwritten.lost()))
                .setLostValue(lost == null ? "" : lost)
                .build();
    }
}
