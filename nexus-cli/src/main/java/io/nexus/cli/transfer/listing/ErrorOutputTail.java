package io.nexus.cli.transfer.listing;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;

/** Drains a process's error output on its own thread, and keeps the last line, which usually says why the process failed. */
final class ErrorOutputTail {
    private static final int CHARACTERS_MAX = 200;

    /** A child of the process, such as a shared SSH connection, may keep the stream open after the process has ended. */
    private static final long END_TIMEOUT_MILLIS = 500;

    private final Thread reader;
    private volatile String tail = "";

    private ErrorOutputTail(InputStream stream) {
        reader = new Thread(() -> drain(stream), "listing-error-reader");
        reader.setDaemon(true);
    }

    static ErrorOutputTail read(InputStream stream) {
        ErrorOutputTail errors = new ErrorOutputTail(stream);
        errors.reader.start();
        return errors;
    }

    private void drain(InputStream stream) {
        char[] buffer = new char[8_192];
        String text = "";
        try (Reader in = new InputStreamReader(stream, StandardCharsets.UTF_8)) {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                text += new String(buffer, 0, count);
                text = text.substring(Math.max(0, text.length() - CHARACTERS_MAX));
                tail = text;
            }
        } catch (IOException e) {
            // Killing the process closes the stream. The text that was read until then stays.
        }
    }

    /** Returns the last line of a process that has ended, in the form " (line)", or "" if there is none. */
    String inParentheses() throws InterruptedException {
        reader.join(END_TIMEOUT_MILLIS);
        return tail.lines()
                .filter(line -> !line.isBlank())
                .reduce((earlier, later) -> later)
                .map(line -> " (" + line.strip() + ")")
                .orElse("");
    }
}
