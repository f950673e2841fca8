package io.nexus.cli.transfer.source;

import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Decompresses gzip, and refuses data that is damaged or exceeds {@link SourceLimits#EXPANSION_MAX}. */
final class GzipStream extends InputStream {
    /** Smaller texts may have any ratio. */
    private static final long UNCHECKED_BYTES = 4 << 20;

    private final InputStream text;
    private long compressedBytes;
    private long textBytes;

    GzipStream(InputStream compressed) throws IOException {
        try {
            text = new GZIPInputStream(new CountingStream(compressed), 1 << 12);
        } catch (ZipException | EOFException e) {
            throw damaged();
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        int count;
        try {
            count = text.read(buffer, offset, length);
        } catch (ZipException | EOFException e) {
            throw damaged();
        }
        textBytes += Math.max(0, count);
        if (textBytes > UNCHECKED_BYTES && textBytes > compressedBytes * SourceLimits.EXPANSION_MAX) {
            throw new InvalidFileException("The gzip file expands to more than " + SourceLimits.EXPANSION_MAX
                    + " times its size. If that is intended, decompress it first.");
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        text.close();
    }

    private static InvalidFileException damaged() {
        return new InvalidFileException("The gzip file is damaged or cut off.");
    }

    private final class CountingStream extends FilterInputStream {
        CountingStream(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int count = super.read(buffer, offset, length);
            compressedBytes += Math.max(0, count);
            return count;
        }

        /** GZIPInputStream looks for a further member only if bytes are available, so a slow pipe would lose it. */
        @Override
        public int available() {
            return 1;
        }
    }
}
