package io.nexus.api.client.security;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/**
 * A value that is decoded from small files, and decoded again when their content has changed. While the files are
 * invalid, as they are halfway through a rotation, the last valid value stays in use. Thread-safe.
 */
final class ReloadingFiles<T> {
    private static final int FILE_BYTES_MAX = 1 << 20;

    private final List<Path> files;
    private final Function<List<String>, T> decoder;
    private List<String> contents;
    private T value;
    private String lastProblem = "";

    /**
     * Reads the files for the first time.
     *
     * @param decoder throws {@link IllegalArgumentException} if the contents are invalid
     * @throws IllegalArgumentException if a file is unreadable or invalid
     */
    ReloadingFiles(List<Path> files, Function<List<String>, T> decoder) {
        this.files = files;
        this.decoder = decoder;
        this.contents = readAll(files);
        this.value = decoder.apply(contents);
    }

    /** Reads the files and returns the current value. */
    synchronized T get() {
        try {
            List<String> current = readAll(files);
            if (!current.equals(contents)) {
                value = decoder.apply(current);
                contents = current;
            }
            lastProblem = "";
        } catch (IllegalArgumentException e) {
            String problem = String.valueOf(e.getMessage());
            if (!problem.equals(lastProblem)) {
                lastProblem = problem;
                System.getLogger(ReloadingFiles.class.getName())
                        .log(System.Logger.Level.WARNING, problem + " The client keeps using the previous content.");
            }
        }
        return value;
    }

    private static List<String> readAll(List<Path> files) {
        return files.stream().map(ReloadingFiles::read).toList();
    }

    private static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
            if (bytes.length > FILE_BYTES_MAX) {
                throw new IOException("it is larger than 1 MiB");
            }
            return new String(bytes, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            String problem = e instanceof NoSuchFileException
                    ? "no such file"
                    : e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
            throw new IllegalArgumentException("Cannot read " + file + ": " + problem + ".", e);
        }
    }
}
