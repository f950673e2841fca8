package io.nexus.server.config;

import io.nexus.statemachine.model.Parsed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.function.Function;

/** Reads the files that hold RADIUS shared secrets. A byte order mark and line ends are not part of a secret. */
final class SecretFile {
    private static final int BYTES_MAX = 4 << 10;

    private SecretFile() {}

    /** Reads a file whose only line is the secret. */
    static Parsed<SharedSecret> read(Path directory, String name) {
        return load(directory, name, BYTES_MAX, SecretFile::parse);
    }

    static Parsed<SecretTable> readTable(Path directory, String name) {
        return load(directory, name, SecretTable.BYTES_MAX, SecretTable::parse);
    }

    /**
     * A problem never repeats {@code name}, because an operator may have written the secret in its place.
     *
     * @param name the file's path, which is absolute or relative to {@code directory}
     */
    private static <T> Parsed<T> load(Path directory, String name, int bytesMax, Function<String, Parsed<T>> parser) {
        try {
            Path file = directory.resolve(name);
            if (!Files.readAttributes(file, BasicFileAttributes.class).isRegularFile()) {
                return Parsed.bad("expected a regular file, got a directory, pipe or device");
            }
            Parsed<String> text = ConfigText.read(file, bytesMax);
            return text.isOk()
                    ? parser.apply(text.get())
                    : Parsed.bad("the file is unusable: %s", String.valueOf(text.problem()));
        } catch (NoSuchFileException | InvalidPathException e) {
            return Parsed.bad(
                    "no such file; give the path of a file that holds the secret, absolute or relative to %s",
                    directory);
        } catch (AccessDeniedException e) {
            return Parsed.bad("permission denied; let the user %s read the file", System.getProperty("user.name"));
        } catch (IOException e) {
            return Parsed.bad(
                    "the file cannot be read (%s); check its path", e.getClass().getSimpleName());
        }
    }

    private static Parsed<SharedSecret> parse(String text) {
        var lines = text.lines().filter(line -> !line.isBlank()).toList();
        if (lines.size() != 1) {
            return Parsed.bad(
                    "the file %s; write only the secret into it, on one line",
                    lines.isEmpty() ? "is empty" : "has " + lines.size() + " lines");
        }
        String secret = lines.get(0);
        return secret.equals(secret.strip())
                ? Parsed.ok(new SharedSecret(secret.getBytes(StandardCharsets.UTF_8)))
                : Parsed.bad("the secret begins or ends with white space; remove that from the file");
    }
}
