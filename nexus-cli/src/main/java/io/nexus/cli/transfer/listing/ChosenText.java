package io.nexus.cli.transfer.listing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Blanks the text that a subscriber or an operator has chosen, such as a host name or a comment, so that it is read neither as an
 * address nor as an error. A caller id is blanked too, because the address from which a tunnel is opened belongs to another session.
 * Where the extent of a field is unclear, the text stays, because a surplus address is safe and a lost one is not.
 */
final class ChosenText {
    /** A DHCP client chooses these fields, and may imitate further properties in them. */
    private static final Set<String> CLIENT_FIELDS =
            Set.of("hostname", "activehostname", "classid", "activeclassid", "agentcircuitid", "agentremoteid");

    private static final Set<String> OTHER_FIELDS =
            Set.of("name", "user", "username", "comment", "description", "callerid", "callingsid", "callingstationid");

    private static final Pattern LABEL = Pattern.compile("(?i)(?:user|host|caller|class) (?:name|id)\\b|[\\w#-]++");
    private static final String SEPARATORS = "|,;\t";

    /** The separator of the current table's cells, or a blank if its columns are aligned. */
    private char separator = ' ';

    /** Where each column begins in the heading. It is empty if the table has no chosen field. */
    private int[] starts = {};

    private final List<Integer> chosenColumns = new ArrayList<>();
    private boolean followsHeading;

    /** Blanks the fields of a listing's next line. The line keeps its width. */
    void blank(String line, char[] text) {
        boolean isHeading = mayBeHeading(line) && readHeading(line);
        followsHeading = isHeading;
        if (!isHeading && !chosenColumns.isEmpty()) {
            if (separator == ' ') {
                blankAlignedCells(text);
            } else {
                blankSeparatedCells(line, text);
            }
        }
        if (isComment(line)) {
            Arrays.fill(text, ' ');
        } else if (line.indexOf('=') >= 0 || line.indexOf(':') >= 0) {
            blankProperties(line, text);
        }
    }

    /** RouterOS prints a comment on a line of its own, or after an entry's number and flags. */
    static boolean isComment(String line) {
        int start = 0;
        while (start < line.length() && (line.charAt(start) == ' ' || isNumberOrFlag(line.charAt(start)))) {
            start++;
        }
        return line.startsWith(";;;", start) && (start == 0 || line.charAt(start - 1) == ' ');
    }

    private static boolean isNumberOrFlag(char c) {
        return Character.isDigit(c) || Character.isUpperCase(c);
    }

