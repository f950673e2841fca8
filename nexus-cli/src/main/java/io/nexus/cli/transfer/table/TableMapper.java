package io.nexus.cli.transfer.table;

import io.nexus.cli.common.Plurals;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLayout;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Pattern;

/** Turns the rows below one header into calls of a {@link RowSink}, whatever syntax the table had. */
public final class TableMapper {
    private static final Pattern FOOTER = Pattern.compile(
            "\\(?\\d+ (rows?|records?|entries)\\b.*|(grand )?totals?\\b.*|sum", Pattern.CASE_INSENSITIVE);

    private final String description;
    private final List<String> header;
    private final TableDialect dialect;
    private final RowSink sink;
    private final ColumnBinding binding;
    private final List<String> ignoredColumns;
    private final BitSet unreportedUnnamedColumns = new BitSet();
    private final int addressIndex;
    private final String addressKey;

    /**
     * Binds the header and reports the layout.
     *
     * @param description as in {@link SourceLayout}
     * @throws InvalidFileException if a required or mapped column is missing, or a mapped field does not exist
     */
    public TableMapper(
            String description,
            RowPosition headerPosition,
            List<String> header,
            TableDialect dialect,
            ReadOptions options,
            RowSink sink) {
        this.description = description;
        this.header = header.stream().map(String::strip).toList();
        this.dialect = dialect;
        this.sink = sink;
        ColumnBinding.checkMappedFields(dialect, options);
        ColumnBinding.checkMappedColumns(this.header, options);
        binding = new ColumnBinding(this.header, dialect.kind(this.header, options), dialect, options);
        if (!binding.missingFields().isEmpty()) {
            String field = binding.missingFields().get(0);
            throw new InvalidFileException(
                    headerPosition + ", " + field + ": The column is missing. Name it with --map " + field + "=NAME. "
                            + ColumnNames.listing(this.header));
        }
        addressIndex = binding.addressIndex();
        addressKey = addressIndex < 0 ? "" : ColumnNames.key(this.header.get(addressIndex));
        ignoredColumns = new ArrayList<>(binding.ignoredColumns());
        for (int i = 0; i < header.size(); i++) {
            unreportedUnnamedColumns.set(i, this.header.get(i).isEmpty());
        }
        reportLayout();
    }

    /** Returns the index of the field's column, or -1. */
    public int indexOf(String field) {
        return binding.indexOf(field);
    }

    /**
     * Reports one row to the sink, once for each of its addresses.
     *
     * @param cells the values without quotes, escapes and padding; SQL's NULL is the empty string
     */
    public void row(RowPosition position, List<String> cells) {
        int length = cells.size();
        while (length > 0 && cells.get(length - 1).isEmpty()) {
            length--;
        }
        if (length == 0) {
            sink.skipped(position, "empty row");
            return;
        }
        boolean hasAddress = binding.hasAddress(cells);
        if (!hasAddress && isHeader(cells)) {
            checkRepeatedHeader(position, cells.subList(0, length));
        } else if (dialect.acceptTitle(cells)) {
            sink.skipped(position, "title row");
        } else if (!hasAddress && cells.get(0).startsWith("#") && isComment(cells.get(0), length)) {
            sink.skipped(position, "comment");
        } else if (!hasAddress && isFooter(cells)) {
            sink.skipped(position, "summary row");
        } else if (length > header.size()) {
            sink.invalid(
                    position,
                    "",
                    "The line has " + Plurals.count(cells.size(), "value") + ", but the header has "
                            + Plurals.count(header.size(), "column") + ".");
        } else {
            reportUnnamedColumns(cells);
            binding.deliver(binding.row(position, cells), cells, sink);
        }
    }

    /** Returns the index of the column with the row's address or the pool's network, or -1. */
    int addressIndex() {
        return addressIndex;
    }

    /** A spreadsheet's error value, such as {@code #N/A} or {@code #REF!}, begins like a comment but is a faulty cell. */
    private static boolean isComment(String first, int length) {
        return length == 1 || !first.matches("#(N/A|[A-Z/0]+[!?]|#+)");
    }

    private boolean isHeader(List<String> cells) {
        return !addressKey.isEmpty()
                && cells.stream().noneMatch(AddressShape::matches)
                && ColumnNames.keys(cells).contains(addressKey);
    }

    private static boolean isFooter(List<String> cells) {
        String first =
                cells.stream().filter(cell -> !cell.isEmpty()).findFirst().orElse("");
        return FOOTER.matcher(first).matches() && cells.stream().noneMatch(AddressShape::matches);
    }

    private void checkRepeatedHeader(RowPosition position, List<String> cells) {
        for (int i = 0; i < Math.max(cells.size(), header.size()); i++) {
            String key = i < cells.size() ? ColumnNames.key(cells.get(i)) : "";
            if (!key.equals(i < header.size() ? ColumnNames.key(header.get(i)) : "")) {
                throw new InvalidFileException(
                        position,
                        "A second table with other columns begins here. Import each table from its own file.");
            }
        }
        sink.skipped(position, "repeated header");
    }

    private void reportUnnamedColumns(List<String> cells) {
        BitSet columns = unreportedUnnamedColumns;
        for (int i = columns.nextSetBit(0); i >= 0 && i < cells.size(); i = columns.nextSetBit(i + 1)) {
            if (!cells.get(i).isEmpty()) {
                columns.clear(i);
                ignoredColumns.add("unnamed column " + (i + 1));
                reportLayout();
            }
        }
    }

    private void reportLayout() {
        sink.layout(
                new SourceLayout(description, binding.usedColumns(), List.copyOf(ignoredColumns), dialect.traits()));
    }
}
