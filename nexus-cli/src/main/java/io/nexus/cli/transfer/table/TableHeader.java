package io.nexus.cli.transfer.table;

import io.nexus.cli.transfer.source.InvalidFileException;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The header of delimited text, which may stand below titles, comments and empty rows.
 *
 * @param line the header's line number, from 1
 * @param offset the number of characters before the header
 * @param names the column names without quotes and padding
 */
public record TableHeader(char separator, long line, int offset, List<String> names) {
    /** The number of lines in which a header is sought. */
    public static final int LINES_MAX = 100;

    private static final String SEPARATORS = ",;\t|";

    /** Excel's declaration of the separator in the first line. */
    private static final Pattern DECLARATION =
            Pattern.compile("\"?sep=([^\"\r\n])\"?[,;\t ]*[\r\n]", Pattern.CASE_INSENSITIVE);

    private static final Pattern LINE_BREAK = Pattern.compile("\r\n|[\r\n]");

    /**
     * Returns the first row of a file that the test accepts as a header with any separator, unless data precedes it.
     *
     * @param head the beginning of the file
     * @param isHeader receives the {@linkplain ColumnNames#key keys} of a row's cells
     */
    public static Optional<TableHeader> find(String head, Predicate<Set<String>> isHeader) {
        return candidates(head).stream()
                .takeWhile(row -> !row.isData())
                .filter(row -> isHeader.test(row.keys()))
                .findFirst();
    }

    /** Returns the {@linkplain ColumnNames#key keys} of the names. */
    public Set<String> keys() {
        return ColumnNames.keys(names);
    }

    /** Returns words for a layout's description, such as {@code separated by semicolons}. */
    public String separatorDescription() {
        return "separated by "
                + switch (separator) {
                    case ',' -> "commas";
                    case ';' -> "semicolons";
                    case '\t' -> "tabs";
                    case '|' -> "pipes";
                    default -> "'" + separator + "'";
                };
    }

    /** Returns every reading of the first rows in file order, and those of one row with the most cells first. */
    static List<TableHeader> candidates(String head) {
        Matcher declaration = DECLARATION.matcher(head);
        boolean isDeclared = declaration.lookingAt();
        String separators = isDeclared ? declaration.group(1) : SEPARATORS;
        List<TableHeader> candidates = new ArrayList<>();
        Matcher lineBreak = LINE_BREAK.matcher(head);
        int offset = 0;
        for (int line = 1; line <= LINES_MAX && offset < head.length(); line++) {
            int end = lineBreak.find() ? lineBreak.end() : head.length();
            List<TableHeader> readings = new ArrayList<>();
            String text = head.substring(offset, end);
            for (int i = 0; i < separators.length(); i++) {
                char separator = separators.charAt(i);
                boolean isTried = i == 0 || text.indexOf(separator) >= 0;
                List<String> names = isTried && !(isDeclared && line == 1) ? cells(head, offset, separator) : List.of();
                if (names.stream().anyMatch(name -> !name.isEmpty())) {
                    readings.add(new TableHeader(separator, line, offset, names));
                }
            }
            readings.sort((a, b) -> Integer.compare(b.names.size(), a.names.size()));
            candidates.addAll(readings);
            offset = end;
        }
        return candidates;
    }

    /** Returns whether the row has a host address and further values. A title may name a network or a gateway. */
    boolean isData() {
        return names.stream().filter(name -> !name.isEmpty()).count() > 2
                && !names.get(0).startsWith("#")
                && names.stream().anyMatch(name -> AddressShape.matches(name) && name.indexOf('/') < 0);
    }

    /** Returns the cells of the record at the offset, or none if it is malformed with this separator. */
    static List<String> cells(String head, int offset, char separator) {
        try {
            StringReader text = new StringReader(head);
            text.skip(offset);
            DelimitedRow row = new DelimitedText(text, separator, "").next();
            return row == null ? List.of() : row.stripped();
        } catch (InvalidFileException malformed) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
