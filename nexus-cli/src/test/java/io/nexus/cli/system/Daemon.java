package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/** Runs a third-party program in the background, with its output in a log file. */
final class Daemon implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final int PRINTED_LINES = 200;

    private final Path log;
    private final Process process;

    Daemon(Path log, String... command) throws IOException {
        this(log, List.of(command));
    }

    Daemon(Path log, List<String> command) throws IOException {
        this.log = log;
        List<String> resolved = new ArrayList<>(command);
        resolved.set(0, executable(command.get(0)).orElseThrow());
        process = new ProcessBuilder(resolved)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /**
     * Starts a program on a lab's host, in its own PID namespace. {@link #kill} then also kills all its descendants, as a
     * power cut would.
     */
    static Daemon onHost(Lab lab, LabNode host, Path log, String program, String... arguments) throws IOException {
        return onHost(lab.commandOn(host), log, program, arguments);
    }

    /** Does the same on the host that a command prefix enters, such as {@code ip netns exec NAME}. */
    static Daemon onHost(List<String> host, Path log, String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(host);
        command.addAll(List.of("unshare", "--pid", "--mount-proc", "--kill-child"));
        // The shell stays as PID 1, because Linux does not give that process the default signal actions.
        command.addAll(
                List.of("sh", "-c", "\"$@\"; exit", "sh", executable(program).orElseThrow()));
        command.addAll(List.of(arguments));
        return new Daemon(log, command);
    }

    /** Sends SIGTERM to a program that was started {@link #onHost}, and waits for it to exit. */
    void terminateOnHost() {
        process.children().flatMap(ProcessHandle::children).forEach(ProcessHandle::destroy);
        awaitExit();
    }

    static Optional<String> executable(String program) {
        return Stream.of(System.getenv("PATH").split(":"), new String[] {"/usr/sbin"})
                .flatMap(Stream::of)
                .map(path -> Path.of(path, program))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst();
    }

    /** Skips the calling test if a program is missing, or fails it if {@code nexus.radius.required} is true. */
    static void requireInstalled(String... programs) {
        List<String> missing =
                Stream.of(programs).filter(name -> executable(name).isEmpty()).toList();
        if (Boolean.getBoolean("nexus.radius.required")) {
            assertThat(missing).as("missing programs").isEmpty();
        }
        assumeThat(missing).as("SKIPPED: missing programs").isEmpty();
    }

    long pid() {
        return process.pid();
    }

    /** Writes the program's whole standard input. */
    Daemon input(String text) throws IOException {
        try (var input = process.getOutputStream()) {
            input.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return this;
    }

    /** Writes one line to the program's standard input, which stays open. */
    void writeLine(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    String log() {
        try {
            return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the log has the text. If the text does not appear, it stops the program and fails. */
    Daemon awaitLog(String text) {
        try {
            await().pollInterval(Duration.ofMillis(20))
                    .atMost(TIMEOUT)
                    .until(() -> !process.isAlive() || log().contains(text));
        } catch (ConditionTimeoutException e) {
            // The check below fails with the program's output.
        }
        if (!log().contains(text)) {
            close();
            throw failure("The program did not print \"" + text + "\"");
        }
        return this;
    }

    /** Waits for the program to exit by itself, and returns its output. */
    String awaitExit() {
        try {
            process.onExit()
                    .completeOnTimeout(process, TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
            if (process.isAlive()) {
                throw failure("The program did not exit");
            }
            return log();
        } finally {
            close();
        }
    }

    /** Returns an error that quotes the end of the program's output, because CI keeps no temporary files. */
    AssertionError failure(String problem) {
        List<String> lines = log().lines().toList();
        List<String> last = lines.subList(Math.max(0, lines.size() - PRINTED_LINES), lines.size());
        return new AssertionError(problem + ". " + log + " ends with:\n" + String.join("\n", last));
    }

    /** Sends SIGKILL. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Sends SIGTERM, and SIGKILL if the program still runs ten seconds later. */
    @Override
    public void close() {
        process.destroy();
        process.onExit().completeOnTimeout(process, 10, TimeUnit.SECONDS).join();
        kill();
    }
}
