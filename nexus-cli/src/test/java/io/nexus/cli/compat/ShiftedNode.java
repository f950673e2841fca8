package io.nexus.cli.compat;

import io.nexus.cli.system.lab.SharedClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** A single node in its own process, whose wall clock starts at a chosen time. Closing it sends SIGKILL. */
final class ShiftedNode implements AutoCloseable {
    private final SharedClock clock;
    private final Process process;
    private final Caller caller;
    private Duration offset;

    /** Starts the node and waits until it is ready. It writes its clock and its log beside the data directory. */
    ShiftedNode(Path launcher, Path data, NodePorts ports, Instant time) throws IOException {
        clock = new SharedClock(data.resolveSibling("clock"));
        offset = Duration.between(Instant.now(), time);
        clock.jump(offset);
        ProcessBuilder builder = new ProcessBuilder(launcher.toString(), "serve")
                .redirectErrorStream(true)
                .redirectOutput(data.resolveSibling("node.log").toFile());
        builder.environment().putAll(ports.environment(data));
        builder.environment().putAll(clock.environment());
        caller = new Caller(ports);
        process = builder.start();
        try {
            caller.requireCommand("nexus status --wait 120");
            caller.awaitLeaders();
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    Caller caller() {
        return caller;
    }

    SharedClock clock() {
        return clock;
    }

    /** Steps the node's wall clock forward. */
    void advanceClock(Duration step) {
        offset = offset.plus(step);
        clock.jump(offset);
    }

    /** Stops the node with SIGTERM, so that it flushes its store. */
    void stop() {
        process.destroy();
        process.onExit().join();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
