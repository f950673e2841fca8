package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads the table of {@code /ppp active print}. Each value begins below the first letter of its column's name. */
final class RouterOsSessionTable {
    private static final Pattern HEADER =
            Pattern.compile(" *+# ++NAME ++SERVICE ++(?:CALLER-ID ++)?ADDRESS ++UPTIME(?: ++ENCODING)? *+");
    private static final Pattern COLUMN = Pattern.compile("[A-Z-]+");
    /** Version 6 puts an entry's comment after its number, and the values on the next line. */
    private static final Pattern COMMENT = Pattern.compile("[0-9 ]*+[A-Z ]*+;;;");

    private final RouterOsEntries entries;
    private final RowSink sink;

    RouterOsSessionTable(ReadOptions options, RowSink sink) {
        this.entries = RouterOsEntries.withSessions(options, sink);
        this.sink = sink;
    }

    static boolean recognizes(String head) {
        return head.lines().limit(10).anyMatch(line -> HEADER.matcher(line).matches());
    }

    void read(LineReader lines) throws IOException {
        List<MatchResult> columns = List.of();
        for (String line = lines.next(); line != null; line = lines.next()) {
            String text = line.strip();
            if (HEADER.matcher(line).matches()) {
                columns = COLUMN.matcher(line).results().toList();
            } else if (COMMENT.matcher(text).lookingAt()) {
                sink.unused(lines.position(), "comments", text);
            } else if (!RouterOsListing.skipsDecoration(lines.position(), text, sink) && !columns.isEmpty()) {
                entries.report(lines.position(), RouterOsEntries.SESSIONS, split(lines.position(), line, columns), "");
            }
        }
        entries.finish();
    }

    private static RouterOsProperties split(RowPosition position, String line, List<MatchResult> columns) {
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < columns.size(); i++) {
            String name = columns.get(i).group().toLowerCase(Locale.ROOT);
            int start = Math.min(columns.get(i).start(), line.length());
            int end = i + 1 < columns.size() ? Math.min(columns.get(i + 1).start(), line.length()) : line.length();
            String value = line.substring(start, end).strip();
            boolean isShifted = start < line.length() && line.charAt(start - 1) != ' ';
            boolean isShortened = value.endsWith("...") || value.endsWith(">");
            boolean isFaulty = switch (name) {
                case "encoding" -> false;
                case "uptime" -> isShifted || value.isEmpty();
                default -> isShifted || isShortened;
            };
            if (isFaulty) {
                throw new InvalidFileException(
                        position,
                        "The table has a shortened or misaligned value. List the sessions with"
                                + " `/ppp active print terse without-paging` instead.");
            }
            values.put(name, value);
        }
        return RouterOsProperties.of(values);
    }
}
