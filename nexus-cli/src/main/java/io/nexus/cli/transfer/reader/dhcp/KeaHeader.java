package io.nexus.cli.transfer.reader.dhcp;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.SourceLimits;
import io.nexus.cli.transfer.table.ColumnNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The header of a Kea lease file, which splits the lines below it into cells. Kea quotes nothing, so a quote in its own
 * output is plain text. A spreadsheet that saves the file again adds quotes and may change the separator.
 */
final class KeaHeader {
    static final String ADDRESS = "address";
    static final String HWADDR = "hwaddr";
    static final String CLIENT_ID = "client_id";
    static final String DUID = "duid";
    static final String IAID = "iaid";
    static final String LIFETIME = "valid_lifetime";
    static final String EXPIRE = "expire";
    static final String LEASE_TYPE = "lease_type";
    static final String PREFIX_LENGTH = "prefix_len";
    static final String STATE = "state";
    static final String CONTEXT = "user_context";

    private static final List<String> ESSENTIAL =
            List.of(ADDRESS, HWADDR, CLIENT_ID, DUID, IAID, LIFETIME, EXPIRE, LEASE_TYPE, PREFIX_LENGTH, STATE);
    private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');

    private final char separator;
    private final List<String> names;
    private final Map<String, Integer> indexes = new HashMap<>();

    private KeaHeader(char separator, List<String> cells) {
        this.separator = separator;
        this.names = cells.stream().map(KeaHeader::keaSpelling).toList();
        for (int i = 0; i < names.size(); i++) {
            indexes.putIfAbsent(names.get(i), i);
        }
    }

    /** Returns null if the line is not a header. */
    static @Nullable KeaHeader parse(String line) {
        for (char separator : SEPARATORS) {
            List<String> cells = split(line.replace("\"", "").replace("\uFEFF", ""), separator);
            if (cells.size() <= SourceLimits.COLUMNS_MAX) {
                KeaHeader header = new KeaHeader(separator, cells);
                if (Stream.of(ADDRESS, LIFETIME, EXPIRE).allMatch(header::has)
                        && (header.has(HWADDR) || header.has(DUID))) {
                    return header;
                }
            }
        }
        return null;
    }

    /** Returns the column names, in Kea's spelling where the reader knows them. */
    List<String> names() {
        return names;
    }

    boolean has(String column) {
        return indexes.containsKey(column);
    }

    /** Splits a line. Quotes delimit cells only if that yields a cell for each column. */
    List<String> cells(String line) {
        List<String> cells = split(line, separator);
        for (String cell : cells) {
            if (cell.startsWith("\"")) {
                List<String> quoted = splitQuoted(line);
                if (quoted.size() == names.size()) {
                    return quoted;
                }
                break;
            }
        }
        int context = indexes.getOrDefault(CONTEXT, -1);
        int surplus = cells.size() - names.size();
        if (surplus > 0 && context >= 0 && cells.get(context).startsWith("{")) { // Old versions escape no commas.
            List<String> parts = cells.subList(context, context + surplus + 1);
            String json = String.join(String.valueOf(separator), parts);
            if (json.endsWith("}")) {
                parts.clear();
                cells.add(context, json);
            }
        }
        return cells;
    }

    /** Returns whether the row ends before or in a column that decides about the lease. */
    boolean isTruncated(List<String> cells) {
        return cells.size() < names.size()
                && ESSENTIAL.stream().anyMatch(column -> indexes.getOrDefault(column, -1) >= cells.size() - 1);
    }

    boolean hasSurplus(List<String> cells) {
        return cells.size() > names.size() && cells.stream().skip(names.size()).anyMatch(cell -> !cell.isBlank());
    }

    KeaRow row(RowPosition position, List<String> cells) {
        return new KeaRow(position, has(DUID), column -> value(cells, column));
    }

    /** Returns a cell without padding and escapes, or empty if the row or the file lacks the column. */
    private String value(List<String> cells, String column) {
        Integer index = indexes.get(column);
        return index == null || index >= cells.size()
                ? ""
                : unescape(cells.get(index).strip());
    }

    /** Replaces each {@code &#x} and two hex digits, which Kea writes for a comma and for an ampersand before {@code #x}. */
    private static String unescape(String text) {
        int at = text.indexOf("&#x");
        if (at < 0) {
            return text;
        }
        StringBuilder plain = new StringBuilder();
        int start = 0;
        for (; at >= 0 && at + 5 <= text.length(); at = text.indexOf("&#x", at + 3)) {
            int high = Character.digit(text.charAt(at + 3), 16);
            int low = Character.digit(text.charAt(at + 4), 16);
            if (high >= 0 && low >= 0) {
                plain.append(text, start, at).append((char) (high << 4 | low));
                start = at + 5;
            }
        }
        return plain.append(text, start, text.length()).toString();
    }

    private static String keaSpelling(String name) {
        String key = ColumnNames.key(name);
        return Stream.concat(ESSENTIAL.stream(), Stream.of(CONTEXT))
                .filter(column -> column.replace("_", "").equals(key))
                .findFirst()
                .orElse(name.strip());
    }

    private static List<String> split(String line, char separator) {
        List<String> cells = new ArrayList<>(20);
        int start = 0;
        for (int end = line.indexOf(separator);
                end >= 0 && cells.size() < SourceLimits.COLUMNS_MAX;
                end = line.indexOf(separator, start)) {
            cells.add(line.substring(start, end));
            start = end + 1;
        }
        cells.add(line.substring(start));
        return cells;
    }

    /** Returns no cells if the line is not valid CSV. */
    private List<String> splitQuoted(String line) {
        try (CsvReader<CsvRecord> csv =
                CsvReader.builder().fieldSeparator(separator).ofCsvRecord(line)) {
            return csv.iterator().next().getFields();
        } catch (CsvParseException | IOException e) {
            return List.of();
        }
    }
}
