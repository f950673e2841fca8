package io.nexus.cli.transfer.table;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.SourceRow;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Assigns the columns of one header to fields, by {@code --map} and then by the dialect's names. */
public final class ColumnBinding {
    /** A remark after a name, as in {@code Expires (UTC)}. */
    private static final Pattern REMARK = Pattern.compile("[(\\[][^()\\[\\]]*[)\\]]$");

    private final List<String> header;
    private final List<String> keys;
    private final RowKind kind;
    private final Map<String, int[]> indexes = new LinkedHashMap<>();
    private final Map<String, String> usedColumns = new LinkedHashMap<>();
    private final List<String> missingFields = new ArrayList<>();

    public ColumnBinding(List<String> header, RowKind kind, TableDialect dialect, ReadOptions options) {
        this.header = List.copyOf(header);
        this.keys = header.stream().map(ColumnNames::key).toList();
        this.kind = kind;
        List<TableColumn> columns = dialect.columns(kind);
        Set<String> fields = fields(dialect, kind);
        BitSet taken = new BitSet();
        options.columns().forEach((field, name) -> {
            int[] found = named(name);
            if (found.length > 0 && fields.contains(field)) {
                indexes.put(field, found);
            }
            if (!dialect.sharesMappedColumns()) {
                IntStream.of(found).forEach(taken::set);
            }
        });
        for (TableColumn column : columns) {
            if (!options.columns().containsKey(column.field())) {
                bind(column, taken);
            }
            if (column.isRequired() && !indexes.containsKey(column.field())) {
                missingFields.add(column.field());
            }
        }
        indexes.entrySet().stream()
                .sorted((a, b) -> Integer.compare(a.getValue()[0], b.getValue()[0]))
                .forEach(entry -> usedColumns.put(entry.getKey(), header.get(entry.getValue()[0])));
    }

    /** Refuses a {@code --map} whose field exists in no kind of row. */
    public static void checkMappedFields(TableDialect dialect, ReadOptions options) {
        Set<String> known = fields(dialect, RowKind.ALLOCATION);
        String listed = String.join(", ", known);
        known.addAll(fields(dialect, RowKind.RESERVATION));
        known.addAll(fields(dialect, RowKind.POOL));
        for (String field : options.columns().keySet()) {
            if (!known.contains(field)) {
                throw new InvalidFileException("--map names the field " + ColumnNames.shortened(field)
                        + ", which does not exist. Write --map FIELD=COLUMN. An allocation has these fields: " + listed
                        + ".");
            }
        }
    }

    /** Refuses a {@code --map} whose column is none of these. */
    public static void checkMappedColumns(List<String> names, ReadOptions options) {
        Set<String> keys = ColumnNames.keys(names);
        options.columns().forEach((field, name) -> {
            String key = ColumnNames.key(name);
            if (key.isEmpty() ? !names.contains(name.strip()) : !keys.contains(key)) {
                throw new InvalidFileException("The file has no column " + ColumnNames.shortened(name)
                        + ", which --map names for " + field + ". " + ColumnNames.listing(names));
            }
        });
    }

    public RowKind kind() {
        return kind;
    }

    /** Returns the required fields that have no column. */
    public List<String> missingFields() {
        return missingFields;
    }

    /** Returns the index of the field's column, or -1. */
    public int indexOf(String field) {
        int[] found = indexes.get(field);
        return found == null ? -1 : found[0];
    }

    /** Returns the index of the column with the row's address or the pool's network, or -1. */
    int addressIndex() {
        return kind == RowKind.POOL ? Math.max(indexOf("cidr"), indexOf("range")) : indexOf("ip");
    }

    /** Returns the column of each field, in the header's order. */
    public Map<String, String> usedColumns() {
        return usedColumns;
    }

    /** Returns the named columns that no field uses. */
    public List<String> ignoredColumns() {
        BitSet used = new BitSet();
        indexes.values().forEach(found -> used.set(found[0]));
        return IntStream.range(0, header.size())
                .filter(i -> !used.get(i) && !header.get(i).isEmpty())
                .mapToObj(header::get)
                .toList();
    }

    /**
     * Returns the row with its cells by field. Cells that a short row lacks are empty.
     *
     * @throws InvalidFileException if two columns have different values for one field
     */
    public SourceRow row(RowPosition position, List<String> values) {
        Map<String, String> cells = new LinkedHashMap<>();
        for (Map.Entry<String, int[]> entry : indexes.entrySet()) {
            int[] found = entry.getValue();
            String value = cell(values, found[0]);
            for (int i = 1; i < found.length; i++) {
                if (!value.equals(cell(values, found[i]))) {
                    throw ambiguous(position, entry.getKey(), header.get(found[0]), header.get(found[i]));
                }
            }
            cells.put(entry.getKey(), value);
        }
        return new SourceRow(position, kind, cells);
    }

    private static InvalidFileException ambiguous(RowPosition position, String field, String first, String second) {
        String remedy =
                first.equalsIgnoreCase(second) ? "Rename one of them." : "Choose one with --map " + field + "=COLUMN.";
        return new InvalidFileException(
                position,
                "The columns " + ColumnNames.shortened(first) + " and " + ColumnNames.shortened(second) + " both mean "
                        + field + ", and their values differ. " + remedy);
    }

    private static String cell(List<String> values, int index) {
        return index < values.size() ? values.get(index) : "";
    }

    private static Set<String> fields(TableDialect dialect, RowKind kind) {
        Set<String> fields = new LinkedHashSet<>(NexusFields.of(kind));
        dialect.columns(kind).forEach(column -> fields.add(column.field()));
        return fields;
    }

    private int[] named(String name) {
        int[] exact = matching(i -> header.get(i).equalsIgnoreCase(name.strip()));
        String key = ColumnNames.key(name);
        return exact.length > 0 || key.isEmpty()
                ? exact
                : matching(i -> keys.get(i).equals(key));
    }

    private void bind(TableColumn column, BitSet taken) {
        // The remark on a duration is its unit, which must not be dropped.
        boolean mayHaveRemark = !column.field().endsWith("_seconds");
        for (Set<String> names : column.choices()) {
            int[] found = matching(i -> !taken.get(i) && names.contains(keys.get(i)));
            if (found.length == 0 && mayHaveRemark) {
                found = matching(i -> !taken.get(i) && names.contains(keyWithoutRemark(i)));
            }
            if (found.length > 0) {
                indexes.put(column.field(), found);
                return;
            }
        }
    }

    private String keyWithoutRemark(int index) {
        String name = header.get(index);
        return name.endsWith(")") || name.endsWith("]")
                ? ColumnNames.key(REMARK.matcher(name).replaceFirst(""))
                : keys.get(index);
    }

    private int[] matching(IntPredicate isMatch) {
        return IntStream.range(0, header.size()).filter(isMatch).toArray();
    }
}
