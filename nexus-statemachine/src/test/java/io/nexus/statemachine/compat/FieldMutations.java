package io.nexus.statemachine.compat;

import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Prefix;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Derives values from a record by setting one field, at any depth, to an extreme value. */
final class FieldMutations {
    private static final List<Object> INTS =
            List.of(0, 1, 2, 127, 65_536, Integer.MAX_VALUE - 1, Integer.MAX_VALUE, -1);
    private static final List<Object> LONGS =
            List.of(0L, 1L, 1L << 31, 1L << 32, Long.MAX_VALUE / 1_000, Long.MAX_VALUE, Long.MIN_VALUE, -1L, -2L);
    private static final List<Object> STRINGS = List.of("", "%s\0", "x".repeat(300), "x".repeat(70_000));
    private static final List<Object> PREFIXES = Stream.of(
                    "0.0.0.0/0", "255.255.255.255/32", "::/0", "2001:db8::/64", "2001:db8::1/128")
            .<Object>map(text -> AddressText.parsePrefix(text).get())
            .toList();
    private static final int ELEMENTS_MUTATED = 3;

    /** A derived value, and the path of the changed field with its new value. */
    record Mutation(String change, Object value) {}

    private final boolean fillsAbsentFields;

    private FieldMutations(boolean fillsAbsentFields) {
        this.fillsAbsentFields = fillsAbsentFields;
    }

    /** Leaves out the values that a constructor rejects. */
    static List<Mutation> of(Object value) {
        return new FieldMutations(false).ofValue(value);
    }

    /** Also gives {@link ExampleValues} to the fields that are null or empty. */
    static List<Mutation> includingAbsentFields(Object value) {
        return new FieldMutations(true).ofValue(value);
    }

    private List<Mutation> ofValue(Object value) {
        if (value instanceof Integer number) {
            return replacements(INTS, number + 1);
        } else if (value instanceof Long number) {
            return replacements(LONGS, number + 1);
        } else if (value instanceof Boolean flag) {
            return replacements(List.of(!flag));
        } else if (value instanceof String) {
            return replacements(STRINGS);
        } else if (value instanceof Prefix) {
            return replacements(PREFIXES);
        } else if (value instanceof Enum<?> constant) {
            return replacements(List.of(constant.getDeclaringClass().getEnumConstants()));
        } else if (value instanceof byte[] bytes) {
            return ofBytes(bytes);
        } else if (value instanceof long[] numbers) {
            return ofNumbers(numbers);
        } else if (value instanceof List<?> list) {
            return ofList(list);
        }
        return value instanceof Record record ? ofRecord(record) : List.of();
    }

    private static List<Mutation> replacements(List<?> values, Object... more) {
        return Stream.concat(values.stream(), Stream.of(more))
                .map(value -> new Mutation(String.format(" = %.40s", value), value))
                .toList();
    }

    private static List<Mutation> ofBytes(byte[] bytes) {
        List<Mutation> mutations = new ArrayList<>();
        for (int length : new int[] {0, 1, Math.max(0, bytes.length - 1), bytes.length + 1, 300}) {
            mutations.add(new Mutation(".length = " + length, Arrays.copyOf(bytes, length)));
        }
        for (int i = 0; i < bytes.length; i++) {
            for (byte replacement : new byte[] {0, 0x7f, -1}) {
                byte[] changed = bytes.clone();
                changed[i] = replacement;
                mutations.add(new Mutation("[" + i + "] = " + replacement, changed));
            }
        }
        return mutations;
    }

    private List<Mutation> ofNumbers(long[] numbers) {
        return ofList(Arrays.stream(numbers).boxed().toList()).stream()
                .map(list -> new Mutation(
                        list.change,
                        ((List<?>) list.value)
                                .stream().mapToLong(Long.class::cast).toArray()))
                .toList();
    }

    private List<Mutation> ofList(List<?> list) {
        List<Mutation> mutations = new ArrayList<>();
        mutations.add(new Mutation(" = []", List.of()));
        mutations.add(new Mutation(
                " twice", Stream.concat(list.stream(), list.stream()).toList()));
        for (int i = 0; i < Math.min(list.size(), ELEMENTS_MUTATED); i++) {
            for (Mutation element : ofValue(list.get(i))) {
                List<Object> changed = new ArrayList<>(list);
                changed.set(i, element.value);
                mutations.add(new Mutation("[" + i + "]" + element.change, changed));
            }
        }
        return mutations;
    }

    private List<Mutation> ofRecord(Record record) {
        RecordComponent[] fields = record.getClass().getRecordComponents();
        List<Mutation> mutations = new ArrayList<>();
        try {
            Constructor<?> constructor = record.getClass()
                    .getDeclaredConstructor(
                            Arrays.stream(fields).map(RecordComponent::getType).toArray(Class<?>[]::new));
            Object[] values = new Object[fields.length];
            for (int i = 0; i < fields.length; i++) {
                values[i] = fields[i].getAccessor().invoke(record);
            }
            for (int i = 0; i < fields.length; i++) {
                for (Mutation field : ofField(fields[i], values[i])) {
                    Object[] changed = values.clone();
                    changed[i] = field.value;
                    construct(constructor, changed, "." + fields[i].getName() + field.change, mutations);
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        return mutations;
    }

    private List<Mutation> ofField(RecordComponent field, Object value) throws ReflectiveOperationException {
        if (field.getType() == Prefix.class) {
            return replacements(PREFIXES);
        }
        boolean isAbsent = value == null || (value instanceof Collection<?> elements && elements.isEmpty());
        return isAbsent && fillsAbsentFields ? replacements(ExampleValues.of(field.getGenericType())) : ofValue(value);
    }

    private static void construct(Constructor<?> constructor, Object[] values, String change, List<Mutation> into)
            throws ReflectiveOperationException {
        try {
            into.add(new Mutation(change, constructor.newInstance(values)));
        } catch (InvocationTargetException e) {
            if (!(e.getCause() instanceof IllegalArgumentException)) {
                throw e;
            }
        }
    }
}
