package io.nexus.cli.common;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/**
 * The standard output of a command. A failed write does not interrupt the command, which may be halfway through a change.
 * A command that only lists calls {@link #requireWritable} to end early.
 */
public final class StandardOutput {
    private final FileOutputStream stream;
    private final PrintWriter writer;

    /** Ends a command whose output has failed. {@link #finish} prints the message, if one is due. */
    public static final class WriteFailedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    public StandardOutput(FileOutputStream stream) {
        this.stream = stream;
        // The charset of the locale could turn different names into the same text.
        this.writer = new PrintWriter(stream, true, StandardCharsets.UTF_8);
    }

    public PrintWriter writer() {
        return writer;
    }

    /** Flushes the writer, and ends the command if any write has failed. */
    public static void requireWritable(PrintWriter out) {
        if (out.checkError()) {
            throw new WriteFailedException();
        }
    }

    /** Reports lost output, and returns the process's exit code. A reader such as {@code head} closes its pipe on purpose. */
    public int finish(int exitCode, PrintWriter err) {
        if (!writer.checkError() || isPipe()) {
            return exitCode;
        }
        err.println("error: Cannot write to standard output. The disk may be full.");
        return exitCode == ExitCode.OK.code() ? ExitCode.FAILED.code() : exitCode;
    }

    /** Java does not expose EPIPE, but a pipe or socket has no file position. */
    private boolean isPipe() {
        try {
            return stream.getChannel().position() < 0;
        } catch (IOException notSeekable) {
            return true;
        }
    }
}
