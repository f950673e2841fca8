package io.nexus.cli.transfer.listing;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the parts of a session table: its heading, rows and total, and the prompts around it. No list of errors could be
 * complete, so every sentence that is none of these parts counts as an error, unless it precedes the rows, as a banner or a title does.
 */
final class TableOutline {
    /** A heading has a column for the address. RouterOS also prints a legend. */
    private static final Pattern HEADING = Pattern.compile(
            "^\\h*+(?:Flags|Columns): |(?:^|[|,;\\t]|  )\\h*+\"?(?i:(?:framed|subscriber)?[ _-]?ip(?:v?[46])?"
                    + "(?:[ _-]?addr(?:ess)?|-dp)?|(?:mac )?address)(?:$|[|,;\\t\"/]| [ |/A-Z]| $)");

    /** What shows a table that has no heading, and perhaps no address: an entry of RouterOS, a JSON array, or "no sessions". */
    private static final Pattern OTHER_SIGN = Pattern.compile(
            "\\h*+(?:\\d++ [A-Z ]*+[a-z.-]++=|\\[\\h*+(?:[]{]|$)|(?:\\{.*?)?\"(?:data|sessions|subscribers)\"\\h*+:\\h*+\\["
                    + "|(?i:(?:info: )?no (?:online |active |matching )?(?:user|subscriber|session|entrie)s?(?: found)?[.!]?\\h*+$))");

    /** What BNGs and ssh print around the rows of a whole table: counts, legends, notices, the time, and SR OS' blocks. */
    private static final Pattern DECORATION = Pattern.compile(
            "\\h*+(?:(?i:.*\\b(?:total|number|users|subscribers|sessions|hosts)\\b[^:]*+:\\h*+\\d++\\h*+$)|Info: |[A-Z]{1,2} - "
                    + "|Codes: |.*\\[Y/N]|\\w{3} \\w{3} ++\\d++ \\d\\d:|Active Subscribers|Subscriber \\S++ ?\\(|\\(\\d++\\) SLA "
                    + "|\\* indicates |(?:Shared c|C)onnection to \\S++ closed|(?:logout|quit|exit)\\h*+$)");

    /** IOS XR prints the time before the output of every command, even if that is empty. */
    private static final Pattern TIME = Pattern.compile("\\w{3} \\w{3} ++\\d++ [\\d:.]++ \\w++\\h*+");

    private static final Pattern TOTAL = Pattern.compile(
            "(?i)\\h*+(?:total(?: (users|sessions)| subscribers)?|(?:number|no\\.) of (?:active )?(subscribers|sessions))"
                    + "\\h*+:\\h*+(\\d{1,9})\\b");

    private static final Pattern LAST_COMMAND = Pattern.compile("[#>$]\\h*+(?:logout|quit|exit)\\h*+$");

    /** A line with this indentation continues a heading or a row. */
    private static final String CONTINUATION = " ".repeat(8);

    private final List<String> lines;
    private final List<Sentence> sentences = new ArrayList<>();

    private final List<Integer> unknownTitles = new ArrayList<>();

    /** How many sentences with each first word are followed by a row of the same command. */
    private final Map<String, Integer> amongRows = new HashMap<>();

    /** The index in {@link #sentences} of the first one since the last row or prompt. */
    private int pending;

    private boolean hasCommandRows;
    private boolean hasPrompt;
    private boolean isTable;
    private boolean isBlank = true;
    private String lastRow = "";
    private long total;
    private int totalLine = -1;

    private static final class Sentence {
        final int line;
        final String firstWord;
        boolean precedesRow;

        Sentence(int line, String firstWord) {
            this.line = line;
            this.firstWord = firstWord;
        }
    }

    /**
     * Reads the lines once.
     *
     * @param lines the listing without its chosen text
     * @param isRow whether each line has an address
     */
    TableOutline(List<String> lines, boolean[] isRow) {
        this.lines = lines;
        for (int index = 0; index < lines.size(); index++) {
            String line = lines.get(index);
            if (line.isBlank() || (isBlank && TIME.matcher(line).matches())) {
                continue;
            }
            isBlank = false;
            // A banner may name the address of the last login.
            if (isRow[index] && (hasCommandRows || !line.contains(" from "))) {
                readRow(line);
            } else if (!isPrompt(line.stripLeading())) {
                readOther(line, index);
            } else if (LAST_COMMAND.matcher(line).find()) {
                break;
            } else {
                if (!hasPrompt && !hasCommandRows && !isTable) {
                    sentences.clear();
                }
                hasPrompt = true;
                hasCommandRows = false;
                pending = sentences.size();
            }
        }
    }

    private void readRow(String line) {
        for (Sentence sentence : sentences.subList(pending, sentences.size())) {
            sentence.precedesRow = true;
            amongRows.merge(sentence.firstWord, 1, Integer::sum);
        }
        dropTitles();
        pending = sentences.size();
        hasCommandRows = true;
        lastRow = line;
        isTable = isTable || firstWordOfSentence(line).isEmpty();
    }

    private void dropTitles() {
        if (!hasCommandRows) {
            List<Sentence> titles = sentences.subList(pending, sentences.size());
            titles.stream()
                    .mapToInt(title -> title.line)
                    .filter(this::isUnknown)
                    .forEach(unknownTitles::add);
            titles.clear();
        }
    }

