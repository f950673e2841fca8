package io.nexus.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.cli.command.NodeCommands;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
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
    void refusedAttributeChange_restoresTheGroupAndItsPools() {
        for (int i = 1; i <= 3; i++) {
            nexus.ok("pool create pd%d --cidr 2001:db8:%d::/60 --prefix-length 64".formatted(i, i));
        }
        nexus.ok("group create pd pd1 pd2");
        ImportPoolReader reader = new ImportPoolReader(client);
        List<PoolUpdate> updates = Stream.of("pd1", "pd2")
                .map(id -> reader.pool(id).getSpec())
                .map(pool -> new PoolUpdate(
                        pool,
                        pool.toBuilder()
                                .setRadiusAttribute("Delegated-IPv6-Prefix")
                                .build()))
                .toList();
        nexus.ok("group create later pd2 pd3");

        assertThatThrownBy(() -> new PoolChanges(updates, List.of(), List.of()).applyBeforeRows(client))
                .isInstanceOf(NexusClientException.class);

        assertThat(new ImportPoolReader(client).groups()).containsEntry("pd", List.of("pd1", "pd2"));
        assertThat(reader.pool("pd1").getSpec()).isEqualTo(updates.get(0).from());
    }

    @Test
    void limitedCredential_cannotChangeTheAttributeOfAGroup(@TempDir Path dir) throws IOException {
        Path ranges = Files.writeString(dir.resolve("ranges"), """
                /ipv6 pool
                add name=pd prefix=2001:db8:1:10::/63 prefix-length=64
                add name=pd prefix=2001:db8:1:f010::/64 prefix-length=64
                """);
        Path users = Files.writeString(
                dir.resolve("users"),
                "ann Cleartext-Password := \"made-up\"\n\tDelegated-IPv6-Prefix = 2001:db8:1:10::/64\n");
        String apply = "import --create-pools --apply --receipts";
        try (EmbeddedNode secured = EmbeddedNode.securedCluster(dir, 1).get(0)) {
            NodeCommands admin = new NodeCommands(
                    List.of("--profile", secured.security().profileFile().toString()));
            admin.ok(apply, dir.resolve("receipts"), ranges);
            String key = admin.ok("key create tenant --role provisioner --pool pd")
                    .lines()
                    .findFirst()
                    .orElseThrow();
            Path keyFile = Files.writeString(dir.resolve("key"), key);
            Files.setPosixFilePermissions(keyFile, PosixFilePermissions.fromString("rw-------"));

            assertThat(admin.run(ExitCode.DENIED, apply, dir.resolve("receipts"), users, "--api-key-file", keyFile))
                    .contains("a credential without limits");
            assertThat(admin.ok("group list")).contains("pd-1, pd-2");
            assertThat(admin.ok(apply, dir.resolve("receipts"), users))
                    .contains("Pool pd-2 has the RADIUS attribute Delegated-IPv6-Prefix.");
        }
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

        assertThat(new ImportPoolReader(client).groups()).containsEntry("homes", List.of("p1", "p3", "p4"));
    }
}
