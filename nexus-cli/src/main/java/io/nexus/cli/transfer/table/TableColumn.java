package io.nexus.cli.transfer.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A column that a dialect reads.
 *
 * @param field a Nexus field, or another purpose such as {@code status}; {@code --map} accepts both
 * @param choices the keys of the column's names, in groups of falling preference
 */
public record TableColumn(String field, List<Set<String>> choices, boolean isRequired) {
    /** Returns an optional column with these names. The field's own name counts only if it is one of them. */
    public static TableColumn of(String field, String... names) {
        return new TableColumn(field, List.of(ColumnNames.keys(List.of(names))), false);
    }

    /** Adds names that count only if the header has none of the earlier ones. */
    public TableColumn orElse(String... names) {
        List<Set<String>> extended = new ArrayList<>(choices);
        extended.add(ColumnNames.keys(List.of(names)));
        return new TableColumn(field, List.copyOf(extended), isRequired);
    }

    public TableColumn required() {
        return new TableColumn(field, choices, true);
    }
}
