package io.nexus.cli.profile;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cluster.common.ApiKeys;
import io.nexus.server.config.ConfigText;
import io.nexus.statemachine.model.Parsed;
import java.io.IOException;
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
        try {
            Parsed<String> text = ConfigText.read(file, BYTES_MAX);
            if (text.isOk()) {
                return text.get();
            }
            problem = String.valueOf(text.problem());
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
