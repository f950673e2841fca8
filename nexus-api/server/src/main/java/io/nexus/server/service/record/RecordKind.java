package io.nexus.server.service.record;

import io.nexus.statemachine.model.Ids;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The kinds of records and their fields, named as in {@code nexus.v1}. */
public enum RecordKind {
    SUBSCRIBER(
            "c/",
            text("name"),
            text("contact"),
            text("service_plan"),
            text("realm"),
            text("isp_id"),
            text("circuit_id"),
            text("remote_id"),
            mac(),
            text("status"),
            map("options"),
            map("metadata")),
    SESSION(
            "s/",
            text("session_id"),
            text("bng_id"),
            text("nas_port"),
            text("circuit_id"),
            mac(),
            text("ip"),
            text("state"),
            new RecordField("started_at", RecordField.Type.TIME),
            new RecordField("last_seen_at", RecordField.Type.TIME),
            new RecordField("input_octets", RecordField.Type.COUNT),
            new RecordField("output_octets", RecordField.Type.COUNT),
            map("metadata")),
    DEVICE(
            "d/",
            text("serial"),
            mac(),
            text("model"),
            text("site"),
            text("firmware"),
            text("state"),
            new RecordField("subscriber_id", RecordField.Type.SUBSCRIBER),
            map("metadata"));

    private final String prefix;

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<RecordField> fields;

    RecordKind(String prefix, RecordField... fields) {
        this.prefix = prefix;
        this.fields = List.of(fields);
    }

    /** Returns all fields except the id and the version. */
    public List<RecordField> fields() {
        return fields;
    }

    /**
     * Returns the storage key of a record, which is part of the durable format. A subscriber id has the same form in it
     * as in allocations.
     */
    public String key(String id) {
        return prefix + (this == DEVICE ? id : Ids.subscriber(id));
    }

    /** Returns the id in a storage key, or null if the key belongs to another kind. */
    public @Nullable String id(String key) {
        return key.startsWith(prefix) ? key.substring(prefix.length()) : null;
    }

    /** Returns the lower-case name that messages and conflict reports use. */
    public String displayName() {
        return name().toLowerCase(Locale.ROOT);
    }

    private static RecordField text(String name) {
        return new RecordField(name, RecordField.Type.TEXT);
    }

    private static RecordField mac() {
        return new RecordField("mac", RecordField.Type.MAC);
    }

    private static RecordField map(String name) {
        return new RecordField(name, RecordField.Type.MAP);
    }
}
