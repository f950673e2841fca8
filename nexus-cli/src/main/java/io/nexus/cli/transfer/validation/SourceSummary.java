package io.nexus.cli.transfer.validation;

import io.nexus.cli.transfer.source.SourceLayout;
import io.nexus.cli.transfer.source.SourceLimits;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Collects the format, the columns and the notes of a file for the report. Each collection has a bounded size. */
public final class SourceSummary {
    private static final int ENTRIES_MAX = SourceLimits.COLUMNS_MAX;
    private static final int TEXT_CHARS_MAX = 1_000;
    private static final int NAME_CHARS_MAX = 64;
    private static final String OR = " or ";

    private final Set<String> descriptions = new LinkedHashSet<>();
    private final Map<String, Set<String>> fieldsByColumn = new LinkedHashMap<>();
    private final Set<String> ignoredColumns = new LinkedHashSet<>();
    private final Set<String> notes = new LinkedHashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    void add(SourceLayout layout) {
        add(descriptions, layout.description(), TEXT_CHARS_MAX);
        layout.usedColumns().forEach((field, column) -> {
            if (column.contains(OR)) {
                removeShorterLists(field, Set.copyOf(List.of(column.split(OR, -1))));
            }
            if (fieldsByColumn.size() < ENTRIES_MAX) {
                fieldsByColumn
                        .computeIfAbsent(truncated(column, NAME_CHARS_MAX), unused -> new LinkedHashSet<>())
                        .add(field);
            }
        });
        layout.ignoredColumns().forEach(column -> add(ignoredColumns, column, NAME_CHARS_MAX));
    }

    /** Lets {@code mac or duid} replace {@code mac}, which a reader has reported before it met the second column. */
    private void removeShorterLists(String field, Set<String> columns) {
        fieldsByColumn.entrySet().removeIf(entry -> {
            List<String> earlier = List.of(entry.getKey().split(OR, -1));
            return earlier.size() < columns.size()
                    && columns.containsAll(earlier)
                    && entry.getValue().remove(field)
                    && entry.getValue().isEmpty();
        });
    }

    void note(String sentence) {
        add(notes, sentence, TEXT_CHARS_MAX);
    }

    void warn(String sentence) {
        add(warnings, sentence, TEXT_CHARS_MAX);
    }

    Collection<String> warnings() {
        return warnings;
    }

    private static void add(Set<String> texts, String text, int charsMax) {
        if (texts.size() < ENTRIES_MAX) {
            texts.add(truncated(text, charsMax));
        }
    }

    static String truncated(String text, int charsMax) {
        return text.length() > charsMax ? text.substring(0, charsMax) + "..." : text;
    }

    /** Returns the formats of the file's tables. */
    public Collection<String> descriptions() {
        return descriptions;
    }

    /** Returns the fields or purposes of each column that was used. */
    public Map<String, Set<String>> usedColumns() {
        return fieldsByColumn;
    }

    public List<String> ignoredColumns() {
        return ignoredColumns.stream()
                .filter(column -> !fieldsByColumn.containsKey(column))
                .toList();
    }

    public Collection<String> notes() {
        return notes;
    }

    boolean hasColumnFor(String field) {
        return fieldsByColumn.values().stream().anyMatch(fields -> fields.contains(field));
    }
}
