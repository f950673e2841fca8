package io.nexus.cli.transfer.table;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.server.mapping.CsvLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Reads a file of delimited text in any dialect: finds the separator and the header, and feeds a {@link TableMapper}. */
public final class DelimitedTable {
    private final TableMapper mapper;
    private final char separator;
    private final int subscriberIndex;

    private DelimitedTable(TableMapper mapper, char separator) {
        this.mapper = mapper;
        this.separator = separator;
        this.subscriberIndex = mapper.indexOf("subscriber_id");
    }

    /**
     * Reads the whole file.
     *
     * @param format the name with which the layout's description begins, such as {@code NetBox CSV}
     */
    public static void read(String format, SourceFile file, TableDialect dialect, ReadOptions options, RowSink sink)
            throws IOException {
        TableHeader header = header(file.head(), dialect, options);
        DelimitedText text = new DelimitedText(file.text(), header.separator(), "");
        text.skipTo(header);
        DelimitedRow names = text.next();
        while (names != null && names.stripped().stream().allMatch(String::isEmpty)) {
            names = text.next();
        }
        if (names == null) {
            throw new InvalidFileException("The file is empty.");
        }
        requireKnownColumn(names.stripped(), dialect, options);
        String description = format + ", " + header.separatorDescription();
        TableMapper mapper = new TableMapper(description, names.position(), names.cells(), dialect, options, sink);
        reportTitles(file.head(), header, mapper.addressIndex(), dialect, sink);
        new DelimitedTable(mapper, header.separator())
                .readRows(text, names.cells().size());
    }

    /** Refuses a row that may be data, and so may hold a password, before any message lists its cells as columns. */
    private static void requireKnownColumn(List<String> names, TableDialect dialect, ReadOptions options) {
        ColumnBinding.checkMappedFields(dialect, options);
        ColumnBinding binding = new ColumnBinding(names, dialect.kind(names, options), dialect, options);
        boolean isData = !binding.missingFields().isEmpty() && names.stream().anyMatch(AddressShape::matches);
        if (binding.usedColumns().isEmpty() || isData) {
            throw new InvalidFileException("The file has no known format, and no header with a known column. A table"
                    + " needs a header such as subscriber_id,ip. Name other columns with --map"
                    + " subscriber_id=NAME,ip=NAME, or another format with --format.");
        }
    }

    /** Returns the first row with all required columns, or else the row that a refusal should describe. */
    private static TableHeader header(String head, TableDialect dialect, ReadOptions options) {
        TableHeader best = new TableHeader(',', 1, 0, List.of());
        int bestScore = 0;
        for (TableHeader candidate : TableHeader.candidates(head)) {
            List<String> names = candidate.names();
            ColumnBinding binding = new ColumnBinding(names, dialect.kind(names, options), dialect, options);
            int known = binding.usedColumns().size();
            if (binding.missingFields().isEmpty() && known > 1) {
                return candidate;
            }
            int score = (binding.missingFields().isEmpty() ? 1_000_000 : 0)
                    + known * 10
                    + (countValues(names) > 1 ? 20 : 1);
            if (score > bestScore && (bestScore == 0 || !candidate.isData())) {
                best = candidate;
                bestScore = score;
            }
        }
        return best;
    }

    private static void reportTitles(
            String head, TableHeader header, int addressIndex, TableDialect dialect, RowSink sink) {
        long line = 0;
        for (String text : head.substring(0, header.offset()).lines().toList()) {
            line++;
            List<String> cells = TableHeader.cells(text, 0, header.separator());
            boolean isEmpty =
                    text.isBlank() || (!cells.isEmpty() && cells.stream().allMatch(String::isEmpty));
            if (!text.startsWith("#") && isData(cells, header, addressIndex)) {
                throw new InvalidFileException(
                        RowPosition.ofLine(line),
                        "This row has an address but stands above the header in line " + header.line()
                                + ". Move the header up, or delete the row.");
            }
            if (!isEmpty && !cells.isEmpty()) {
                dialect.acceptTitle(cells);
            }
            sink.skipped(
                    RowPosition.ofLine(line), isEmpty ? "empty row" : text.startsWith("#") ? "comment" : "title row");
        }
    }

    /** A title may name an address too, as in {@code Gateway,100.64.0.1}, but has fewer values than a row. */
    private static boolean isData(List<String> cells, TableHeader header, int addressIndex) {
        return addressIndex >= 0
                && addressIndex < cells.size()
                && AddressShape.matches(cells.get(addressIndex))
                && countValues(cells) >= Math.min(3, countValues(header.names()));
    }

    private static long countValues(List<String> cells) {
        return cells.stream().filter(cell -> !cell.isEmpty()).count();
    }

    private void readRows(DelimitedText text, int columns) throws IOException {
        long shortRows = 0;
        RowPosition lastIfShort = null;
        for (DelimitedRow row = text.next(); row != null; row = text.next()) {
            checkQuotes(row);
            List<String> values = values(row);
            boolean isShort = values.size() < columns && values.stream().anyMatch(AddressShape::matches);
            shortRows += isShort ? 1 : 0;
            lastIfShort = isShort ? row.position() : null;
            mapper.row(row.position(), values);
        }
        if (lastIfShort != null && shortRows == 1 && text.isUnterminated()) {
            throw new InvalidFileException(
                    lastIfShort,
                    "The last line has fewer values than the header and no line break, so the file may be cut off."
                            + " If it is complete, end it with a line break.");
        }
    }

    /**
     * Strips padding and undoes the escaping of {@link CsvLine}. An unquoted apostrophe is data, because unescaped
     * exports can have one in a gateway or circuit id. They cannot have one in a subscriber id, so that column survives
     * a spreadsheet, which drops the quotes.
     */
    private List<String> values(DelimitedRow row) {
        List<String> values = new ArrayList<>(row.cells().size());
        for (int i = 0; i < row.cells().size(); i++) {
            String cell = row.cells().get(i);
            boolean wasQuoted = row.quoted().get(i);
            String candidate = wasQuoted ? cell : cell.strip();
            boolean isEscaped = (wasQuoted || i == subscriberIndex) && CsvLine.isEscaped(candidate);
            values.add(isEscaped ? candidate.substring(1) : cell.strip());
        }
        return values;
    }

    /** Refuses a quoted value of several lines if one of them, read without the quote, is a row with an address. */
    private void checkQuotes(DelimitedRow row) {
        long line = row.position().line();
        for (int i = row.quoted().nextSetBit(0); i >= 0; i = row.quoted().nextSetBit(i + 1)) {
            String cell = row.cells().get(i);
            if (cell.indexOf('\n') < 0 && cell.indexOf('\r') < 0) {
                continue;
            }
            List<String> lines = (cell + " ").lines().toList();
            for (int k = 0; k < lines.size(); k++) {
                String[] parts = lines.get(k).split(Pattern.quote(String.valueOf(separator)), -1);
                int index = mapper.addressIndex() - (k == 0 ? i : 0);
                if (parts.length > 1
                        && index >= 0
                        && index < parts.length
                        && AddressShape.matches(parts[index].strip())) {
                    throw new InvalidFileException(
                            RowPosition.ofLine(line),
                            "A quote is opened and not closed until line " + (line + lines.size() - 1)
                                    + ", so its value would swallow other rows.");
                }
            }
            line += lines.size() - 1;
        }
    }
}
