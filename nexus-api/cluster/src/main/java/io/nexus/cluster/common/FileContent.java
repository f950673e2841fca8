package io.nexus.cluster.common;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a file of the data directory, and tells a damaged file from one that this process cannot reach. */
public final class FileContent {
    private FileContent() {}

    /**
     * Returns all bytes of the file. Blocks on disk.
     *
     * @throws UnreadableFileException if the file can be opened, but a read fails
     * @throws IOException if the file cannot be opened, as with a missing permission or mount, which is no damage
     */
    public static byte[] read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try {
                in.transferTo(bytes);
            } catch (IOException e) {
                throw new UnreadableFileException(bytes.toByteArray(), e);
            }
            return bytes.toByteArray();
        }
    }
}
