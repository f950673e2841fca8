package io.nexus.server.config;

import io.nexus.statemachine.model.Parsed;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the text of a configuration file, which is UTF-8, or UTF-16 with a byte order mark. */
public final class ConfigText {
    private static final int BYTES_MAX = 256 << 10;

    private ConfigText() {}

    public static Parsed<String> read(Path file) throws IOException {
        return read(file, BYTES_MAX);
    }

    public static Parsed<String> read(Path file, int bytesMax) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(bytesMax + 1);
        }
        if (bytes.length > bytesMax) {
            return Parsed.bad("is larger than %d KiB, the limit for a configuration", bytesMax >> 10);
        }
        int start = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        Charset charset = start == 0xfeff || start == 0xfffe ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        CharBuffer decoded = CharBuffer.allocate(bytes.length);
        boolean isMalformed = charset.newDecoder()
                .decode(ByteBuffer.wrap(bytes), decoded, true)
                .isError();
        String text = decoded.flip().toString();
        // UTF-16 without a byte order mark decodes as UTF-8 with many NUL characters.
        int nul = text.indexOf('\0');
        if (isMalformed || nul >= 0) {
            long line = 1
                    + text.chars()
                            .limit(nul >= 0 ? nul : text.length())
                            .filter(c -> c == '\n')
                            .count();
            return Parsed.bad("line %d is not %s text; save the file as UTF-8", line, charset);
        }
        return Parsed.ok(text);
    }
}
