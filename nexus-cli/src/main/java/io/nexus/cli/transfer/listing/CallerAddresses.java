package io.nexus.cli.transfer.listing;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Removes the addresses from which tunnels are opened. A listing shows such an address as a session's caller id, but it belongs to
 * another session, often at another BNG.
 */
final class CallerAddresses {
    private static final String LABEL = "(?i)(?<![\\w-])(?:caller[-_ ]id|calling[-_ ]s(?:tation[-_ ])?id)(?![\\w-])";
    private static final Pattern ADDRESS = Pattern.compile("[\\p{XDigit}.:]++");
    private static final Pattern PROPERTY = Pattern.compile(LABEL + "\"?\\h*+[=:]\\h?\"?([\\p{XDigit}.:]++)");
    private static final Pattern HEADING = Pattern.compile(LABEL + "(?!\"?\\h*+[=:])");
    private static final List<Character> SEPARATORS = List.of('|', ',', ';', '\t');

    private CallerAddresses() {}

    /** Returns the lines with blanks in place of those addresses, so that each line keeps its width. */
    static List<String> blank(List<String> lines) {
        List<String> result = new ArrayList<>(lines.size());
        ToIntFunction<String> column = line -> -1;
        for (String line : lines) {
            StringBuilder text = new StringBuilder(line);
            PROPERTY.matcher(line).results().forEach(match -> blank(text, match.start(1)));
            Matcher heading = HEADING.matcher(line);
            if (SessionListing.addressesIn(line).isEmpty()) {
                // Any other line with words may be the heading of the next table.
                column = heading.find() ? columnOf(line, heading.start()) : hasWords(line) ? other -> -1 : column;
            } else {
                blank(text, column.applyAsInt(line));
            }
            result.add(text.toString());
        }
        return result;
    }

    private static boolean hasWords(String line) {
        return line.chars().anyMatch(Character::isLetter) && line.chars().noneMatch(Character::isDigit);
    }

    /** Returns where the column's value begins in a row: in the same cell if the heading has separators, or else below its label. */
    private static ToIntFunction<String> columnOf(String heading, int offset) {
        for (char separator : SEPARATORS) {
            if (heading.indexOf(separator) >= 0) {
                long cell = count(heading.substring(0, offset), separator);
                long cells = count(heading, separator);
                return row -> count(row, separator) == cells ? startOfCell(row, separator, cell) : -1;
            }
        }
        return row -> offset < row.length() && (offset == 0 || row.charAt(offset - 1) == ' ') ? offset : -1;
    }

    private static long count(String text, char separator) {
        return text.chars().filter(each -> each == separator).count();
    }

    private static int startOfCell(String row, char separator, long cell) {
        int start = 0;
        for (long skipped = 0; skipped < cell; skipped++) {
            start = row.indexOf(separator, start) + 1;
        }
        while (start < row.length() && (row.charAt(start) == ' ' || row.charAt(start) == '"')) {
            start++;
        }
        return start;
    }

    /** A MAC address stays, because it counts towards the number of sessions. */
    private static void blank(StringBuilder text, int start) {
        Matcher value = ADDRESS.matcher(text);
        if (start >= 0
                && value.region(start, text.length()).lookingAt()
                && !SessionListing.addressesIn(value.group()).isEmpty()) {
            // A replacement would move the rest of the line, which in JSON is the whole listing.
            IntStream.range(start, value.end()).forEach(index -> text.setCharAt(index, ' '));
        }
    }
}
