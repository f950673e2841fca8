package io.nexus.server.mapping;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Writes one line of CSV (RFC 4180). A cell with a comma, a quote or a line break is quoted, and its quotes are
 * doubled.
 *
 * <p>Subscribers choose some of the text, and operators open the files in spreadsheets. A text that would start a
 * formula is therefore escaped with a leading apostrophe and quoted. So is a text with white space at either end, which
 * an import would otherwise strip.
 */
public final class CsvLine {
    private static final String ESCAPE = "'";

    /** Includes the full-width forms, which spreadsheets in East Asian locales evaluate too. */
    private static final String FORMULA_STARTS = "=+-@\uff1d\uff0b\uff0d\uff20";

    private CsvLine() {}

    /** Formats the cells without a line terminator. */
    public static String of(List<?> cells) {
        return cells.stream().map(CsvLine::cell).collect(Collectors.joining(","));
    }

    /** Whether a cell, after its quotes were removed, is an apostrophe followed by a text that needs one. */
    public static boolean isEscaped(String cell) {
        return cell.startsWith(ESCAPE) && needsEscape(cell);
    }

    private static String cell(Object cell) {
        String value = cell.toString();
        if (!(cell instanceof Number) && needsEscape(value)) {
            return quoted(ESCAPE + value);
        }
        boolean isPlain = value.chars().noneMatch(c -> c == ',' || c == '"' || c == '\n' || c == '\r');
        return isPlain ? value : quoted(value);
    }

    /** Leading apostrophes are skipped, so a text that looks escaped is escaped again and stays distinct. */
    private static boolean needsEscape(String value) {
        int start = 0;
        while (value.startsWith(ESCAPE, start)) {
            start++;
        }
        return start < value.length()
                && (FORMULA_STARTS.indexOf(value.charAt(start)) >= 0
                        || Character.isWhitespace(value.charAt(start))
                        || Character.isWhitespace(value.charAt(value.length() - 1)));
    }

    private static String quoted(String value) {
        return '"' + value.replace("\"", "\"\"") + '"';
    }
}
