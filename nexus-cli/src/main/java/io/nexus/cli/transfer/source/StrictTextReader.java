package io.nexus.cli.transfer.source;

import io.nexus.cluster.common.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.Charset;

/** Reads the text of an import, and refuses bytes that are invalid in its encoding with their line. */
final class StrictTextReader extends Reader {
    /** A low surrogate, which valid text has only after a high surrogate. */
    private static final char INVALID = 0xdc00;

    private final TextInput input;
    private final String file;
    private long line = 1;
    private char previous;

    /** @param file as in {@link RowPosition} */
    StrictTextReader(InputStream bytes, Charset unmarked, String file) throws IOException {
        this.input = TextInput.open(bytes, unmarked, INVALID);
        this.file = file;
    }

    Charset encoding() {
        return input.encoding();
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        int count = input.reader().read(buffer, offset, length);
        for (int i = offset; i < offset + count; i++) {
            char c = buffer[i];
            if (c == INVALID && !Character.isHighSurrogate(previous)) {
                throw new InvalidFileException(
                        new RowPosition(file, line),
                        "The text is not valid " + encoding()
                                + ". Save the file as UTF-8, or name its encoding with --encoding."
                                + " For example, Excel's plain CSV needs --encoding windows-1252 for Western European"
                                + " languages, and --encoding windows-1251 for Cyrillic.");
            }
            line += c == '\r' || (c == '\n' && previous != '\r') ? 1 : 0;
            previous = c;
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        input.reader().close();
    }
}
