package io.nexus.statemachine.compat;

import io.nexus.statemachine.model.Prefix;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Invents values for a field of which only the type is known. */
final class ExampleValues {
    private static final Map<Type, Object> SIMPLE = Map.of(
            int.class,
            1,
            Integer.class,
            1,
            long.class,
            1L,
            Long.class,
            1L,
            boolean.class,
            false,
            Boolean.class,
            true,
            String.class,
            "x",
            byte[].class,
            new byte[0],
            Prefix.class,
            PoolSpecs.prefix("10.0.0.1"));

    private ExampleValues() {}

    /** Returns each constant of an enum, and at most one value of another type. A collection gets one element. */
    static List<?> of(Type type) throws ReflectiveOperationException {
        if (SIMPLE.containsKey(type)) {
            return List.of(SIMPLE.get(type));
        } else if (type instanceof ParameterizedType list && list.getRawType().equals(List.class)) {
            return of(list.getActualTypeArguments()[0]).stream().map(List::of).toList();
        } else if (type instanceof ParameterizedType set && set.getRawType().equals(Set.class)) {
            return of(set.getActualTypeArguments()[0]).stream().map(Set::of).toList();
        } else if (type instanceof Class<?> plain && plain.isEnum()) {
            return List.of(plain.getEnumConstants());
        }
        return type instanceof Class<?> plain && plain.isRecord() ? ofRecord(plain) : List.of();
    }

    /** Returns no value if the constructor rejects the examples of the fields. */
    private static List<?> ofRecord(Class<?> type) throws ReflectiveOperationException {
        RecordComponent[] fields = type.getRecordComponents();
        Class<?>[] types = new Class<?>[fields.length];
        Object[] values = new Object[fields.length];
        for (int i = 0; i < fields.length; i++) {
            List<?> examples = of(fields[i].getGenericType());
            if (examples.isEmpty()) {
                return List.of();
            }
            types[i] = fields[i].getType();
            values[i] = examples.get(0);
        }
        try {
            return List.of(type.getDeclaredConstructor(types).newInstance(values));
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof IllegalArgumentException) {
                return List.of();
            }
            throw e;
        }
    }
}
