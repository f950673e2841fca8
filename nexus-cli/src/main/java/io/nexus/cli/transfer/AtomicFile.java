package io.nexus.cli.transfer;

import io.nexus.cli.common.FileErrors;
import io.nexus.statemachine.files.PrivateFiles;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;

/** Writes the output file of a command, so that only its owner can read it and nobody sees it half written. */
public final class AtomicFile {
    private AtomicFile() {}

    /**
     * Writes a temporary sibling and renames it over the file. A destination such as a FIFO or {@code /dev/stdout} is
     * written directly, because the rename would destroy it.
     *
     * @param content writes the content; if it throws, the old file stays in place
     */
    public static void write(Path path, Consumer<PrintWriter> content) throws IOException {
        try {
            if (PrivateFiles.isStream(path)) {
                append(path, content);
            } else {
                replace(path, content);
            }
        } catch (IOException e) {
            throw FileErrors.cannotWrite(path, e);
        }
    }

    private static void replace(Path path, Consumer<PrintWriter> content) throws IOException {
        Path temporary = path.resolveSibling(path.getFileName() + ".part");
        Files.deleteIfExists(temporary); // Another user may have a leftover file open.
        try {
            append(temporary, content);
            Files.move(temporary, path, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private static void append(Path path, Consumer<PrintWriter> content) throws IOException {
        try (PrintWriter out = new PrintWriter(new BufferedWriter(new OutputStreamWriter(
                PrivateFiles.newOutputStream(path, StandardOpenOption.APPEND), StandardCharsets.UTF_8.newEncoder())))) {
            content.accept(out);
            if (out.checkError()) {
                throw new IOException("the disk may be full.");
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
