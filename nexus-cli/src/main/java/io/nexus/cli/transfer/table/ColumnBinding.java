package io.nexus.cli.transfer.table;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.PrefixUse;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RoutedBlocks;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowOrigin;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceRow;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Assigns the columns of one header to fields, by {@code --map} and then by the dialect's names. */
public final class ColumnBinding {
    /** Matches the key of a column with the blocks that are routed to the row's subscriber. */
    private static final Pattern ROUTE_COLUMN =
            Pattern.compile("(?:framed)?(?:ipv[46])?routes?|routed(?:block|network|prefix|subnet)(?:e?s)?");

    private static final Pattern ROUTE_SEPARATOR = Pattern.compile("[,;\\n]");

    /** A remark after a name, as in {@code Expires (UTC)}. */
    private static final Pattern REMARK = Pattern.compile("[(\\[][^()\\[\\]]*[)\\]]$");

    /** The fields that decide whether a lease has ended. */
    private static final Set<String> ENDING_FIELDS = Set.of("expires_at", "status");

    private final List<String> header;
    private final List<String> keys;
    private final RowKind kind;
    private final Map<String, int[]> indexes = new LinkedHashMap<>();
    private final Map<String, String> usedColumns = new LinkedHashMap<>();
    private final List<String> missingFields = new ArrayList<>();
    private final Set<String> guessedFields = new LinkedHashSet<>();
    private final List<AddressColumns.Column> addressColumns = new ArrayList<>();
    /** For each guessed field of {@link #ENDING_FIELDS}, the unused columns that have another of its names. */
    private final Map<String, int[]> alternatives = new LinkedHashMap<>();

    private final int[] ignoredIndexes;
    private final int[] routeIndexes;
    private final TableDialect dialect;
    /** Whether a row may lack an address, because the table has further address columns, used or not. */
    private boolean hasOptionalAddress;

    public ColumnBinding(List<String> header, RowKind kind, TableDialect dialect, ReadOptions options) {
        this.header = List.copyOf(header);
        this.keys = header.stream().map(ColumnNames::key).toList();
        this.kind = kind;
        this.dialect = dialect;
        List<TableColumn> columns = dialect.columns(kind);
        Set<String> fields = fields(dialect, kind);
        BitSet taken = new BitSet();
        options.ignoredColumns().forEach(name -> IntStream.of(named(name)).forEach(taken::set));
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
            if (column.field().equals("ip") && dialect.guessesColumns() && indexes.containsKey("ip")) {
                bindAddresses(column, taken, options.columns().containsKey("ip"));
            }
            if (column.isRequired() && !indexes.containsKey(column.field())) {
                missingFields.add(column.field());
            }
        }
        indexes.entrySet().stream()
                .sorted((a, b) -> Integer.compare(a.getValue()[0], b.getValue()[0]))
                .forEach(entry -> usedColumns.put(entry.getKey(), header.get(entry.getValue()[0])));
        BitSet used = new BitSet();
        indexes.values().forEach(found -> used.set(found[0]));
        for (int i = 0; i < addressColumns.size(); i++) {
            used.set(addressColumns.get(i).index());
            usedColumns.putIfAbsent(
                    i == 0 ? "ip" : "ip " + (i + 1), addressColumns.get(i).name());
        }
        routeIndexes = matching(i -> kind != RowKind.POOL
                && !used.get(i)
                && !taken.get(i)
                && ROUTE_COLUMN.matcher(keys.get(i)).matches());
        for (int i = 0; i < routeIndexes.length; i++) {
            used.set(routeIndexes[i]);
            usedColumns.put(i == 0 ? "route" : "route " + (i + 1), header.get(routeIndexes[i]));
        }
        ignoredIndexes = matching(i -> !used.get(i) && !header.get(i).isEmpty());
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

