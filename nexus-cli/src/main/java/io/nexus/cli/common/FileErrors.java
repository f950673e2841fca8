package io.nexus.cli.common;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Describes the failures of file operations, which are no defects of Nexus and therefore get no stack trace. */
public final class FileErrors {
    private FileErrors() {}

    /** Adds the destination to a failure, because the JDK's message for a full disk does not name the file. */
    public static IOException cannotWrite(Path destination, IOException cause) {
        return new IOException("Cannot write " + destination + ": " + describe(cause), cause);
    }

    /** Returns the message of a failure. The JDK's messages for the most common ones consist of the path alone. */
    public static String describe(IOException failure) {
        String message = failure.getMessage();
        if (failure instanceof NoSuchFileException) {
            return message + ": No such file or directory";
        }
        if (failure instanceof AccessDeniedException) {
            return message + ": Permission denied";
        }
        if (failure instanceof FileAlreadyExistsException) {
            return message + ": File exists";
        }
        return message == null ? failure.toString() : message;
    }
}
