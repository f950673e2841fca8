package io.nexus.cli.transfer.source;

import io.nexus.cli.common.FileErrors;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Lets a stream, such as standard input or a named pipe, be read several times. It copies the bytes that were read to a
 * temporary file, which only the user can read. On POSIX systems that file has no name once it is open, so no password
 * of the input outlives the process.
 */
public final class RepeatableSource implements Closeable {
    private final InputStream in;
    private final Path file;
    private final FileChannel copy;
    private long copied;
    private boolean isAtEnd;

    public RepeatableSource(InputStream in) throws IOException {
        this.in = in;
        this.file = Files.createTempFile("nexus-import", null);
        this.copy = FileChannel.open(
                file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Opens the stream from its start, as {@link SourceFile#of} does. */
    public SourceFile open(@Nullable Charset encoding) throws IOException {
        return SourceFile.of(new Pass(), encoding);
    }

    @Override
    public void close() throws IOException {
        try (in) {
            copy.close();
        }
    }

    /** Reads the copy, and then extends it from the stream. */
    private final class Pass extends InputStream {
        private long position;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = position < copied
                    ? copy.read(ByteBuffer.wrap(bytes, offset, length), position)
                    : readAndCopy(bytes, offset, length);
            position += Math.max(0, count);
            return count;
        }

        private int readAndCopy(byte[] bytes, int offset, int length) throws IOException {
            int count = isAtEnd ? -1 : in.read(bytes, offset, length);
            isAtEnd = count < 0;
            ByteBuffer fresh = ByteBuffer.wrap(bytes, offset, Math.max(0, count));
            try {
                while (fresh.hasRemaining()) {
                    copied += copy.write(fresh, copied);
                }
            } catch (IOException e) {
                throw FileErrors.cannotWrite(file, e);
            }
            return count;
        }
    }
}
