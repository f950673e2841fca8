package io.nexus.cli.command.data;

import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.command.option.NonEmptyConverter;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.transfer.listing.ListingCommand;
import io.nexus.cli.transfer.listing.SessionListing;
import io.nexus.cli.transfer.source.InvalidFileException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The input of {@code nexus bng sync}: a BNG, and the output of a command or a file with its age. */
final class ListingSource {
    @Parameters(
            index = "0",
            paramLabel = "BNG",
            converter = NonEmptyConverter.class,
            description = "NAS-Identifier, NAS address or source address that only this BNG has.")
    String bng = "";

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description =
                    "Command that prints the BNG's sessions, after `--`. It runs without a shell and without input.")
    List<String> command = new ArrayList<>();

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Read the session table from a file, or with - from standard input. Needs --as-of.")
    @Nullable
    String file;

    @Option(
            names = "--as-of",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            description =
                    "How long ago the BNG began to print the session table, such as 10m; less than a day. Too much is safe, and too little is not.")
    @Nullable
    Long ageSeconds;

    @Option(
            names = "--command-timeout",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            description = "Time limit for the command. Default: 5m.")
    long timeoutSeconds = 300;

    @Option(
            names = "--ends-with",
            paramLabel = "TEXT",
            description =
                    "Text with which the command's whole output ends, such as the echo of `quit`. It decides instead of the exit code.")
    String endText = "";

    /** Checks the options, and returns the age of the listing in seconds, which grows while the tokens are taken. */
    IntSupplier age() throws IOException {
        if (command.isEmpty() == (file == null)) {
            throw usage("Give either a command after `--`, or --file.");
        }
        if (file != null && !endText.isEmpty()) {
            throw usage("--ends-with needs a command, because it replaces the command's exit code.");
        }
        if (file != null && ageSeconds == null) {
            throw usage("--file needs --as-of, because the session table says nothing about later sessions.");
        }
        long age = ageSeconds == null ? 0 : ageSeconds;
        if (file != null && !file.equals("-")) {
            if (!Files.isReadable(Path.of(file)) || Files.isDirectory(Path.of(file))) {
                throw usage("The file " + file + " cannot be read.");
            }
            // A listing is at least as old as its file.
            age = Math.max(
                    age,
                    Duration.between(Files.getLastModifiedTime(Path.of(file)).toInstant(), Instant.now())
                                    .toSeconds()
                            + 1);
        }
        if (age >= TimeUnit.DAYS.toSeconds(1)) {
            throw usage("The session table must be less than a day old. List the sessions again.");
        }
        int initial = (int) age;
        long startNanos = System.nanoTime();
        return () ->
                initial + (file == null ? 0 : (int) TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos));
    }

    SessionListing read() throws IOException, InterruptedException {
        try (InputStream bytes = file == null
                ? new ByteArrayInputStream(new ListingCommand(command, timeoutSeconds, endText).run())
                : file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
            return new SessionListing(bytes);
        } catch (InvalidFileException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    private static CommandException usage(String message) {
        return new CommandException(ExitCode.USAGE, message);
    }
}
