package io.nexus.cli.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs a {@link LedgerLoad} in a JVM of its own, for nodes that the test's network namespace cannot reach. */
final class LedgerLoadProcess implements AutoCloseable {
    private static final String VERIFIED = "verified";
    private static final int SESSIONS_PER_CHECK = 3;

    private final Process process;
    private final Path log;

    LedgerLoadProcess(SystemdSandbox sandbox, String servers, String pools, Path log) throws IOException {
        this.log = log;
        process = sandbox.inNetwork(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LedgerLoadProcess.class.getName(),
                        servers,
                        pools))
                .redirectError(log.toFile())
                .start();
    }

    /** Waits for a few more sessions, then checks that no call has failed and that the server has every allocation. */
    void verifyOn(String server) throws IOException {
        Writer requests = process.outputWriter(UTF_8);
        requests.write(server + "\n");
        requests.flush();
        boolean verified = process.inputReader(UTF_8).lines().anyMatch(VERIFIED::equals);
        assertThat(verified).as(Files.readString(log)).isTrue();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    /** Takes the servers and the pools, both comma-separated, and verifies on each server that standard input names. */
    public static void main(String[] args) throws IOException {
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try (LedgerLoad load = new LedgerLoad(List.of(args[0].split(",")), List.of(args[1].split(",")))) {
            for (String server : (Iterable<String>) requests.lines()::iterator) {
                load.awaitSessions(SESSIONS_PER_CHECK);
                load.whilePaused(() -> load.verifyOn(server));
                System.out.println(VERIFIED);
            }
        }
    }
}
