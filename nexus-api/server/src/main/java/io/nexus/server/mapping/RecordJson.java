package io.nexus.server.mapping;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cluster.common.TimeText;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.record.RecordField;
import io.nexus.server.service.record.RecordService.View;
import java.time.Instant;
import java.util.Map;
import java.util.Set;

/** Converts records to the JSON of {@code /api/v1}. Times are in RFC 3339 format, and unset fields are omitted. */
public final class RecordJson {
    /** The fields that a response adds to those that a client writes. */
    public static final Set<String> READ_ONLY_FIELDS = Set.of("id", "version", "node_id", "updated_at", "as_of");

    private RecordJson() {}

    /** Converts a record, including its version. */
    public static ObjectNode of(View view) {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("id", view.id());
        for (RecordField field : view.kind().fields()) {
            Object value = view.fields().get(field.name());
            if (value != null) {
                put(json, field, value);
            }
        }
        return json.put("version", view.version().text())
                .put("node_id", view.version().nodeId())
                .put(
                        "updated_at",
                        Instant.ofEpochMilli(view.version().updatedMillis()).toString());
    }

    private static void put(ObjectNode json, RecordField field, Object value) {
        switch (field.type()) {
            case TEXT, SUBSCRIBER, MAC -> json.put(field.name(), (String) value);
            case COUNT -> json.put(field.name(), (Long) value);
            case TIME ->
                json.put(field.name(), Instant.ofEpochSecond((Long) value).toString());
            case MAP -> {
                ObjectNode map = json.putObject(field.name());
                ((Map<?, ?>) value).forEach((name, text) -> map.put((String) name, (String) text));
            }
        }
    }

    /** Parses a time to Unix seconds. An empty text yields 0. */
    public static long seconds(String field, String time) {
        try {
            return time.isEmpty() ? 0 : TimeText.parseExact(time).getEpochSecond();
        } catch (TimeText.InvalidTimeException e) {
            throw Problem.field(field, "%s", String.valueOf(e.getMessage())).exception();
        }
    }
}
