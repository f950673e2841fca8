package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore and an import both keep the bindings of blocks, and pause them because the copy may be outdated. */
class BlockTransferTest {
    @TempDir
    static Path dir;

    private static EmbeddedNode sourceNode;
    private static EmbeddedNode targetNode;
    private static NodeCommands source;
    private static NodeCommands target;

    @BeforeAll
    static void start() throws IOException {
        sourceNode = new EmbeddedNode(dir.resolve("source"));
        targetNode = new EmbeddedNode(dir.resolve("target"));
        source = NodeCommands.of(sourceNode.grpc());
        target = NodeCommands.of(targetNode.grpc());
    }

    @AfterAll
    static void stop() {
        sourceNode.close();
        targetNode.close();
    }

    /** Creates the pool 10.N.1.0/24 with jane's lease, the blocks .16 and .32 of bng-1, and the block .48 of bng-2. */
    private static void createSource(String pool, int n) {
        source.ok("pool create %s --cidr 10.%d.1.0/24 --all-addresses --block-length 28".formatted(pool, n));
        source.ok("block bind 10.%d.1.16/28 --pool %s --bng bng-1".formatted(n, pool));
        source.ok("block bind 10.%d.1.32/28 --pool %s --bng bng-1".formatted(n, pool));
        source.ok("block bind 10.%d.1.48/28 --pool %s --bng bng-2".formatted(n, pool));
        source.ok("allocate jane --pool %s --ip 10.%d.1.50 --bng bng-2".formatted(pool, n));
    }

    private static List<String> paused(int n) {
        return List.of(
                "10." + n + ".1.16/28 bng-1 PAUSED",
                "10." + n + ".1.32/28 bng-1 PAUSED",
                "10." + n + ".1.48/28 bng-2 PAUSED");
    }

    private static Path backup(String name) {
        source.ok("backup", dir.resolve(name));
        return dir.resolve(name);
    }

    private static Path export(String pool) {
        Path file = dir.resolve(pool + ".jsonl");
        source.ok("export --pool " + pool + " --to", file);
        return file;
    }

    @Test
    void restore_intoAnEmptyCluster_pausesTheBindings() throws IOException {
        createSource("empty", 1);
        Path backup = backup("for-empty");
        try (EmbeddedNode node = new EmbeddedNode(dir.resolve("third"))) {
            NodeCommands third = NodeCommands.of(node.grpc());
            third.ok("restore", backup);
            third.ok("pool resume empty --accept-risk"); // the pool learns, because its lease names a BNG
            third.ok("allocate john --pool empty --bng bng-3");

            assertThat(third.blocks("empty")).isEqualTo(paused(1));
            assertThat(third.ok("block list --pool empty")).containsPattern("10.1.1.48/28 +empty +bng-2 +1 ");
            third.ok("verify");
        }
    }

    @Test
    void restore_intoThePoolAfterItGrew_keepsNewerChanges() throws IOException {
        createSource("grown", 2);
        Path backup = backup("for-grown");
        source.ok("pool update grown --cidr 10.2.0.0/23");
        source.ok("block release 10.2.1.16/28 --pool grown");
        source.ok("block bind 10.2.0.16/28 --pool grown --bng bng-3");

        assertThat(source.run(ExitCode.REFUSED, "restore --pool grown --again", backup))
                .contains("Skipped 1 item", "different settings");

        assertThat(source.blocks("grown"))
                .containsExactlyInAnyOrder(
                        "10.2.0.16/28 bng-3 PAUSED",
                        "10.2.1.16/28 - RESTING",
                        "10.2.1.32/28 bng-1 PAUSED",
                        "10.2.1.48/28 bng-2 PAUSED");
        source.ok("verify");
    }

    @Test
    void restore_intoAWiderPoolOfAnotherCluster_bindsTheSamePrefixes() throws IOException {
        createSource("wider", 3);
        target.ok("pool create wider --cidr 10.3.0.0/23 --all-addresses --block-length 28");
        target.ok("block bind 10.3.1.32/28 --pool wider --bng bng-3");

        assertThat(target.run(ExitCode.REFUSED, "restore --pool wider --again", backup("for-wider")))
                .contains("Skipped 1 item", "different settings");

        assertThat(target.blocks("wider"))
                .containsExactly("10.3.1.16/28 bng-1 PAUSED", "10.3.1.32/28 bng-3 PAUSED", "10.3.1.48/28 bng-2 PAUSED");
        target.ok("verify");
        target.ok("pool resume wider --complete --accept-risk"); // or the other tests' new pools would wait
    }

