package io.nexus.cli.transfer.source;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The decompressed and decoded text of a file or of standard input, which can be read once. Opening and reading throw
 * {@link InvalidFileException} if the bytes are not text.
 */
public final class SourceFile implements Closeable {
    public static final int HEAD_CHARS = 1 << 16;
    private static final int SIGNATURE_BYTES = 16;

    private final @Nullable Path path;
    private final @Nullable Charset requestedEncoding;
    private final StrictTextReader decoder;
    private final BufferedReader text;
    private final String head;
    private Reader scannedText;
    private @Nullable Function<String, AddressScanner.Listener> listeners;

    private SourceFile(@Nullable Path path, InputStream raw, @Nullable Charset encoding, String name)
            throws IOException {
        this.path = path;
        this.requestedEncoding = encoding;
        InputStream bytes = decompressed(raw);
        FileSignature.checkBytes(peek(bytes));
        this.decoder = new StrictTextReader(bytes, encoding == null ? StandardCharsets.UTF_8 : encoding, name);
        this.text = new BufferedReader(decoder);
        this.scannedText = text;
        text.mark(HEAD_CHARS);
        char[] chars = new char[HEAD_CHARS];
        int length = 0;
        for (int read = 0; read >= 0 && length < HEAD_CHARS; read = text.read(chars, length, HEAD_CHARS - length)) {
            length += read;
        }
        text.reset();
        this.head = new String(chars, 0, length);
        FileSignature.checkText(head);
    }

    public static SourceFile open(Path path) throws IOException {
        return open(path, null);
    }

    /**
     * Opens a file.
     *
     * @param encoding the encoding of a file without a byte order mark, or null for UTF-8
     */
    public static SourceFile open(Path path, @Nullable Charset encoding) throws IOException {
        return open(path, encoding, "");
    }

    private static SourceFile open(Path path, @Nullable Charset encoding, String name) throws IOException {
        if (Files.isDirectory(path)) {
            throw new InvalidFileException(path + " is a directory. Name a file in it.");
        }
        InputStream bytes;
        try {
            bytes = Files.newInputStream(path);
        } catch (NoSuchFileException e) {
            throw new InvalidFileException("The file " + path + " does not exist.");
        } catch (AccessDeniedException e) {
            throw new InvalidFileException("The file " + path + " cannot be read: permission denied.");
        }
        try {
            return new SourceFile(path, bytes, encoding, name);
        } catch (IOException | RuntimeException e) {
            bytes.close();
            throw e;
        }
    }

    /**
     * Reads a stream.
     *
     * @param encoding as in {@link #open(Path, Charset)}
     */
    public static SourceFile of(InputStream bytes, @Nullable Charset encoding) throws IOException {
        return new SourceFile(null, bytes, encoding, "");
    }

    /** Returns the content of a gzip stream, and any other stream unchanged. */
    public static InputStream decompressed(InputStream raw) throws IOException {
        InputStream bytes = new BufferedInputStream(new SequentialStream(raw));
        return FileSignature.isGzip(peek(bytes)) ? new BufferedInputStream(new GzipStream(bytes)) : bytes;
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
        return scannedText;
    }

    /**
     * Reports the addresses in the text as it is read, also those of each {@linkplain #openRelated related file}.
     *
     * @param byFile returns the listener for a file name, which is empty for this file
     */
    public void scan(Function<String, AddressScanner.Listener> byFile) {
        scan(byFile, "");
    }

    private void scan(Function<String, AddressScanner.Listener> byFile, String name) {
        listeners = byFile;
        scannedText = new ScanningReader(text, new AddressScanner(byFile.apply(name)));
    }

    /** Opens a further file of the same import, such as an included or rotated file. The requested encoding applies to it too. */
    public SourceFile openRelated(Path other) throws IOException {
        String name = String.valueOf(other.getFileName());
        SourceFile related = open(other, requestedEncoding, name);
        if (listeners != null) {
            related.scan(listeners, name);
        }
        return related;
    }

    public Charset encoding() {
        return decoder.encoding();
    }

    @Override
    public void close() throws IOException {
        text.close();
    }

    private static byte[] peek(InputStream bytes) throws IOException {
        bytes.mark(SIGNATURE_BYTES);
        byte[] start = bytes.readNBytes(SIGNATURE_BYTES);
        bytes.reset();
        return start;
    }

    /** Hides {@code available()}, which fails on a file channel that cannot seek, such as a named pipe. */
    private static final class SequentialStream extends FilterInputStream {
        SequentialStream(InputStream in) {
            super(in);
        }

        @Override
        public int available() {
            return 0;
        }
    }
}
