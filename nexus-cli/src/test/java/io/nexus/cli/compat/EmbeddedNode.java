package io.nexus.cli.compat;

import static org.awaitility.Awaitility.await;

import io.nexus.api.config.ConfigLoader;
import io.nexus.api.node.NexusNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** A single node in this JVM, started through the stable embedding API. */
final class EmbeddedNode implements AutoCloseable {
    private final NexusNode node;
    private final Caller caller;

    /** Starts the node on free ports and waits until it is ready. */
    EmbeddedNode(Path data) throws IOException {
        NodePorts ports = NodePorts.free();
        ConfigLoader.Loaded loaded = ConfigLoader.load(null, ports.environment(data), "127.0.0.1");
        CompletableFuture<Boolean> failed = new CompletableFuture<>();
        node = new NexusNode(
                Objects.requireNonNull(loaded.config(), loaded.errors()::toString),
                "test",
                "127.0.0.1",
                (what, cause) -> failed.completeExceptionally(new IllegalStateException(what, cause)));
        caller = new Caller(ports);
        try {
            node.start();
            await().atMost(Duration.ofSeconds(60)).until(() -> failed.getNow(false) || node.ready());
            // A ready node may still be replaying the log of a single-replica pool. This read waits for every leader.
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> caller.send("GET /lookup?subscriber_id=nobody&owner=true")
                                    .status()
                            == 200);
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    Caller caller() {
        return caller;
    }

    @Override
    public void close() {
        node.close();
    }
}
