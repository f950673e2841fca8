package io.nexus.server.access;

import io.nexus.statemachine.files.PrivateFiles;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;

/**
 * Appends lines to a file. When it is full, the file becomes {@code NAME.1}, the former {@code NAME.1} becomes
 * {@code NAME.2}, and so on. Each append opens the file by name, so an external tool may rotate it too. Not thread-safe.
 */
final class RotatingFile {
    private final Path path;
    private final long maxBytes;
    private final int rotatedFiles;

    /** Creates the file if it is missing, makes it and its rotated files private, and fails if it cannot be written. */
    RotatingFile(Path path, long maxBytes, int rotatedFiles) throws IOException {
        this.path = path.toAbsolutePath();
        this.maxBytes = maxBytes;
        this.rotatedFiles = rotatedFiles;
        open().close();
        for (int number = 1; number <= rotatedFiles; number++) {
            PrivateFiles.restrict(rotated(number));
        }
    }

    void append(List<String> lines) throws IOException {
        int next = 0;
        while (next < lines.size()) {
            if (Files.isRegularFile(path) && Files.size(path) >= maxBytes) {
                rotate();
            }
            try (OutputStream out = open()) {
                long size = Files.size(path);
                do {
                    byte[] line = (lines.get(next++) + "\n").getBytes(StandardCharsets.UTF_8);
                    out.write(line);
                    size += line.length;
                } while (next < lines.size() && size < maxBytes);
            }
        }
    }

    private OutputStream open() throws IOException {
        PrivateFiles.createDirectories(Objects.requireNonNull(path.getParent()));
        return new BufferedOutputStream(PrivateFiles.newOutputStream(path, StandardOpenOption.APPEND));
    }

    private void rotate() throws IOException {
        for (int number = rotatedFiles; number > 0; number--) {
            Path newer = number == 1 ? path : rotated(number - 1);
            if (Files.exists(newer)) {
                Files.move(newer, rotated(number), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private Path rotated(int number) {
        return path.resolveSibling(path.getFileName() + "." + number);
    }
}
