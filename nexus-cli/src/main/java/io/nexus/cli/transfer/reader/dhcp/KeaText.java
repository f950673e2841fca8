package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.SourceFile;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns Kea's extended JSON into plain JSON. It removes the three kinds of comment, replaces each
 * {@code <?include "FILE"?>} with the text of the file, and ends every line with LF.
 */
final class KeaText extends Reader {
    private static final Pattern INCLUDE = Pattern.compile("\\?\\s*+include\\s*+\"([^\"]++)\"\\s*+\\?");
    private static final int DIRECTIVE_CHARS_MAX = 4_096;

    private final IncludedFiles includes;
    /** The files whose reading an include has interrupted, innermost first. */
    private final Deque<Input> suspended = new ArrayDeque<>();
    /** The origin of each line of the output at which the text changes to another file. */
    private final NavigableMap<Long, RowPosition> origins = new TreeMap<>(Map.of(1L, RowPosition.ofLine(1)));

    private Input input;
    private long outputLine = 1;
    private boolean isInString;
    private boolean isEscaped;
    private boolean isInBlockComment;

    KeaText(SourceFile file, IncludedFiles includes) {
        this.input = new Input(file, "");
        this.includes = includes;
    }

    /** Returns the file and line from which a line of the output stems. */
    RowPosition position(long line) {
        Map.Entry<Long, RowPosition> origin = Objects.requireNonNull(origins.floorEntry(Math.max(1, line)));
        return new RowPosition(
                origin.getValue().file(), origin.getValue().line() + Math.max(1, line) - origin.getKey());
    }

    @Override
    public int read(char[] chars, int offset, int length) throws IOException {
        for (int i = 0; i < length; i++) {
            int c = next();
            if (c < 0) {
                return i == 0 ? -1 : i;
            }
            outputLine += c == '\n' ? 1 : 0;
            chars[offset + i] = (char) c;
        }
        return length;
    }

    /** Closes the included files. The imported file stays open. */
    @Override
    public void close() throws IOException {
        while (!suspended.isEmpty()) {
            resume();
        }
    }

    private int next() throws IOException {
        int c = input.read();
        if (c < 0) {
            if (isInBlockComment) {
                throw new InvalidFileException(input.position(), "The file ends inside a comment.");
            }
            if (suspended.isEmpty()) {
                return -1;
            }
            resume();
            return changeOrigin();
        }
        if (isInString) {
            isInString = isEscaped || c != '"';
            isEscaped = !isEscaped && c == '\\';
            return c;
        }
        if (isInBlockComment) {
            isInBlockComment = c != '*' || !input.skip('/');
            return c == '\n' ? c : ' ';
        }
        if (c == '#' || (c == '/' && input.skip('/'))) {
            while (c >= 0 && c != '\n') {
                c = input.read();
            }
            return c < 0 ? ' ' : c;
        }
        if (c == '/' && input.skip('*')) {
            isInBlockComment = true;
            return ' ';
        }
        isInString = c == '"';
        return c == '<' ? include() : c;
    }

    private int include() throws IOException {
        RowPosition position = input.position();
        StringBuilder directive = new StringBuilder();
        for (int c = input.read(); c >= 0 && c != '>' && directive.length() < DIRECTIVE_CHARS_MAX; c = input.read()) {
            directive.append((char) c);
        }
        Matcher include = INCLUDE.matcher(directive);
        if (!include.matches()) {
            throw new InvalidFileException(position, "The directive is not like <?include \"FILE\"?>.");
        }
        SourceFile file = includes.open(position, include.group(1));
        if (file == null) { // The rest cannot be parsed reliably, because the file may hold any part of the JSON.
            throw new InvalidFileException(
                    position,
                    "The included file " + TerminalText.quote(include.group(1))
                            + " cannot be read. Put a copy next to the imported file, or import the output of config-get.");
        }
        suspended.push(input);
        input = new Input(file, includes.name());
        return changeOrigin();
    }

    private void resume() throws IOException {
        SourceFile finished = input.file;
        input = suspended.pop();
        includes.close(finished);
    }

    /** Begins a new line of the output, so that each line has one origin. */
    private int changeOrigin() {
        origins.put(outputLine + 1, input.position());
        return '\n';
    }

    /** The characters of one file, with LF for every line break. */
    private static final class Input {
        private final SourceFile file;
        private final String name;
        private final char[] buffer = new char[1 << 13];
        private int index;
        private int length;
        private long line = 1;

        Input(SourceFile file, String name) {
            this.file = file;
            this.name = name;
        }

        RowPosition position() {
            return new RowPosition(name, line);
        }

        int read() throws IOException {
            int c = fill() ? buffer[index++] : -1;
            if (c == '\r') {
                skip('\n');
            } else if (c != '\n') {
                return c;
            }
            line++;
            return '\n';
        }

        /** Consumes the next character if it is the expected one. */
        boolean skip(char expected) throws IOException {
            boolean isNext = fill() && buffer[index] == expected;
            index += isNext ? 1 : 0;
            return isNext;
        }

        private boolean fill() throws IOException {
            if (index == length) {
                index = 0;
                length = Math.max(0, file.text().read(buffer));
            }
            return index < length;
        }
    }
}
