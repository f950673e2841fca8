package io.nexus.cli.transfer;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.Consumer;

/** Replaces a file atomically: it writes a temporary sibling and renames that over the target. */
public final class AtomicFile {
    private AtomicFile() {}

    /**
     * Writes the file.
     *
     * @param content writes the content; if it throws, the old file stays in place
     */
    public static void write(Path path, Consumer<PrintWriter> content) throws IOException {
        Path temporary = path.resolveSibling(path.getFileName() + ".part");
        try {
            try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(temporary, StandardCharsets.UTF_8))) {
                content.accept(out);
                if (out.checkError()) {
                    throw new IOException("Cannot write " + temporary + ". The disk may be full.");
                }
            }
            Files.move(temporary, path, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
