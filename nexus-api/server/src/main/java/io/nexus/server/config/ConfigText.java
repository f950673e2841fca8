package io.nexus.server.config;

import io.nexus.cluster.common.TextInput;
import io.nexus.statemachine.model.Parsed;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the text of a configuration file, which is UTF-8 unless it has a byte order mark. */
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
            return Parsed.bad("it is larger than %d KiB, the limit for this file", bytesMax >> 10);
        }
        // NUL stands for invalid bytes, because it is also the sign of UTF-16 without a byte order mark.
        String text = TextInput.decode(bytes, '\0');
        int invalid = text.indexOf('\0');
        return invalid < 0
                ? Parsed.ok(text)
                : Parsed.bad(
                        "line %d is not UTF-8 text; save the file as UTF-8",
                        text.substring(0, invalid + 1).lines().count());
    }
}
