package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.SourceLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Splits a dhcpd lease file into statements, each of which ends with a semicolon or with a block in braces. */
final class DhcpdParser {
    private final LineReader lines;
    private String line = "";
    private int index;
    private int length;
    private @Nullable RowPosition start;

    DhcpdParser(LineReader lines) {
        this.lines = lines;
    }

    /** Returns the next top-level statement, or null at the end of the file. */
    @Nullable
    DhcpdStatement next() throws IOException {
        start = null;
        length = 0;
        if (!skipSpace()) {
            return null;
        }
        start = lines.position();
        return statement(0);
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
            switch (line.charAt(index++)) {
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
                    if (!skipString()) {
                        return null;
                    }
                }
                default -> skipWord();
            }
            count(index - from + 1);
            words.add(line.substring(from, index));
        }
        return null;
    }

    private @Nullable DhcpdStatement block(DhcpdStatement block, int depth) throws IOException {
        if (depth > SourceLimits.NESTING_MAX) {
            throw new InvalidFileException(
                    lines.position(), "Blocks are nested more than " + SourceLimits.NESTING_MAX + " deep.");
        }
        if (depth > 1 && block.containsLeaseKeyword()) { // Otherwise the rest of the file would pass as truncated.
            throw new InvalidFileException(
                    lines.position(), "A lease begins inside the block of " + start + ", which is not closed.");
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

    /** Moves past the closing quote. Returns false if the file ends before it. */
    private boolean skipString() throws IOException {
        for (; index < line.length(); index++) {
            if (line.charAt(index) == '\\') {
                index++;
            } else if (line.charAt(index) == '"') {
                index++;
                return true;
            }
        }
        RowPosition position = lines.position();
        if (skipSpace()) {
            throw new InvalidFileException(position, "A quote is not closed.");
        }
        return false;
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
            String next = lines.next();
            line = next == null ? "" : next;
            index = 0;
            if (next == null) {
                return false;
            }
        }
    }

    private static boolean isSpace(char c) {
        return c <= ' ' || c == ',';
    }
}
