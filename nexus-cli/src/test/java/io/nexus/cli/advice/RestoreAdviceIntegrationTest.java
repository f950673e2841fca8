package io.nexus.cli.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Follows the advice of a single node whose store is damaged. */
final class RestoreAdviceIntegrationTest extends AdviceScenarios {
    @Override
    Map<String, String> settings() throws IOException {
        return radiusEndpoint("pools: [others]");
    }

    @Test
    @FollowsAdvice({"StoreOpener: restore", "RadiusReferenceCheck: restore"})
    void unreadableStore_isReplacedByTheBackup() throws Exception {
        String backup = "'" + dir.resolve("backup") + "'";
        nexus.ok("nexus backup " + backup);
        node.close();
        Files.writeString(dir.resolve("n1/store/CURRENT"), "damaged");
        String refusal = String.valueOf(catchThrowable(this::startNode));

        Files.move(dir.resolve("n1"), dir.resolve("damaged"));
        startNode();
        String warning = "names the pool others, which does not exist";
        String status =
                await().atMost(TIMEOUT).until(() -> nexus.run("nexus status").text(), text -> text.contains(warning));
        assertThat(OperatorShell.commandsIn(status)).as(refusal).containsAll(OperatorShell.commandsIn(refusal));
        String report = nexus.follow(refusal, "restore", "BACKUP", backup);
        nexus.follow(report, "pool resume", "POOL", "others");

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(nexus.ok("nexus status")).doesNotContain(warning));
    }
}
