package io.nexus.cli.systemd;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Sends each notification by running {@code systemd-notify}, which is part of systemd. The message then comes from a
 * child process, so the unit needs {@code NotifyAccess=all}.
 */
final class CommandTransport implements NotifyTransport {
    private static final String PROGRAM = "systemd-notify";
    private static final long TIMEOUT_SECONDS = 10;

    private final String socket;

    CommandTransport(String socket) {
        this.socket = socket;
    }

    @Override
    public void send(List<String> assignments) throws IOException {
        List<String> command = new ArrayList<>(List.of(PROGRAM));
        command.addAll(assignments);
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().put(ServiceNotifier.SOCKET_ENV, socket);
        Process process = builder.start();
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException(PROGRAM + " did not finish within " + TIMEOUT_SECONDS + " seconds");
            }
            if (process.exitValue() != 0) {
                throw new IOException(PROGRAM + " exited with code " + process.exitValue());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + PROGRAM);
        } finally {
            process.destroyForcibly();
        }
    }
}