    @Test
    void import_bindsAndPausesTheExportedBlocks() throws IOException {
        createSource("moved", 4);
        source.ok("block bind 10.4.1.64/28 --pool moved --bng bng-3");
        source.ok("block release --pool moved --bng bng-3");
        Path file = export("moved");

        assertThat(target.ok("import", file))
                .contains("Blocks: 3 to bind, 0 unchanged, 0 skipped")
                .doesNotContain("Warning");
        assertThat(target.ok("import --apply", file)).contains("Blocks: 3 bound, 0 unchanged, 0 skipped");
        assertThat(target.blocks("moved")).isEqualTo(paused(4));
        assertThat(target.ok("import --apply", file)).contains("Blocks: 0 bound, 3 unchanged, 0 skipped");
        assertThat(target.ok("export --pool moved").lines().limit(4))
                .containsExactlyElementsOf(Files.readAllLines(file).subList(0, 4));
    }

    @Test
    void import_finishesThePoolOfAnImportThatDiedBeforeThePause() throws IOException {
        createSource("died", 9);
        source.ok("pool update died --meta site=north");
        target.ok("pool create died --cidr 10.9.1.0/24 --all-addresses --block-length 28 --meta import.unfinished=true"
                + " --meta owner=operations");
        target.ok("pool update died --drain");

        assertThat(target.ok("import --apply", export("died"))).contains("binds and publishes no block for an hour");

        target.ok("allocate john --pool died --bng bng-3");
        assertThat(target.blocks("died")).isEqualTo(paused(9));
        assertThat(target.ok("export --pool died"))
                .contains("10.9.1.50", "north", "operations")
                .doesNotContain("unfinished");
    }

    @Test
    void import_skipsBlocksThatAreInUseOrInvalid_andBringsTheAddresses() throws IOException {
        createSource("taken", 5);
        target.ok("pool create taken --cidr 10.5.1.0/24 --all-addresses --block-length 28");
        target.ok("block bind 10.5.1.16/28 --pool taken --bng bng-1");
        target.ok("block bind 10.5.1.32/28 --pool taken --bng bng-4");
        target.ok("block release --pool taken --bng bng-4");
        target.ok("block bind 10.5.1.48/28 --pool taken --bng bng-3");
        Path file = export("taken");
        Files.writeString(file, Files.readString(file) + """
                {"block":{"pool_id":"taken","prefix":"10.5.1.64/28","gateway_id":"a"}}
                {"block":{"pool_id":"taken","prefix":"10.5.1.64/28","gateway_id":"b"}}
                {"block":{"pool_id":"taken","prefix":"2001:db0::/28","gateway_id":"a"}}
                {"block":{"pool_id":"absent","prefix":"10.6.1.0/28","gateway_id":"a"}}
                {"block":{"pool_id":"taken","prefix":"x","gateway_id":"a"}}
                """);

        assertThat(target.ok("import --apply", file))
                .contains(
                        "Blocks: 0 bound, 1 unchanged, 6 skipped",
                        "is bound to bng-3",
                        "was released less than an hour ago",
                        "has several BNGs",
                        "is not a /28 inside the pool",
                        "Pool absent does not exist",
                        "ignores the block in line 10");
        assertThat(target.blocks("taken"))
                .containsExactly("10.5.1.16/28 bng-1 BOUND", "10.5.1.32/28 - RESTING", "10.5.1.48/28 bng-3 BOUND");
        assertThat(target.ok("export --pool taken")).contains("10.5.1.50");
    }

    @Test
    void csvExport_hasABlockLengthOnlyIfAPoolHasOne() throws IOException {
        createSource("csv", 7);
        source.ok("pool create plain --cidr 10.8.0.0/24");
        assertThat(source.ok("export --pool plain --pools-only -f csv")).doesNotContain("block");
        assertThat(source.ok("export --pool plain")).doesNotContain("block");

        Path file = dir.resolve("pools.csv");
        source.ok("export --pool plain --pool csv --pools-only -f csv --to", file);
        target.ok("import --apply", file);
        assertThat(target.ok("export --pool csv")).contains("\"block_length\":28");
        target.ok("allocate john --pool csv --bng bng-3");
        assertThat(target.blocks("csv"))
                .as("the file has no bindings, so the new pool is paused")
                .isEmpty();
    }
}
