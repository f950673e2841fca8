package io.nexus.cli.transfer.source;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The decoded text of a file or of standard input, which can be read once. */
public final class SourceFile implements Closeable {
    private static final int HEAD_CHARS = 1 << 16;

    private final @Nullable Path path;
    private final BufferedReader text;
    private final String head;

    private SourceFile(@Nullable Path path, InputStream bytes) throws IOException {
        this.path = path;
        this.text = new BufferedReader(new InputStreamReader(bytes, StandardCharsets.UTF_8.newDecoder()));
        text.mark(HEAD_CHARS);
        char[] chars = new char[HEAD_CHARS];
        int length = 0;
        for (int read = 0; read >= 0 && length < HEAD_CHARS; read = text.read(chars, length, HEAD_CHARS - length)) {
            length += read;
        }
        text.reset();
        this.head = new String(chars, 0, length);
    }

    public static SourceFile open(Path path) throws IOException {
        return new SourceFile(path, Files.newInputStream(path));
    }

    public static SourceFile of(InputStream bytes) throws IOException {
        return new SourceFile(null, bytes);
    }

    /** Returns the file's path, or null for standard input. */
    public @Nullable Path path() {
        return path;
    }

    /** Returns the first 65,536 characters, for format detection. */
    public String head() {
        return head;
    }

    /** Returns the whole text from its start. */
    public Reader text() {
        return text;
    }

    @Override
    public void close() throws IOException {
        text.close();
    }
}
