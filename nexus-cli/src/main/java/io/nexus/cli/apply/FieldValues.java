package io.nexus.cli.apply;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.nexus.cluster.common.DurationText;
import io.nexus.statemachine.model.Parsed;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Converts between the values of protobuf fields and the plain values that a configuration file holds. */
final class FieldValues {
    private FieldValues() {}

    /** Returns a string, a long, a boolean, a list of those, or a sorted map of strings. */
    static Object of(Message message, FieldDescriptor field) {
        if (!field.isRepeated()) {
            return plain(message.getField(field));
        }
        List<?> elements = (List<?>) message.getField(field);
        if (!field.isMapField()) {
            return elements.stream().map(FieldValues::plain).toList();
        }
        List<FieldDescriptor> keyAndValue = field.getMessageType().getFields();
        Map<Object, Object> entries = new TreeMap<>();
        for (Object element : elements) {
            Message entry = (Message) element;
            entries.put(entry.getField(keyAndValue.get(0)), entry.getField(keyAndValue.get(1)));
        }
        return entries;
    }

    private static Object plain(Object value) {
        if (value instanceof EnumValueDescriptor constant) {
            return shortName(constant);
        }
        return value instanceof Integer number ? (Object) Integer.toUnsignedLong(number) : value;
    }

    /** Returns {@code rotate} for {@code ALLOC_POLICY_ROTATE}, as the HTTP API and the options of the CLI spell it. */
    private static String shortName(EnumValueDescriptor constant) {
        String prefix = constant.getType().getValues().get(0).getName().replace("UNSPECIFIED", "");
        return constant.getName().substring(prefix.length()).toLowerCase(Locale.ROOT);
    }

    /** Parses a value of a field, or one element of a repeated field. Text stays as it is written, so the id 007 keeps its zeros. */
    static Parsed<Object> parse(String text, FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case STRING -> Parsed.ok(text);
            case BOOLEAN ->
                switch (text.toLowerCase(Locale.ROOT)) {
                    case "true", "yes", "on" -> Parsed.ok(true);
                    case "false", "no", "off" -> Parsed.ok(false);
                    default -> Parsed.bad("expected true or false");
                };
            case INT ->
                text.matches("[0-9]{1,10}") && Long.parseLong(text) < 1L << Integer.SIZE
                        ? Parsed.ok(Integer.parseUnsignedInt(text))
                        : Parsed.bad("expected a whole number from 0 to 4294967295");
            case LONG -> // every such field is a number of seconds
                DurationText.parseCount(text, ChronoUnit.SECONDS)
                        .map(Parsed::<Object>ok)
                        .orElseGet(() ->
                                Parsed.bad("expected whole seconds, or a duration such as %s", DurationText.EXAMPLES));
            case ENUM -> constant(text, field.getEnumType().getValues());
            default -> throw new IllegalArgumentException("A file has no form for the field " + field.getFullName());
        };
    }

    private static Parsed<Object> constant(String text, List<EnumValueDescriptor> constants) {
        for (EnumValueDescriptor constant : constants) {
            if (text.equalsIgnoreCase(constant.getName()) || text.equalsIgnoreCase(shortName(constant))) {
                return Parsed.ok(constant);
            }
        }
        return Parsed.bad(
                "expected one of %s",
                constants.stream().skip(1).map(FieldValues::shortName).collect(Collectors.joining(", ")));
    }
}
