package io.nexus.cli.transfer.source;

import java.io.IOException;
import java.io.Reader;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads lines that end with LF, CR LF or CR, and refuses one above {@link SourceLimits#ROW_CHARS_MAX}. */
public final class LineReader {
    private static final Pattern COLOUR_CODE = Pattern.compile("\\e(?:\\[[0-9;:]*+[mK]|\\(B)");

    private final Reader in;
    private final String file;
    private final char[] buffer = new char[1 << 14];
    private int index;
    private int length;
    private long line;
    private boolean isAfterCarriageReturn;

    /**
     * Creates a reader at line 1.
     *
     * @param file as in {@link RowPosition}
     */
    public LineReader(Reader in, String file) {
        this.in = in;
        this.file = file;
    }

    /** Returns the position of the line that {@link #next} returned last. */
    public RowPosition position() {
        return new RowPosition(file, line);
    }

    /** Returns the next line without its terminator and colour codes, or null at the end of the input. */
    public @Nullable String next() throws IOException {
        if (isAfterCarriageReturn && fill() && buffer[index] == '\n') {
            index++;
        }
        isAfterCarriageReturn = false;
        if (!fill()) {
            return null;
        }
        line++;
        StringBuilder text = new StringBuilder();
        do {
            int start = index;
            while (index < length && buffer[index] != '\n' && buffer[index] != '\r') {
                index++;
            }
            text.append(buffer, start, index - start);
            if (text.length() > SourceLimits.ROW_CHARS_MAX) {
                throw new InvalidFileException(
                        position(), "The line is longer than " + SourceLimits.ROW_CHARS_MAX + " characters.");
            }
            if (index < length) {
                isAfterCarriageReturn = buffer[index++] == '\r';
                break;
            }
        } while (fill());
        return withoutColours(text.toString());
    }

    /** Removes a terminal's colour codes, such as those of {@code grep --color}, which would hide a keyword. */
    public static String withoutColours(String line) {
        return line.indexOf('\033') < 0 ? line : COLOUR_CODE.matcher(line).replaceAll("");
    }

    private boolean fill() throws IOException {
        if (index == length) {
            index = 0;
            length = Math.max(0, in.read(buffer));
        }
        return index < length;
    }
}
