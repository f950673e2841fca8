package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.SourceLimits;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Splits dhcpd's configuration or lease file into statements, each of which ends with a semicolon or with a block in
 * braces. A scope, such as a group or a subnet, may have any size: the parser returns its head with an empty block, and
 * then its statements one by one.
 */
final class DhcpdParser {
    private static final Set<String> SCOPES = Set.of("group", "shared-network", "subnet", "subnet6", "pool", "pool6");

    private final LineReader lines;
    private final boolean allowsMultilineStrings;
    /** The starts of the open scopes, innermost first. */
    private final Deque<RowPosition> scopes = new ArrayDeque<>();

    private String line = "";
    private int index;
    private int length;
    private int statementDepth;
    private @Nullable RowPosition start;

    DhcpdParser(LineReader lines, boolean allowsMultilineStrings) {
        this.lines = lines;
        this.allowsMultilineStrings = allowsMultilineStrings;
    }

    /** Returns the next statement of the file or of a scope, or null at the end of the file. */
    @Nullable
    DhcpdStatement next() throws IOException {
        length = 0;
        while (skipSpace()) {
            if (scopes.isEmpty() || line.charAt(index) != '}') {
                start = lines.position();
                statementDepth = scopes.size();
                return statement(statementDepth);
            }
            index++;
            scopes.pop();
        }
        start = scopes.peek();
        return null;
    }

    /** Returns the number of scopes around the statement that {@link #next} has returned. */
    int depth() {
        return statementDepth;
    }

    /** After {@link #next} has returned null, returns the start of the statement in which the file ended, if any. */
    @Nullable
    RowPosition truncated() {
        return start;
    }

    /** Returns null if the file ends in the statement. */
    private @Nullable DhcpdStatement statement(int depth) throws IOException {
        RowPosition position = lines.position();
        List<String> words = new ArrayList<>(4);
        while (skipSpace()) {
            int from = index;
            char first = line.charAt(index++);
            if ((first == '{' || first == '}') && isOptionDefinition(words)) {
                count(1);
                continue;
            }
            if (first == '}'
                    && !words.isEmpty()
                    && words.get(words.size() - 1).endsWith(":")) { // The last label of a switch.
                index--;
                return new DhcpdStatement(position, words, null);
            }
            switch (first) {
                case ';' -> {
                    count(1);
                    return new DhcpdStatement(position, words, null);
                }
                case '{' -> {
                    count(1);
                    return block(new DhcpdStatement(position, words, new ArrayList<>()), depth + 1);
                }
                case '}' ->
                    throw new InvalidFileException(
                            lines.position(),
                            words.isEmpty() ? "A brace closes no block." : "A semicolon is missing before the brace.");
                case '"' -> {
                    String string = string();
                    if (string == null) {
                        return null;
                    }
                    words.add(string);
                    continue;
                }
                default -> skipWord();
            }
            count(index - from + 1);
            words.add(line.substring(from, index));
        }
        return null;
    }

    /** Recognises {@code option NAME code N = ...}, in which braces enclose the fields of a record. */
    private static boolean isOptionDefinition(List<String> words) {
        return words.size() > 2
                && words.get(0).equalsIgnoreCase("option")
                && words.get(2).equalsIgnoreCase("code");
    }

    private @Nullable DhcpdStatement block(DhcpdStatement block, int depth) throws IOException {
        if (depth > SourceLimits.NESTING_MAX) {
            throw new InvalidFileException(
                    lines.position(), "Blocks are nested more than " + SourceLimits.NESTING_MAX + " deep.");
        }
        if (depth > 1 && block.containsLeaseKeyword()) { // Otherwise the rest of the file would pass as truncated.
            throw new InvalidFileException(
                    lines.position(),
                    "A lease begins inside the block of " + (scopes.isEmpty() ? start : scopes.peek())
                            + ", which is not closed.");
        }
        if (depth == scopes.size() + 1 && SCOPES.contains(block.keyword(0))) {
            scopes.push(block.position());
            return block;
        }
        while (skipSpace()) {
            if (line.charAt(index) == '}') {
                index++;
                return block;
            }
            DhcpdStatement inner = statement(depth);
            if (inner == null) {
                break;
            }
            block.children().add(inner);
        }
        return null;
    }

    private void count(int chars) {
        length += chars;
        if (length > SourceLimits.ROW_CHARS_MAX) {
            throw new InvalidFileException(
                    start == null ? lines.position() : start,
                    "The block is longer than " + SourceLimits.ROW_CHARS_MAX + " characters.");
        }
    }

    private void skipWord() {
        while (index < line.length() && !isSpace(line.charAt(index)) && ";{}\"#".indexOf(line.charAt(index)) < 0) {
            index++;
        }
    }

    /** Reads a string after its opening quote, and returns it with its quotes. Returns null if the file ends in it. */
    private @Nullable String string() throws IOException {
        RowPosition position = lines.position();
        StringBuilder text = new StringBuilder("\"");
        while (true) {
            int from = index;
            while (index < line.length() && line.charAt(index) != '"') {
                index += line.charAt(index) == '\\' ? 2 : 1;
            }
            if (index < line.length()) {
                count(++index - from + 2);
                return text.append(line, from, index).toString();
            }
            if (!allowsMultilineStrings) {
                if (skipSpace()) {
                    throw new InvalidFileException(position, "A quote is not closed.");
                }
                return null;
            }
            count(index - from + 1);
            text.append(line, from, line.length()).append('\n');
            if (!nextLine()) {
                return null;
            }
        }
    }

    private boolean nextLine() throws IOException {
        String next = lines.next();
        line = next == null ? "" : next;
        index = 0;
        return next != null;
    }

    /** Moves past white space, commas and comments. Returns false at the end of the file. */
    private boolean skipSpace() throws IOException {
        while (true) {
            while (index < line.length() && isSpace(line.charAt(index))) {
                index++;
            }
            if (index < line.length() && line.charAt(index) != '#') {
                return true;
            }
            if (!nextLine()) {
                return false;
            }
        }
    }

    private static boolean isSpace(char c) {
        return c <= ' ' || c == ',';
    }
}
