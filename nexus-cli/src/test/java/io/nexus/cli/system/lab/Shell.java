package io.nexus.cli.system.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Small commands of the machine. They end by themselves, soon. */
public final class Shell {
    private static final long LIMIT_SECONDS = 60;

    private Shell() {}

    /** What it printed; fails if it failed. */
    public static String run(String... command) {
        Ended ended = end(command);
        if (ended.code != 0) {
            throw new IllegalStateException(String.join(" ", command) + ": " + ended.output.strip());
        }
        return ended.output;
    }

    /** What went wrong; empty: nothing. */
    public static Optional<String> attempt(String... command) {
        try {
            run(command);
            return Optional.empty();
        } catch (IllegalStateException | UncheckedIOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private record Ended(int code, String output) {}

    private static Ended end(String... command) {
        try {
            Process process = new ProcessBuilder(List.of(command))
                    .redirectErrorStream(true)
                    .start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IllegalStateException(String.join(" ", command) + ": does not end");
            }
            return new Ended(process.exitValue(), output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
