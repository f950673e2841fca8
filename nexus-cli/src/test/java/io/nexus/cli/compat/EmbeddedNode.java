package io.nexus.cli.compat;

import static org.awaitility.Awaitility.await;

import io.nexus.server.config.ConfigLoader;
import io.nexus.server.node.NexusNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** A node in this JVM, started through the stable embedding API. */
final class EmbeddedNode implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final CompletableFuture<Boolean> failed = new CompletableFuture<>();
    private final NexusNode node;
    private final Caller caller;

    /** Starts a node without waiting for it. The configuration file may be null. */
    EmbeddedNode(Path file, Map<String, String> environment, NodePorts ports) throws IOException {
        ConfigLoader.Loaded loaded = ConfigLoader.load(file, environment, "127.0.0.1");
        node = new NexusNode(
                Objects.requireNonNull(loaded.config(), loaded.errors()::toString),
                "test",
                "127.0.0.1",
                (what, cause) -> failed.completeExceptionally(new IllegalStateException(what, cause)));
        caller = new Caller(ports);
        try {
            node.start();
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    /** Starts a single node in plaintext on free ports, and waits until it is ready. */
    static EmbeddedNode single(Path data) throws IOException {
        NodePorts ports = NodePorts.free();
        EmbeddedNode node = new EmbeddedNode(null, ports.environment(data), ports);
        try {
            node.awaitReady();
            node.caller.awaitLeaders();
        } catch (RuntimeException e) {
            node.close();
            throw e;
        }
        return node;
    }

    void awaitReady() {
        await().atMost(TIMEOUT).until(() -> failed.getNow(false) || node.ready());
    }

    /**
     * Waits until the segments have recorded that their time is behind, which adds a warning to their history. A node
     * continues from its last log entry if that is more than seven days old, but records this only at a feature level that it serves.
     */
    void awaitUnconfirmedClock() {
        await().atMost(TIMEOUT).until(() -> internals().clockOffsets().min().orElse(0) > 0);
    }

    /** Moves the log's time to the wall time. The command is repeated, because midnight may pass before the node has it. */
    void confirmClock() {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> caller.require("nexus clock confirm " + LocalDate.now(ZoneOffset.UTC)));
        await().atMost(TIMEOUT).until(() -> internals().clockOffsets().allMatch(offset -> offset == 0));
    }

    /**
     * Restores a backup, and resumes its pools after the suspicions that have run out since the backup have ended. Such an end
     * leaves a hold only if the pool no longer learns, so the answers would otherwise depend on which of the two comes first.
     */
    void restoreAndResume(Path backup, Path conflicts) {
        caller.requireCommand("nexus restore --conflicts", conflicts, backup);
        await().atMost(TIMEOUT).until(() -> !internals().hasOverdueSuspect());
        caller.resumeAllPools();
    }

    Caller caller() {
        return caller;
    }

    NodeInternals internals() {
        return new NodeInternals(node);
    }

    @Override
    public void close() {
        node.close();
    }
}
