package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLayout;
import io.nexus.cli.transfer.source.SourceLimits;
import io.nexus.cli.transfer.table.ColumnBinding;
import io.nexus.cli.transfer.table.ColumnNames;
import io.nexus.cli.transfer.table.NexusFields;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Passes leases to the sink, applies {@code --map} to them, and reports the used and ignored columns. In formats without
 * a header, a column is a statement or property, and becomes known with the first lease that has it.
 */
final class LeaseMapper {
    /** Names a column that a reader interprets itself, and the field or other purpose that the column serves. */
    record Use(String purpose, String column) {}

    private String description;
    private Set<SourceLayout.Trait> traits;
    private final List<Use> uses;
    private final ReadOptions options;
    private final RowSink sink;
    private final Set<String> columns = new LinkedHashSet<>();
    /** The column of each field that {@code --map} takes from elsewhere than the reader does. */
    private final Map<String, String> overrides = new LinkedHashMap<>();

    /**
     * Creates a mapper for one file.
     *
     * @param uses in order of preference where several columns serve one purpose
     */
    LeaseMapper(String description, Set<SourceLayout.Trait> traits, List<Use> uses, ReadOptions options, RowSink sink) {
        this.description = description;
        this.traits = traits;
        this.uses = uses;
        this.options = options;
        this.sink = sink;
        List<String> fields = NexusFields.of(RowKind.ALLOCATION);
        for (String field : options.columns().keySet()) {
            if (!fields.contains(field)) {
                throw new InvalidFileException("--map names the field " + ColumnNames.shortened(field)
                        + ", which does not exist. Write --map FIELD=COLUMN. A lease has these fields: "
                        + String.join(", ", fields) + ".");
            }
        }
    }

    /** Registers columns of the file, and reports the layout if any is new. */
    void addColumns(RowPosition position, Collection<String> names) {
        if (!columns.addAll(names)) {
            return;
        }
        if (columns.size() > SourceLimits.COLUMNS_MAX) {
            throw new InvalidFileException(
                    position, "The file has more than " + SourceLimits.COLUMNS_MAX + " different columns.");
        }
        reportLayout();
    }

    /** Changes the description and the traits for the following rows. */
    void describe(String newDescription, Set<SourceLayout.Trait> newTraits) {
        description = newDescription;
        traits = newTraits;
        reportLayout();
    }

    void reportLayout() {
        Map<String, String> used = new LinkedHashMap<>();
        for (Use use : uses) {
            if (columns.contains(use.column())) {
                used.merge(use.purpose(), use.column(), (first, next) -> first + " or " + next);
            }
        }
        options.columns().forEach((field, name) -> {
            String column = find(name);
            if (!column.isEmpty()) {
                used.put(field, column);
                if (field.equals(LeaseCells.HOLDER) || !uses.contains(new Use(field, column))) {
                    overrides.put(field, column);
                }
            }
        });
        List<String> ignored = columns.stream()
                .filter(column -> !overrides.containsValue(column))
                .filter(column -> uses.stream()
                        .noneMatch(use -> use.column().equals(column) && !overrides.containsKey(use.purpose())))
                .toList();
        sink.layout(new SourceLayout(description, used, ignored, traits));
    }

    /** Refuses the file if {@code --map} names a column that it lacks. */
    void requireMappedColumns() {
        ColumnBinding.checkMappedColumns(List.copyOf(columns), options);
    }

    /**
     * Passes on a lease. If a mapped column is empty in this lease, the reader's value stays.
     *
     * @param values returns the lease's value in a column, or empty
     */
    void emit(RowPosition position, LeaseCells lease, UnaryOperator<String> values) {
        Map<String, String> cells = lease.cells();
        if (options.columns().containsKey("pool_id")) {
            cells.remove("pool_id"); // A mapped name must exist in Nexus, which an inferred one need not.
        }
        overrides.forEach((field, column) -> override(cells, field, values.apply(column)));
        if (!lease.hasHolder()) {
            lease.name("unknown-" + cells.get("ip"));
        }
        sink.row(lease.row(position, options.isReservations() ? RowKind.RESERVATION : RowKind.ALLOCATION));
    }

    private static void override(Map<String, String> cells, String field, String value) {
        boolean isEnd = field.equals(LeaseCells.EXPIRY) || field.equals(LeaseCells.TTL);
        if (value.isEmpty() || (isEnd && cells.containsKey(LeaseCells.TYPE))) {
            return;
        }
        if (isEnd || (field.equals(LeaseCells.TYPE) && value.equalsIgnoreCase("permanent"))) {
            cells.remove(LeaseCells.EXPIRY);
            cells.remove(LeaseCells.TTL);
        }
        cells.put(field, value);
    }

    /** Returns the file's spelling of a column, or empty. */
    private String find(String name) {
        String wanted = ColumnNames.key(name);
        return columns.stream()
                .filter(column -> ColumnNames.key(column).equals(wanted))
                .findFirst()
                .orElse("");
    }
}
