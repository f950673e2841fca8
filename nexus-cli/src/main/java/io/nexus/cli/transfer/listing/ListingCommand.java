package io.nexus.cli.transfer.listing;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.source.LineReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs the program that prints a BNG's sessions, without a shell and without input. */
public final class ListingCommand {
    private final List<String> command;
    private final long timeoutSeconds;
    private final String endText;
    private final boolean isUnattended;

    /**
     * Creates a command whose error output goes to that of this process.
     *
     * @param endText the text with which a whole listing ends; empty if the exit code decides
     */
    public ListingCommand(List<String> command, long timeoutSeconds, String endText) {
        this(command, timeoutSeconds, endText, false);
    }

    /** Returns a command that may run beside others. Only the end of its error output is shown, as part of a failure's message. */
    public static ListingCommand unattended(List<String> command, long timeoutSeconds, String endText) {
        return new ListingCommand(command, timeoutSeconds, endText, true);
    }

    private ListingCommand(List<String> command, long timeoutSeconds, String endText, boolean isUnattended) {
        this.isUnattended = isUnattended;
        this.command = List.copyOf(command);
        this.timeoutSeconds = timeoutSeconds;
        this.endText = endText;
    }

    /** Returns the program's standard output, or throws a {@link CommandException} if the program fails. */
    public byte[] run() throws IOException, InterruptedException {
        Process process;
        try {
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectError(isUnattended ? ProcessBuilder.Redirect.PIPE : ProcessBuilder.Redirect.INHERIT);
            // The command talks to a router, so it gets no key, token or profile of Nexus.
            builder.environment().keySet().removeIf(name -> name.startsWith("NEXUS_"));
            process = builder.start();
        } catch (IOException e) {
            throw failed("did not start: " + e.getMessage());
        }
        ErrorOutputTail errors = ErrorOutputTail.read(process.getErrorStream());
        FutureTask<byte[]> output = new FutureTask<>(() -> {
            byte[] bytes = process.getInputStream().readNBytes(SessionListing.BYTES_MAX + 1);
            if (bytes.length > SessionListing.BYTES_MAX) {
                throw new IOException("it printed more than 32 MiB");
            }
            int exitCode = process.waitFor();
            if (endText.isEmpty() ? exitCode != 0 : !hasEndText(bytes)) {
                throw new IOException((endText.isEmpty()
                                ? ""
                                : "its output does not end with " + TerminalText.quote(endText) + ", and ")
                        + "its exit code is " + exitCode + errors.inParentheses());
            }
            return bytes;
        });
        try {
            process.getOutputStream().close();
            Thread reader = new Thread(output, "listing-reader");
            reader.setDaemon(true);
            reader.start();
            return output.get(timeoutSeconds, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw failed(
                    "failed: " + Objects.requireNonNullElse(e.getCause(), e).getMessage());
        } catch (TimeoutException e) {
            throw failed("did not end within " + timeoutSeconds + " s" + errors.inParentheses()
                    + ". Check that the BNG is reachable, turn its pager off, or raise "
                    + (isUnattended ? "command_timeout or the period" : "--command-timeout"));
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    /** A prompt or a farewell may follow the text. An address may not, because a terminal can echo all its input before the rows. */
    private boolean hasEndText(byte[] output) {
        String text = LineReader.withoutColours(new String(output, StandardCharsets.UTF_8));
        int start = text.lastIndexOf(endText);
        return start >= 0 && SessionListing.addressesIn(text.substring(start)).isEmpty();
    }

    private static CommandException failed(String how) {
        return new CommandException(ExitCode.FAILED, "The command " + how + ". Nothing was changed.");
    }
}
