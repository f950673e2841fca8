package io.nexus.cli.transfer;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Converts protobuf fields to cell text. Enums lose their prefix, times use RFC 3339, lists are separated by
 * semicolons (escaped with a backslash inside a value), and map entries are {@code key=value}, with any {@code =} in the
 * key escaped too. An unset field is empty.
 */
final class FieldText {
    private static final Set<String> TIME_FIELDS = Set.of("allocated_at", "expires_at", "last_renewed");
    private static final String SEPARATOR = ";";

    private FieldText() {}

    static String of(Message message, FieldDescriptor field) {
        Object value = message.getField(field);
        if (field.isMapField()) {
            return ((List<?>) value)
                    .stream().map(entry -> pair((Message) entry)).sorted().collect(joined());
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

    private static String pair(Message entry) {
        var type = entry.getDescriptorForType();
        return escaped((String) entry.getField(type.findFieldByNumber(1))).replace("=", "\\=") + "="
                + escaped((String) entry.getField(type.findFieldByNumber(2)));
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
}
