package io.nexus.cli.transfer.sql;

import io.nexus.cli.transfer.source.LineReader;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads query results with padded columns: the boxed tables of mysql and the aligned output of psql. */
public final class AlignedOutput {
    private static final Pattern HEADER = Pattern.compile("[ \\w|\\u2502]++");

    private AlignedOutput() {}

    /** Returns whether the text has a header whose columns pass the test, with a rule below it. */
    public static boolean recognizes(String head, Predicate<List<String>> isWanted) {
        List<String> lines = head.lines().map(String::strip).toList();
        for (int i = 1; i < lines.size(); i++) {
            String line = lines.get(i);
            boolean isRule = line.contains("--") || line.contains("\u2500");
            if (isRule && ClientLines.isDecoration(line) && acceptedColumns(lines.get(i - 1), isWanted) != null) {
                return true;
            }
        }
        return false;
    }

    public static void read(Reader in, TableHandler handler) throws IOException {
        LineReader lines = new LineReader(in, "");
        String header = null;
        int width = 0;
        long rows = 0;
        for (String line = lines.next(); line != null; line = lines.next()) {
            List<String> columns = acceptedColumns(line, names -> handler.accepts("", names));
            if (columns != null) {
                SqlDump.requireRowSize(lines.position(), 0, columns.size());
                header = line;
                width = columns.size();
                rows = 0;
                handler.header(lines.position(), "", columns);
            } else if (header != null && ClientLines.isFooter(line)) {
                ClientLines.requireCount(lines.position(), line, rows);
                header = null;
            } else if (header != null && !ClientLines.isDecoration(line)) {
                rows++;
                List<String> cells = split(line, header, false);
                handler.row(lines.position(), cells.size() > width ? split(line, header, true) : cells);
            }
        }
    }

    private static @Nullable List<String> acceptedColumns(String line, Predicate<List<String>> isWanted) {
        if (!HEADER.matcher(line).matches() || line.isBlank()) {
            return null;
        }
        List<String> columns = split(line, line, false);
        return columns.size() > 1 && isWanted.test(columns) ? columns : null;
    }

    /**
     * Splits at every bar, or only at those below a bar of the header. The latter allows bars in values, but fails
     * after a character that is not one column wide.
     */
    private static List<String> split(String row, String header, boolean isByOffset) {
        List<String> cells = new ArrayList<>();
        int start = 0;
        for (int i = 0; i <= row.length(); i++) {
            if (i == row.length() || (hasBar(row, i) && (!isByOffset || hasBar(header, i)))) {
                cells.add(row.substring(start, i).strip());
                start = i + 1;
            }
        }
        boolean isBoxed = hasBar(header.strip(), 0);
        return isBoxed && cells.size() > 2 ? cells.subList(1, cells.size() - 1) : cells;
    }

    private static boolean hasBar(String line, int index) {
        return index < line.length() && (line.charAt(index) == '|' || line.charAt(index) == '\u2502');
    }
}