    private void readOther(String line, int index) {
        Matcher stated = "tTnN".indexOf(line.stripLeading().charAt(0)) < 0 ? null : TOTAL.matcher(line);
        if (stated != null && stated.lookingAt()) {
            long count = Long.parseLong(stated.group(3));
            isTable |= count == 0;
            dropTitles();
            // The total of Junos, "Total subscribers", includes VLANs without an address.
            if (stated.group(1) != null || stated.group(2) != null) {
                total = Math.max(total, count);
                totalLine = index;
            }
            return;
        }
        String firstWord = firstWordOfSentence(line);
        if (!hasCommandRows && showsTable(line, firstWord)) {
            isTable = true;
            dropTitles();
        } else if (!firstWord.isEmpty() && !isLikeLastRow(line)) {
            sentences.add(new Sentence(index, firstWord));
        }
    }

    /** An error may quote the names of columns, so a sentence is a heading only if it begins like one. */
    private static boolean showsTable(String line, String firstWord) {
        Matcher heading = HEADING.matcher(line);
        return (firstWord.isEmpty() ? heading.find() : heading.lookingAt())
                || OTHER_SIGN.matcher(line).lookingAt();
    }

    /** A session without an address has a row that ends like the others, or a JSON object that begins like them. */
    private boolean isLikeLastRow(String line) {
        return line.startsWith("{\"")
                ? lastRow.startsWith(line.substring(0, line.indexOf(':') + 1))
                : line.indexOf(' ') >= 0
                        && !line.endsWith(" ")
                        && lastRow.endsWith(line.substring(line.lastIndexOf(' ')));
    }

    /** Returns whether a line is anything but a heading, a rule, a prompt or a total. */
    static boolean mayBeRow(String line) {
        return line.chars().anyMatch(Character::isLetterOrDigit)
                && !HEADING.matcher(line).find()
                && !TOTAL.matcher(line).lookingAt()
                && !isPrompt(line.stripLeading());
    }

    private static boolean isPrompt(String line) {
        for (int i = 1; i < line.length() && line.charAt(i) != ' '; i++) {
            if (line.charAt(i) == '=') {
                return false;
            }
            if ("#>$".indexOf(line.charAt(i)) >= 0) {
                return true;
            }
        }
        return line.startsWith("[") && (line.contains("] >") || line.contains("]$") || line.contains("]#"));
    }

    /** Returns "" unless the line begins with words that single blanks separate, where a row would have columns or properties. */
    private static String firstWordOfSentence(String line) {
        if (line.startsWith("{\"")) {
            return "{";
        }
        String text = line.strip();
        if (line.startsWith(CONTINUATION) || line.indexOf('|') >= 0 || "#;\"{".indexOf(text.charAt(0)) >= 0) {
            return "";
        }
        String first = "";
        int words = 0;
        int start = 0;
        boolean hasMoreCells = false;
        while (start < text.length() && !hasMoreCells) {
            int blank = text.indexOf(' ', start);
            int end = blank < 0 ? text.length() : blank;
            String word = text.substring(start, end);
            if (isPlainWord(word)) {
                first = words++ == 0 ? word : first;
            }
            hasMoreCells = word.contains("=")
                    || word.contains("\t")
                    || (text.startsWith("  ", end) && !word.endsWith(":") && !word.equals("%"));
            start = end + 1;
        }
        boolean standsAlone = first.endsWith(":") || (first.length() > 4 && !line.endsWith(" ") && text.equals(first));
        return words >= (hasMoreCells ? 3 : 2) || (!hasMoreCells && standsAlone) ? first : "";
    }

    private static boolean isPlainWord(String word) {
        int start = word.startsWith("%") || word.startsWith("[") ? 1 : 0;
        int end = start;
        // Undecodable bytes count as letters, so that an error message in another encoding is still a sentence.
        while (end < word.length()
                && (Character.isLetter(word.charAt(end)) || word.charAt(end) == ListingText.UNDECODABLE)) {
            end++;
        }
        return end - start >= 2
                && (end == word.length() || (end == word.length() - 1 && ".:!]".indexOf(word.charAt(end)) >= 0));
    }

    /** Returns the index of the first sentence that is no part of a table. One that the table repeats among its rows is a part. */
    OptionalInt firstError() {
        return sentences.stream()
                .filter(sentence -> amongRows.getOrDefault(sentence.firstWord, 0) < (sentence.precedesRow ? 2 : 1))
                .mapToInt(sentence -> sentence.line)
                .filter(this::isUnknown)
                .findFirst();
    }

    /** Returns the index of the first unknown sentence before rows. It is a banner, or the error of a command that should have printed rows. */
    OptionalInt firstUnknownTitle() {
        return unknownTitles.stream().mapToInt(Integer::intValue).findFirst();
    }

    private boolean isUnknown(int index) {
        return !DECORATION.matcher(lines.get(index)).lookingAt() && !showsTable(lines.get(index), "?");
    }

    /** Returns whether the text is empty, or has a heading, a row or a total of 0. */
    boolean isTable() {
        return isTable || isBlank;
    }

    /** Returns the number of sessions that the table states, or 0. */
    long total() {
        return total;
    }

    /** Returns the index of the last line that states a total, or -1. */
    int totalLine() {
        return totalLine;
    }
}
