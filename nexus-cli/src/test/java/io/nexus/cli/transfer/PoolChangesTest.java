package io.nexus.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.cli.command.NodeCommands;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an import's changes to pool groups under failures and concurrent updates. */
class PoolChangesTest {
    private static EmbeddedNode node;
    private static NexusClient client;
    private final NodeCommands nexus = NodeCommands.of(node.grpc());

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        node = new EmbeddedNode(dir.resolve("data"));
        client = new NexusClient(List.of(node.grpc()), Duration.ofSeconds(20));
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @Test
    void concurrentGroupUpdate_survives() {
        for (int i = 1; i <= 4; i++) {
            nexus.ok("pool create p%d --cidr 10.0.%d.0/24".formatted(i, i));
        }
        nexus.ok("group create homes p1 p2");
        GroupChange planned = new GroupChange("homes", List.of("p1", "p2"), List.of("p1", "p2", "p3"));
        nexus.ok("group update homes p1 p4");

        planned.apply(client);

        assertThat(PoolSplitter.groups(client)).containsEntry("homes", List.of("p1", "p3", "p4"));
    }
}
