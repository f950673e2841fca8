package io.nexus.cli.transfer.source;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a stream in one pass, and refuses invalid bytes with their line.
 *
 * <p>Without a known encoding, the first byte outside ASCII decides between UTF-8 and Windows-1252, which agree on all
 * bytes before it. Later bytes that contradict the decision are refused.
 */
final class TextDecoder extends Reader {
    private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");
    private static final String REMEDY = " Name the file's encoding with --encoding, or convert the file to UTF-8.";

    private final InputStream in;
    private final boolean isDetecting;
    private final ByteBuffer bytes = ByteBuffer.allocate(1 << 14).flip();
    private final CharBuffer chars = CharBuffer.allocate(1 << 14).flip();
    private CharsetDecoder decoder;
    private boolean isInputEnded;
    private long line = 1;
    private char previous;
    private long firstNonAsciiLine;

    /** In Windows-1252, the number of bytes that would complete a UTF-8 sequence. */
    private int missingContinuations;

    TextDecoder(InputStream in, @Nullable Charset encoding) {
        this.in = in;
        this.isDetecting = encoding == null;
        this.decoder = (encoding == null ? StandardCharsets.UTF_8 : encoding).newDecoder();
    }

    Charset encoding() {
        return decoder.charset();
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        while (!chars.hasRemaining()) {
            if (isInputEnded && !bytes.hasRemaining()) {
                return -1;
            }
            fill();
            decode();
        }
        int count = Math.min(length, chars.remaining());
        chars.get(buffer, offset, count);
        return count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    private void fill() throws IOException {
        bytes.compact();
        if (!isInputEnded && bytes.hasRemaining()) {
            int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
            isInputEnded = count < 0;
            bytes.position(bytes.position() + Math.max(0, count));
        }
        bytes.flip();
    }

    private void decode() {
        boolean isFallback = isDetecting && encoding().equals(WINDOWS_1252);
        chars.clear();
        CoderResult result = decoder.decode(bytes, chars, isInputEnded);
        chars.flip();
        char[] decoded = chars.array();
        for (int i = 0; i < chars.limit(); i++) {
            char c = decoded[i];
            if (c == '\r' || (c == '\n' && previous != '\r')) {
                line++;
            } else if (c >= 0x80 && firstNonAsciiLine == 0) {
                firstNonAsciiLine = line;
            }
            previous = c;
            if (isFallback) {
                checkNotUtf8(bytes.get(i) & 0xff); // One byte is one character, and the buffer was compacted.
            }
        }
        if (!result.isError()) {
            return;
        }
        if (!isDetecting) {
            throw invalid("The text is not valid " + encoding().name() + ".");
        }
        if (isFallback) {
            throw invalid("The text is neither UTF-8 nor Windows-1252.");
        }
        if (firstNonAsciiLine > 0) {
            throw invalid("The file mixes encodings: this line is not UTF-8, but line " + firstNonAsciiLine + " is.");
        }
        decoder = WINDOWS_1252.newDecoder();
    }

    private void checkNotUtf8(int value) {
        if (missingContinuations > 0 && (value & 0xc0) == 0x80) {
            if (--missingContinuations == 0) {
                throw invalid("The file mixes encodings: this line has UTF-8, but line " + firstNonAsciiLine
                        + " is not UTF-8.");
            }
        } else {
            missingContinuations = value < 0xc2 || value > 0xf4 ? 0 : value < 0xe0 ? 1 : value < 0xf0 ? 2 : 3;
        }
    }

    private InvalidFileException invalid(String cause) {
        return new InvalidFileException(RowPosition.ofLine(line), cause + REMEDY);
    }
}
