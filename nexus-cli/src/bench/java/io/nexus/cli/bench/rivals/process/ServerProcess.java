package io.nexus.cli.bench.rivals.process;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A server process of a rival. A shutdown hook kills it if this JVM exits first. Not thread-safe. */
public final class ServerProcess implements AutoCloseable {
    private static final long STOP_TIMEOUT_SECONDS = 20;
    private static final long POLL_NANOS = 50_000_000;

    private final Process process;
    private final String name;
    private final Path log;
    private final Thread shutdownHook;

    private ServerProcess(Process process, String name, Path log) {
        this.process = process;
        this.name = name;
        this.log = log;
        this.shutdownHook = new Thread(process::destroyForcibly, "bench-end-" + name);
    }

    /**
     * Starts a server without waiting for it.
     *
     * @param dir the working directory, which also receives the log
     */
    public static ServerProcess start(String name, Path dir, Map<String, String> environment, List<String> command) {
        try {
            Path log = dir.resolve(name + ".log");
            ProcessBuilder builder = new ProcessBuilder(command);
            builder.environment().putAll(environment);
            builder.directory(dir.toFile());
            builder.redirectErrorStream(true);
            builder.redirectOutput(log.toFile());
            builder.redirectInput(new File("/dev/null"));
            ServerProcess server = new ServerProcess(builder.start(), name, log);
            Runtime.getRuntime().addShutdownHook(server.shutdownHook);
            return server;
        } catch (IOException e) {
            throw new CommandException(ExitCode.FAILED, "Cannot start " + name + ": " + e.getMessage());
        }
    }

    /** Runs a program to completion and returns its output. If it fails, the exception carries the output. */
    public static String run(Path dir, List<String> command) {
        try {
            Path output = Files.createTempFile("nexus-bench", ".out");
            try {
                Process program = new ProcessBuilder(command)
                        .directory(dir.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
                boolean ended = program.waitFor(2, TimeUnit.MINUTES);
                String text = Files.readString(output, StandardCharsets.UTF_8).strip();
                if (!ended || program.exitValue() != 0) {
                    program.destroyForcibly();
                    throw new CommandException(ExitCode.FAILED, command.get(0) + " failed: " + text);
                }
                return text;
            } finally {
                Files.delete(output);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /**
     * Searches for a program on {@code PATH}, where the user can choose a version, and then in the given directories.
     */
    private static Optional<Path> find(String program, List<Path> extraDirs) {
        List<Path> dirs = new ArrayList<>();
        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(Path::of)
                .forEach(dirs::add);
        dirs.addAll(extraDirs);
        return dirs.stream()
                .map(dir -> dir.resolve(program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Finds a program like {@link #find}, and refuses to continue without it. */
    public static Path require(String program, String debianPackage, List<Path> extraDirs) {
        return find(program, extraDirs).orElseThrow(() -> notInstalled(program, debianPackage));
    }

    public static CommandException notInstalled(String what, String debianPackage) {
        return new CommandException(
                ExitCode.REFUSED,
                what + " is not installed. Run `scripts/bench/peers --install` to install Debian's " + debianPackage
                        + " package.");
    }

    /** Waits until the port accepts connections. */
    public void awaitPort(int port, Duration timeout) {
        await(() -> listens(port), timeout);
    }

    /** Waits until the log contains the text. */
    public void awaitLog(String text, Duration timeout) {
        await(() -> readLog().contains(text), timeout);
    }

    private String readLog() {
        try {
            return Files.readString(log, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void await(BooleanSupplier ready, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!ready.getAsBoolean()) {
            if (!process.isAlive() || System.nanoTime() > deadline) {
                throw new CommandException(ExitCode.FAILED, name + " did not start. See " + log);
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the CPU time of the process and its running descendants. */
    public double cpuSeconds() {
        return Stream.concat(Stream.of(process.toHandle()), process.toHandle().descendants())
                .mapToDouble(handle -> handle.info()
                        .totalCpuDuration()
                        .map(used -> used.toNanos() / 1e9)
                        .orElse(0.0))
                .sum();
    }

    /** Sends SIGTERM, and SIGKILL if the process does not exit in time. */
    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
}
