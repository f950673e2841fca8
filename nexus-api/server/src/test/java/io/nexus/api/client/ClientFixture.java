package io.nexus.api.client;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Reason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;

/** Two nodes that answer as they are told, over real connections, and clients that are closed with them. */
abstract class ClientFixture {
    static final AllocateRequest WALTER = AllocateRequest.newBuilder()
            .setSubscriberId("walter")
            .setPoolId("p")
            .build();
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final List<AutoCloseable> open = new ArrayList<>();
    final ScriptedNode one = keep(new ScriptedNode("one"));
    final ScriptedNode two = keep(new ScriptedNode("two"));

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable part : open) {
            part.close();
        }
    }

    <T extends AutoCloseable> T keep(T part) {
        open.add(0, part);
        return part;
    }

    NexusClient client(ScriptedNode... nodes) {
        return keep(new NexusClient(settings(nodes)));
    }

    static ClientSettings settings(ScriptedNode... nodes) {
        return ClientSettings.only(
                Arrays.stream(nodes).map(ScriptedNode::address).toList(), TIMEOUT);
    }

    static <R> Outcome<R> outcome(CompletableFuture<R> call) {
        return Outcome.of(call).orTimeout(20, TimeUnit.SECONDS).join();
    }

    static Problem busy(long millis) {
        return Problem.retry(Reason.OVERLOADED, Duration.ofMillis(millis), "busy");
    }

    static int closedPort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
