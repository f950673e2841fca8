package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster at feature level 1 refuses blocks, and still imports the addresses of a file that has some. */
class BlocksBeforeUpgradeTest {
    private static final Fixtures LEVEL_1 = new Fixtures(Path.of("src", "test", "fixtures", "1d9f2702"));

    @TempDir
    Path work;

    @Test
    void blocks_needTheUpgradeToBeFinalized() throws Exception {
        Archive.unpack(LEVEL_1.dataArchive(), work.resolve("data"));
        Path file = Files.writeString(work.resolve("export.jsonl"), """
                {"pool":{"id":"shared","cidr":"198.19.7.0/24","space":"blocks","block_length":28}}
                {"block":{"pool_id":"shared","prefix":"198.19.7.0/28","gateway_id":"bng-1"}}
                {"allocation":{"pool_id":"shared","subscriber_id":"jane","ip":"198.19.7.5"}}
                """);
        try (EmbeddedNode node = EmbeddedNode.single(work.resolve("data"))) {
            Caller caller = node.caller();
            assertThat(caller.requireCommand("nexus import --apply", file))
                    .contains("Pool shared was created without its block length", "0 bound, 0 unchanged, 1 skipped");
            assertThat(caller.require("nexus export --pool shared"))
                    .contains("198.19.7.5")
                    .doesNotContain("block_length");

            String update = "nexus pool update shared --block-length 28";
            String bind = "nexus block bind 198.19.7.0/28 --pool shared --gateway bng-1";
            for (String command : new String[] {
                "nexus pool create more --cidr 198.19.8.0/24 --space blocks --block-length 28",
                update,
                bind,
                "nexus block release --pool shared --all"
            }) {
                Caller.Reply reply = caller.send(command);
                assertThat(reply.status()).as(command).isNotZero();
                assertThat(reply.errorOutput()).contains("block", "level 2", "nexus upgrade finalize");
            }

            caller.require("nexus upgrade finalize");
            caller.require(update);
            assertThat(caller.require(bind)).startsWith("bound");
        }
    }
}
