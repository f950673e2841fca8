package io.nexus.server.service.record;

import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Macs;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Reason;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Validates and normalizes the fields of a record. An invalid value throws a {@code ProblemException} that names the
 * field. Stateless.
 */
final class RecordValidator {
    static final int TEXT_CHARS_MAX = 256;
    static final int MAP_ENTRIES_MAX = 64;
    static final int MAP_KEY_CHARS_MAX = 64;
    static final int MAP_VALUE_CHARS_MAX = 1_024;
    /** Keeps the largest page within one message. */
    static final int RECORD_BYTES_MAX = 8 << 10;

    static final int PAGE_SIZE_MAX = 1_000;
    static final int PAGE_SIZE_DEFAULT = 100;

    private RecordValidator() {}

    static String id(String id) {
        String problem = Ids.subscriberProblem(id);
        if (problem != null) {
            throw invalid("id", "%s", problem);
        }
        return id;
    }

    /** Validates the fields, and drops empty texts, empty maps and zeros. */
    static Map<String, Object> fields(RecordKind kind, Map<String, Object> rawFields) {
        Map<String, Object> normalized = new TreeMap<>();
        for (RecordField field : kind.fields()) {
            Object value = rawFields.get(field.name());
            Object checked = value == null ? null : checked(field, value);
            if (checked != null) {
                normalized.put(field.name(), checked);
            }
        }
        return normalized;
    }

    private static @Nullable Object checked(RecordField field, Object value) {
        return switch (field.type()) {
            case TEXT -> text(field.name(), (String) value, TEXT_CHARS_MAX);
            case SUBSCRIBER -> subscriber(field.name(), (String) value);
            case MAC -> mac((String) value);
            case COUNT, TIME -> number(field.name(), (Long) value);
            case MAP -> map(field.name(), (Map<?, ?>) value);
        };
    }

    private static @Nullable String text(String field, String text, int max) {
        if (text.length() > max) {
            throw invalid(field, "The text has %d characters, but the limit is %d.", text.length(), max);
        }
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i))) {
                throw invalid(field, "The text must not contain control characters.");
            }
        }
        return text.isEmpty() ? null : text;
    }

    private static @Nullable String subscriber(String field, String id) {
        String text = text(field, id, TEXT_CHARS_MAX);
        return text == null ? null : Ids.subscriber(text);
    }

    private static @Nullable String mac(String text) {
        if (text.isEmpty()) {
            return null;
        }
        Parsed<byte[]> parsed = Macs.parse(text);
        if (!parsed.isOk()) {
            throw invalid("mac", "%s", parsed.problem());
        }
        return Macs.format(parsed.get());
    }

    private static @Nullable Long number(String field, long number) {
        if (number < 0) {
            throw invalid(field, "The value must not be negative, but is %d.", number);
        }
        return number == 0 ? null : number;
    }

    private static @Nullable Map<String, String> map(String field, Map<?, ?> entries) {
        if (entries.size() > MAP_ENTRIES_MAX) {
            throw invalid(field, "The map has %d entries, but the limit is %d.", entries.size(), MAP_ENTRIES_MAX);
        }
        Map<String, String> normalized = new TreeMap<>();
        entries.forEach((name, value) -> {
            String key = text(field, String.valueOf(name), MAP_KEY_CHARS_MAX);
            if (key == null) {
                throw invalid(field, "Every entry must have a name.");
            }
            String text = text(field, String.valueOf(value), MAP_VALUE_CHARS_MAX);
            normalized.put(key, text == null ? "" : text);
        });
        return normalized.isEmpty() ? null : normalized;
    }

    static byte[] encoded(Map<String, Object> fields) {
        byte[] value = RecordValues.encode(fields);
        if (value.length > RECORD_BYTES_MAX) {
            throw Problem.of(
                            Reason.MESSAGE_TOO_LARGE,
                            "The record has %d bytes as JSON, but the limit is %d.",
                            value.length,
                            RECORD_BYTES_MAX)
                    .exception();
        }
        return value;
    }

    static int limit(long limit) {
        if (limit < 0 || limit > PAGE_SIZE_MAX) {
            throw invalid("limit", "%d is not between 1 and %d.", limit, PAGE_SIZE_MAX);
        }
        return limit == 0 ? PAGE_SIZE_DEFAULT : (int) limit;
    }

    private static RuntimeException invalid(String field, String format, @Nullable Object... args) {
        return Problem.field(field, format, args).exception();
    }
}
