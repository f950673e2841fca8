package io.nexus.cli.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A real systemd as PID 1 of private namespaces, with this build in {@code /opt/nexus}. The script
 * {@code boot-sandbox} describes the isolation. The sandbox also ends if this JVM dies.
 */
final class SystemdSandbox implements AutoCloseable {
    private static final Path SCRIPT = Path.of("src/test/resources/systemd/boot-sandbox");
    private static final String COMMAND_TIMEOUT_SECONDS = "180";

    /** The exit code of a command, and its standard output and error. */
    record Result(int code, String output) {}

    private final Process keeper;
    private final ProcessHandle init;

    private SystemdSandbox(Process keeper, ProcessHandle init) {
        this.keeper = keeper;
        this.init = init;
    }

    /**
     * Boots the sandbox, or skips the test if this machine cannot.
     *
     * @param mounts pairs of a directory of this machine and the path at which the sandbox can read it
     */
    static SystemdSandbox boot(Path emptyDirectory, Path repository, String... mounts) throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
        assumeTrue(
                execute(new ProcessBuilder("sh", "-c", "unshare --mount true && findmnt --types cgroup2"), "")
                                .code()
                        == 0,
                "needs namespaces and cgroup v2");
        boolean installed = Files.isExecutable(Path.of("/lib/systemd/systemd"));
        assumeTrue(installed || Boolean.getBoolean("nexus.tools.required"), "needs the package systemd");
        assertThat(installed).as("systemd is installed").isTrue();

        List<String> command = new ArrayList<>(List.of("bash", SCRIPT.toString(), emptyDirectory.toString()));
        command.addAll(List.of(repository.resolve("scripts").toString(), "/opt/nexus/bin"));
        command.addAll(List.of(repository.resolve("nexus-cli/target/nexus/lib").toString(), "/opt/nexus/lib"));
        command.addAll(List.of(repository.resolve("conf").toString(), "/opt/nexus/conf"));
        command.addAll(List.of(System.getProperty("java.home"), "/opt/java"));
        command.addAll(List.of(mounts));
        Process keeper = new ProcessBuilder(command).start();
        String pid = keeper.inputReader(UTF_8).readLine();
        if (pid == null) {
            throw new IOException(new String(keeper.getErrorStream().readAllBytes(), UTF_8));
        }
        return new SystemdSandbox(keeper, ProcessHandle.of(Long.parseLong(pid)).orElseThrow());
    }

    /** Returns the id that systemd's process has on this machine. */
    long pid() {
        return init.pid();
    }

    /** Runs a shell script in the sandbox and returns its output. Fails if any of its commands fails. */
    String run(String script) {
        return succeed(script, "");
    }

    Result attempt(String script) {
        return execute(shell(script), "");
    }

    void write(String path, String text) {
        succeed("install -D -m 644 /dev/null " + path + " && cat >" + path, text);
    }

    /** Prepares a program of this machine that shares only the sandbox's network. */
    ProcessBuilder inNetwork(List<String> command) {
        return enter(List.of("--net"), command);
    }

    private String succeed(String script, String input) {
        Result result = execute(shell(script), input);
        assertThat(result.code())
                .as(() -> script + "\n" + result.output()
                        + attempt("journalctl --lines=25 --output=cat").output())
                .isZero();
        return result.output().strip();
    }

    private ProcessBuilder shell(String script) {
        ProcessBuilder builder = enter(
                List.of("--pid", "--mount", "--net", "--uts", "--ipc", "--cgroup"),
                List.of("timeout", COMMAND_TIMEOUT_SECONDS, "sh", "-ec", script));
        builder.environment().clear();
        builder.environment().put("PATH", "/opt/nexus/bin:/usr/sbin:/usr/bin:/sbin:/bin");
        builder.environment().put("JAVA_HOME", "/opt/java");
        return builder;
    }

    private ProcessBuilder enter(List<String> namespaces, List<String> command) {
        // The handle also compares the start time, so a command cannot reach another process that reuses the id.
        assertThat(init.isAlive()).as("the sandbox is running").isTrue();
        List<String> all = new ArrayList<>(List.of("nsenter", "--target", String.valueOf(init.pid())));
        all.addAll(namespaces);
        all.addAll(command);
        return new ProcessBuilder(all);
    }

    private static Result execute(ProcessBuilder builder, String input) {
        try {
            Process process = builder.redirectErrorStream(true).start();
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(UTF_8));
            }
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            return new Result(process.onExit().join().exitValue(), output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        keeper.getOutputStream().close();
        assertThat(keeper.onExit().orTimeout(1, TimeUnit.MINUTES).join().exitValue())
                .as("the exit code of the sandbox's removal")
                .isZero();
    }
}