    /** A heading has no digit, except in a name such as ip6. */
    private static boolean mayBeHeading(String line) {
        boolean hasLetter = false;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (c == '=' || (Character.isDigit(c) && (i == 0 || "pvPV".indexOf(line.charAt(i - 1)) < 0))) {
                return false;
            }
            hasLetter |= Character.isLetter(c);
        }
        return hasLetter;
    }

    /** Takes the columns from a line, unless it is the second line of a heading. */
    private boolean readHeading(String line) {
        List<MatchResult> labels = LABEL.matcher(line).results().toList();
        List<MatchResult> chosen =
                labels.stream().filter(label -> isChosen(key(label.group()))).toList();
        if (chosen.isEmpty() && followsHeading) {
            return false;
        }
        separator = (char) SEPARATORS
                .chars()
                .filter(each -> line.indexOf(each) >= 0)
                .findFirst()
                .orElse(' ');
        starts = separator == ' '
                ? labels.stream()
                        .filter(label -> chosen.contains(label)
                                || line.startsWith("  ", label.start() - 2)
                                || (labels.indexOf(label) > 0
                                        && chosen.contains(labels.get(labels.indexOf(label) - 1))))
                        .mapToInt(MatchResult::start)
                        .toArray()
                : IntStream.rangeClosed(0, line.length())
                        .filter(index -> index == 0 || line.charAt(index - 1) == separator)
                        .toArray();
        chosenColumns.clear();
        if (separator != ' ' || line.strip().contains("  ")) {
            chosen.forEach(label -> chosenColumns.add((int) Arrays.stream(starts)
                            .filter(start -> start <= label.start())
                            .count()
                    - 1));
        }
        return !chosenColumns.isEmpty();
    }

    /** A row whose values have shifted stays as it is. */
    private void blankAlignedCells(char[] text) {
        for (int column : chosenColumns) {
            boolean isAligned = true;
            for (int each = 0; each <= column + 1 && each < starts.length; each++) {
                isAligned &= starts[each] == 0 || starts[each] > text.length || text[starts[each] - 1] == ' ';
            }
            int start = starts[column];
            if (isAligned && start < text.length && text[start] != ' ') {
                int limit = column + 1 < starts.length ? Math.min(starts[column + 1], text.length) : text.length;
                for (int i = start; i < limit && (text[i] != ' ' || (i + 1 < limit && text[i + 1] != ' ')); i++) {
                    text[i] = ' ';
                }
            }
        }
    }

    private void blankSeparatedCells(String line, char[] text) {
        int[] ends = new int[starts.length];
        int cell = 0;
        boolean isQuoted = false;
        for (int i = 0; i < text.length; i++) {
            isQuoted ^= text[i] == '"' && separator != '|';
            if (text[i] == separator && !isQuoted) {
                if (cell == ends.length - 1) {
                    return;
                }
                ends[cell++] = i;
            }
        }
        if (cell == ends.length - 1) {
            ends[cell] = line.length();
            for (int column : chosenColumns) {
                Arrays.fill(text, column == 0 ? 0 : ends[column - 1] + 1, ends[column], ' ');
            }
        }
    }

    /** Blanks the values of {@code name=value}, {@code "name":"value"} and {@code Name: value}. */
    private static void blankProperties(String line, char[] text) {
        int address = line.indexOf("address=");
        int at = 1;
        while (at < text.length) {
            char c = text[at++];
            if (c != '=' && c != ':') {
                continue;
            }
            String key = keyBefore(line, at - 1);
            if (!isChosen(key)) {
                continue;
            }
            int start = c == ':' && line.startsWith(" ", at) ? at + 1 : at;
            int end = endOfQuoted(line, start);
            if (end < 0) {
                // RouterOS 7 does not quote a value with blanks. It prints a client's fields after the address.
                end = c == ':' || address < 0
                        ? endOfWord(line, start)
                        : address < start && CLIENT_FIELDS.contains(key) ? text.length : nextProperty(line, start);
            }
            Arrays.fill(text, start, end, ' ');
            at = end;
        }
    }

    /** Returns "" for a word that is too short to be a chosen field, such as an octet of a MAC address. */
    private static String keyBefore(String line, int sign) {
        int end = sign;
        while (end > 0 && (line.charAt(end - 1) == '"' || line.charAt(end - 1) == ' ')) {
            end--;
        }
        int start = end;
        while (start > 0 && (Character.isLetter(line.charAt(start - 1)) || "-_".indexOf(line.charAt(start - 1)) >= 0)) {
            start--;
        }
        if (end - start == 2 && line.regionMatches(true, start - 7, "caller id", 0, 9)) {
            return "callerid";
        }
        return end - start < 4 ? "" : key(line.substring(start, end));
    }

    private static String key(String label) {
        return label.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "").replace(" ", "");
    }

    private static boolean isChosen(String key) {
        return OTHER_FIELDS.contains(key) || CLIENT_FIELDS.contains(key);
    }

    /** Returns the index after the closing quote, or -1 if the value is not quoted properly. */
    private static int endOfQuoted(String line, int start) {
        if (!line.startsWith("\"", start)) {
            return -1;
        }
        int end = start + 1;
        while (end < line.length() && line.charAt(end) != '"') {
            end += line.charAt(end) == '\\' ? 2 : 1;
        }
        return end == line.length() - 1 || (end < line.length() && " ,}".indexOf(line.charAt(end + 1)) >= 0)
                ? end + 1
                : -1;
    }

    private static int endOfWord(String line, int start) {
        int end = start;
        while (end < line.length() && " \t,;|".indexOf(line.charAt(end)) < 0) {
            end++;
        }
        return end;
    }

    /** Returns the end of the last word before the next one that has an equals sign. */
    private static int nextProperty(String line, int start) {
        int end = endOfWord(line, start);
        int sign = line.indexOf('=', end);
        return sign < 0 ? line.length() : Math.max(end, line.lastIndexOf(' ', sign));
    }
}
