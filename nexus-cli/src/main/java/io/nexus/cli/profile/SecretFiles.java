package io.nexus.cli.profile;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cluster.common.ApiKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

/** Reads the small files that may hold an API key. */
final class SecretFiles {
    private static final int BYTES_MAX = 64 << 10;

    private SecretFiles() {}

    /**
     * Returns the file's text.
     *
     * @param description the kind of file, for error messages
     */
    static String read(Path file, String description) {
        String problem;
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length <= BYTES_MAX) {
                return new String(bytes, StandardCharsets.UTF_8);
            }
            problem = "it is larger than " + (BYTES_MAX >> 10) + " KiB";
        } catch (NoSuchFileException e) {
            problem = "no such file";
        } catch (AccessDeniedException e) {
            problem = "permission denied";
        } catch (IOException e) {
            problem = String.valueOf(e.getMessage());
        }
        // A user may have passed the key itself in place of the file name.
        throw new CommandException(
                ExitCode.USAGE, ApiKeys.redact("Cannot read the " + description + " " + file + ": " + problem + "."));
    }

    /** Returns true if the mode of a regular file lets its group or all users read it. */
    static boolean isReadableByOthers(Path file) {
        try {
            Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
            return Files.isRegularFile(file)
                    && (mode.contains(PosixFilePermission.GROUP_READ)
                            || mode.contains(PosixFilePermission.OTHERS_READ));
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }
}
