package io.nexus.cli.transfer;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts protobuf fields to and from cell text. Enums lose their prefix, times use RFC 3339, lists are separated by
 * semicolons (escaped with a backslash inside a value), and map entries are {@code key=value}. An unset field is empty.
 */
final class FieldText {
    private static final Set<String> TIME_FIELDS = Set.of("allocated_at", "expires_at", "last_renewed");
    private static final String SEPARATOR = ";";
    /** Parses RFC 3339, and also accepts an offset without minutes or no offset. */
    private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            .optionalStart()
            .parseLenient()
            .appendOffsetId()
            .toFormatter(Locale.ROOT);

    private FieldText() {}

    static String of(Message message, FieldDescriptor field) {
        Object value = message.getField(field);
        if (field.isMapField()) {
            return ((List<?>) value)
                    .stream()
                            .map(entry -> escaped(pair((Message) entry)))
                            .sorted()
                            .collect(joined());
        }
        if (field.isRepeated()) {
            return ((List<?>) value)
                    .stream().map(String::valueOf).map(FieldText::escaped).collect(joined());
        }
        boolean isUnset = field.hasPresence() ? !message.hasField(field) : value.equals(field.getDefaultValue());
        return isUnset ? "" : scalar(field, value);
    }

    private static java.util.stream.Collector<CharSequence, ?, String> joined() {
        return Collectors.joining(SEPARATOR);
    }

    static String escaped(String value) {
        return value.replace("\\", "\\\\").replace(";", "\\;");
    }

    private static List<String> split(String text) {
        List<String> parts = new ArrayList<>();
        StringBuilder part = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\' && i + 1 < text.length()) {
                part.append(text.charAt(++i));
            } else if (c == ';') {
                parts.add(part.toString());
                part.setLength(0);
            } else {
                part.append(c);
            }
        }
        parts.add(part.toString());
        return parts;
    }

    private static String pair(Message entry) {
        var type = entry.getDescriptorForType();
        return entry.getField(type.findFieldByNumber(1)) + "=" + entry.getField(type.findFieldByNumber(2));
    }

    private static String scalar(FieldDescriptor field, Object value) {
        if (value instanceof EnumValueDescriptor enumValue) {
            return enumValue.getName().substring(prefix(field).length()).toLowerCase(Locale.ROOT);
        }
        if (TIME_FIELDS.contains(field.getName())) {
            return Instant.ofEpochSecond((Long) value).toString();
        }
        return value instanceof Integer number && isUnsigned(field)
                ? Integer.toUnsignedString(number)
                : String.valueOf(value);
    }

    private static boolean isUnsigned(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.UINT32;
    }

    /** Returns the prefix of an enum's constants, such as {@code ALLOC_TYPE_} for {@code AllocType}. */
    private static String prefix(FieldDescriptor field) {
        return field.getEnumType()
                        .getName()
                        .replaceAll("([a-z])([A-Z])", "$1_$2")
                        .toUpperCase(Locale.ROOT) + "_";
    }

    /**
     * Sets a field from its text. Empty text sets nothing.
     *
     * @param zone the zone for times without an offset, or null to reject them
     * @throws IllegalArgumentException if the text is invalid
     */
    static void put(Message.Builder builder, FieldDescriptor field, String text, @Nullable ZoneId zone) {
        if (text.isEmpty()) {
            return;
        }
        if (field.isMapField()) {
            for (Map.Entry<String, String> pair : pairs(text).entrySet()) {
                Message.Builder entry = builder.newBuilderForField(field);
                var type = entry.getDescriptorForType();
                entry.setField(type.findFieldByNumber(1), pair.getKey())
                        .setField(type.findFieldByNumber(2), pair.getValue());
                builder.addRepeatedField(field, entry.build());
            }
        } else if (field.isRepeated()) {
            for (String part : split(text)) {
                builder.addRepeatedField(field, value(field, part.strip(), zone));
            }
        } else {
            builder.setField(field, value(field, text, zone));
        }
    }

    private static Map<String, String> pairs(String text) {
        Map<String, String> pairs = new TreeMap<>();
        for (String part : split(text)) {
            int equals = part.indexOf('=');
            if (equals <= 0) {
                throw new IllegalArgumentException("'" + part + "' is not of the form key=value.");
            }
            pairs.put(part.substring(0, equals), part.substring(equals + 1));
        }
        return pairs;
    }

    private static Object value(FieldDescriptor field, String text, @Nullable ZoneId zone) {
        try {
            return switch (field.getJavaType()) {
                case STRING -> text;
                case LONG ->
                    TIME_FIELDS.contains(field.getName())
                            ? parseUnixSeconds(text, zone)
                            : (Object) Long.parseLong(text);
                case INT -> isUnsigned(field) ? Integer.parseUnsignedInt(text) : Integer.parseInt(text);
                case BOOLEAN -> parseBoolean(text);
                case ENUM -> parseEnum(field, text);
                default -> throw new IllegalArgumentException("This field cannot be imported.");
            };
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "' is not a whole number.", e);
        }
    }

    private static boolean parseBoolean(String text) {
        if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
            throw new IllegalArgumentException("'" + text + "' is neither true nor false.");
        }
        return text.equalsIgnoreCase("true");
    }

    private static EnumValueDescriptor parseEnum(FieldDescriptor field, String text) {
        String name = text.toUpperCase(Locale.ROOT);
        String full = name.startsWith(prefix(field)) ? name : prefix(field) + name;
        EnumValueDescriptor value = field.getEnumType().findValueByName(full);
        if (value == null) {
            throw new IllegalArgumentException("'" + text + "' is not one of: "
                    + field.getEnumType().getValues().stream()
                            .filter(candidate -> candidate.getNumber() != 0)
                            .map(candidate -> scalar(field, candidate))
                            .collect(Collectors.joining(", ")));
        }
        return value;
    }

    /** Parses RFC 3339 or Unix seconds. A fraction of a second rounds up, so that no lease ends early. */
    private static long parseUnixSeconds(String text, @Nullable ZoneId zone) {
        if (text.matches("[0-9]{1,12}")) {
            return Long.parseLong(text);
        }
        try {
            var time = TIME.parseBest(text.replace(' ', 'T'), OffsetDateTime::from, LocalDateTime::from);
            Instant instant = time instanceof LocalDateTime local ? instant(local, text, zone) : Instant.from(time);
            return instant.plusNanos(999_999_999).getEpochSecond();
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is neither a time such as 2026-03-01T10:00:00Z nor Unix seconds.", e);
        }
    }

    /** Resolves a local time. If the end of daylight saving time makes it ambiguous, the later instant is used. */
    private static Instant instant(LocalDateTime local, String text, @Nullable ZoneId zone) {
        if (zone == null) {
            throw new IllegalArgumentException(
                    "'" + text + "' has no time zone. Set one with --zone, such as --zone Europe/Berlin.");
        }
        return local.atZone(zone).withLaterOffsetAtOverlap().toInstant();
    }
}