    /** Refuses a {@code --map} or {@code --ignore} whose column is none of these. */
    public static void checkMappedColumns(List<String> names, ReadOptions options) {
        Set<String> keys = ColumnNames.keys(names);
        BiConsumer<String, String> require = (name, use) -> {
            String key = ColumnNames.key(name);
            if (key.isEmpty() ? !names.contains(name.strip()) : !keys.contains(key)) {
                throw new InvalidFileException("The file has no column " + ColumnNames.shortened(name) + ", which "
                        + use + ". " + ColumnNames.listing(names));
            }
        };
        options.columns().forEach((field, name) -> require.accept(name, "--map names for " + field));
        options.ignoredColumns().forEach(name -> require.accept(name, "--ignore names"));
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

    /** Returns whether any address column of the row resembles an address. */
    boolean hasAddress(List<String> values) {
        return (addressIndex() >= 0 && AddressShape.matches(cell(values, addressIndex())))
                || addressColumns.stream().anyMatch(column -> AddressShape.matches(cell(values, column.index())));
    }

    /** Returns the column of each field, in the header's order. */
    public Map<String, String> usedColumns() {
        return usedColumns;
    }

    /** Returns the named columns that no field uses. */
    public List<String> ignoredColumns() {
        return IntStream.of(ignoredIndexes).mapToObj(header::get).toList();
    }

    /** Passes the row to the dialect once for each of its addresses, and its unused cells to the sink. */
    void deliver(SourceRow row, List<String> values, RowSink sink) {
        alternatives.forEach((field, others) -> warnOfDisagreement(field, others, values, sink));
        if (!hasOptionalAddress) {
            dialect.accept(row, sink);
        } else {
            List<AddressColumns.Address> addresses =
                    AddressColumns.addresses(addressColumns, row.position(), values, sink);
            if (addresses.isEmpty()) {
                sink.skipped(row.position(), "without an address");
            } else if (addresses.size() > 1) {
                sink.note("Each address of a row counts as a row.");
            }
            for (AddressColumns.Address address : addresses) {
                Map<String, String> cells = new LinkedHashMap<>(row.cells());
                cells.put("ip", address.text());
                if (!address.isIpv6() && addressColumns.size() > 1) {
                    cells.remove("prefix_length");
                }
                String column = addressColumns.size() > 1 ? address.column() : "";
                dialect.accept(
                        new SourceRow(
                                row.position(),
                                kind,
                                cells,
                                0,
                                guessedFields,
                                column,
                                RowOrigin.OTHER,
                                PrefixUse.of(ColumnNames.key(address.column()), address.text())),
                        sink);
            }
        }
        for (int index : ignoredIndexes) {
            String text = cell(values, index);
            if (text.indexOf('.') >= 0 || text.indexOf(':') >= 0) {
                sink.unused(row.position(), "column " + header.get(index), text);
            }
        }
        for (int index : routeIndexes) {
            sink.unused(row.position(), "column " + header.get(index), cell(values, index));
            for (String route : ROUTE_SEPARATOR.split(cell(values, index), -1)) {
                if (route.indexOf('.') >= 0 || route.indexOf(':') >= 0) {
                    RoutedBlocks.reportRoute(row.position(), row.cells().getOrDefault("space", ""), route, sink);
                }
            }
        }
    }

    private void warnOfDisagreement(String field, int[] others, List<String> values, RowSink sink) {
        int used = indexOf(field);
        for (int other : others) {
            String value = cell(values, other);
            if (!value.isEmpty() && !value.equalsIgnoreCase(cell(values, used))) {
                sink.warning("The columns " + ColumnNames.shortened(header.get(used)) + " and "
                        + ColumnNames.shortened(header.get(other)) + " may both mean " + field
                        + ", and their values differ. Nexus uses the first, so a lease may end too early."
                        + " Choose one with --map " + field + "=COLUMN.");
            }
        }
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
        int address = indexOf("ip");
        PrefixUse use = address < 0 ? PrefixUse.UNSTATED : PrefixUse.of(keys.get(address), cell(values, address));
        return new SourceRow(position, kind, cells, 0, guessedFields, "", RowOrigin.OTHER, use);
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
                boolean isGuessed = dialect.guessesColumns()
                        && !names.equals(column.choices().get(0));
                if (isGuessed) {
                    guessedFields.add(column.field());
                    findAlternatives(column, found[0], taken);
                }
                indexes.put(column.field(), isGuessed ? new int[] {found[0]} : found);
                return;
            }
        }
    }

    private void findAlternatives(TableColumn column, int used, BitSet taken) {
        if (ENDING_FIELDS.contains(column.field())) {
            IntPredicate isNamed =
                    i -> column.choices().stream().anyMatch(names -> names.contains(keyWithoutRemark(i)));
            alternatives.put(column.field(), matching(i -> i != used && !taken.get(i) && isNamed.test(i)));
        }
    }

    /** Finds the further address columns. They stay unused if {@code --map} has chosen the address column. */
    private void bindAddresses(TableColumn column, BitSet taken, boolean isMapped) {
        int first = indexOf("ip");
        boolean isGuessed = guessedFields.contains("ip");
        addressColumns.add(new AddressColumns.Column(
                first, header.get(first), isMapped ? "" : keyWithoutRemark(first), isGuessed));
        for (Set<String> names : column.choices().subList(1, column.choices().size())) {
            for (int i : matching(k -> k != first && !taken.get(k) && names.contains(keyWithoutRemark(k)))) {
                String key = keyWithoutRemark(i);
                if (isGuessed || !key.equals(AddressColumns.ADDRESS)) {
                    hasOptionalAddress = true;
                    if (!isMapped) {
                        addressColumns.add(new AddressColumns.Column(i, header.get(i), key, true));
                    }
                }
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
