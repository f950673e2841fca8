package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.RowPosition;
import java.util.List;
import java.util.Map;

/**
 * An object of Kea's JSON without the objects inside it, which are read separately.
 *
 * @param key the name of the member whose value is the object or its array; empty at the top level
 * @param members each scalar as one value, each array as its scalars, and {@code user-context} as JSON text
 * @param scope receives the settings that apply to the ranges inside the object
 */
record KeaObject(RowPosition position, String key, Map<String, List<String>> members, RangeScope scope) {
    static final String CONTEXT = "user-context";

    boolean has(String name) {
        return members.containsKey(name);
    }

    List<String> values(String name) {
        return members.getOrDefault(name, List.of());
    }

    /** Returns a scalar without padding, or empty. */
    String value(String name) {
        List<String> values = values(name);
        return values.isEmpty() ? "" : values.get(0).strip();
    }
}
