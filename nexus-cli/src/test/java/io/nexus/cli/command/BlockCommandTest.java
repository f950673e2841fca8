package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.advice.FollowsAdvice;
import io.nexus.cli.advice.OperatorShell;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code nexus block} against a node that requires API keys. */
class BlockCommandTest {
    @TempDir
    static Path dir;

    private static EmbeddedNode node;
    private static NodeCommands admin;

    @BeforeAll
    static void start() throws IOException {
        node = EmbeddedNode.securedCluster(dir, 1).get(0);
        admin = new NodeCommands(
                List.of("--profile", node.security().profileFile().toString(), "--timeout", "30"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static NodeCommands withKey(String name, String options) throws IOException {
        String key =
                admin.json("key create " + name + " " + options).path("key").asText();
        Path file = Files.writeString(dir.resolve(name + ".key"), key);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return new NodeCommands(List.of(
                "--server",
                node.grpc(),
                "--tls-ca",
                node.security().caFile().toString(),
                "--api-key-file",
                file.toString(),
                "--timeout",
                "30"));
    }

    @Test
    void blocks_areBoundListedAndReleased() throws IOException {
        admin.ok("pool create homes --cidr 10.0.0.0/24 --block-length 28");
        assertThat(admin.ok("block list --pool homes")).contains("There are no such blocks");
        String bind = "block bind 10.0.0.16/28 --pool homes --bng ";
        assertThat(admin.ok(bind + "bng-1")).startsWith("bound 10.0.0.16/28 to bng-1");
        assertThat(admin.ok(bind + "bng-1")).startsWith("already bound");
        assertThat(admin.run(ExitCode.REFUSED, bind + "bng-2")).contains("is bound to bng-1");
        admin.ok("block bind 10.0.0.32/28 --pool homes --bng bng-2");
        admin.ok("allocate jane --pool homes --bng bng-1");
        assertThat(admin.ok("block list --pool homes --bng bng-1"))
                .containsPattern("10.0.0.16/28 +homes +bng-1 +1 +0 +bound")
                .doesNotContain("bng-2");

        admin.run(ExitCode.USAGE, "block release --pool homes");
        assertThat(admin.ok("block release --pool homes --bng bng-1")).startsWith("released 1 block,");
        assertThat(admin.blocks("homes")).containsExactly("10.0.0.16/28 - RESTING", "10.0.0.32/28 bng-2 BOUND");
        assertThat(admin.run(ExitCode.REFUSED, bind + "bng-2")).contains("may still announce it");
    }

    @Test
    void shrink_saysThatItWaitsForARestingBlock() throws IOException {
        admin.ok("pool create small --cidr 10.4.0.0/24 --block-length 28");
        admin.ok("block bind 10.4.0.128/28 --pool small --bng bng-1");
        admin.ok("block release 10.4.0.128/28 --pool small");

        assertThat(admin.ok("pool update small --cidr 10.4.0.0/25"))
                .contains("finishing once no block outside is bound or resting");
    }

    @Test
    void limitedKey_listsOnlyTheBlocksOfItsPools() throws IOException {
        admin.ok("pool create red --cidr 10.1.0.0/24 --block-length 28");
        admin.ok("pool create blue --cidr 10.2.0.0/24 --block-length 28");
        admin.ok("block bind 10.1.0.0/28 --pool red --bng shared");
        admin.ok("block bind 10.2.0.0/28 --pool blue --bng shared");
        NodeCommands red = withKey("red", "--role bng --pool red");

        assertThat(red.json("block list").findValuesAsText("prefix")).containsExactly("10.1.0.0/28");
        assertThat(red.json("block list --bng shared").findValuesAsText("prefix"))
                .containsExactly("10.1.0.0/28");
        assertThat(red.run(ExitCode.DENIED, "block list --pool blue").replace("blue", "absent"))
                .isEqualTo(red.run(ExitCode.DENIED, "block list --pool absent"));
    }

    @Test
    @FollowsAdvice("PoolPlan: pool update")
    void provisioner_neitherBindsNorReleases_butImportsTheAddresses() throws IOException {
        NodeCommands provisioner = withKey("provisioner", "--role provisioner");
        Path file = Files.writeString(dir.resolve("export.jsonl"), """
                {"pool":{"id":"green","cidr":"10.3.0.0/24","block_length":28}}
                {"block":{"pool_id":"green","prefix":"10.3.0.0/28","gateway_id":"bng-1"}}
                {"allocation":{"pool_id":"green","subscriber_id":"joe","ip":"10.3.0.5"}}
                """);
        String report = provisioner.ok("import --apply", file);
        assertThat(report).contains("0 bound, 0 unchanged, 1 skipped", "admin");
        assertThat(provisioner.ok("export --pool green")).contains("10.3.0.5").doesNotContain("block_length");

        assertThat(OperatorShell.commandsIn(report))
                .filteredOn(command -> command.startsWith("nexus pool update"))
                .singleElement()
                .satisfies(command -> provisioner.ok(command.substring("nexus ".length())));
        provisioner.run(ExitCode.DENIED, "block bind 10.3.0.0/28 --pool green --bng bng-1");
        assertThat(admin.blocks("green")).isEmpty();
        admin.ok("block bind 10.3.0.0/28 --pool green --bng bng-1");
        provisioner.run(ExitCode.DENIED, "block release --pool green --all");
        assertThat(admin.blocks("green")).containsExactly("10.3.0.0/28 bng-1 BOUND");
    }
}
