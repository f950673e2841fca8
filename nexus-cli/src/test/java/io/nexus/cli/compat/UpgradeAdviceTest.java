package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.advice.FollowsAdvice;
import io.nexus.cli.advice.OperatorShell;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice of a node that starts on the data of the oldest release, whose level and log are both out of date. */
final class UpgradeAdviceTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    @FollowsAdvice({"UpgradeService: upgrade finalize", "LeaseClock: clock confirm"})
    void alerts_leadToANodeThatServes(@TempDir Path work, TestInfo test) throws Exception {
        Path data = work.resolve("data");
        Archive.unpack(Fixtures.all().get(0).dataArchive(), data);
        NodePorts ports = NodePorts.free();
        try (EmbeddedNode node = new EmbeddedNode(null, ports.environment(data), ports)) {
            node.awaitReady();
            node.caller().awaitLeaders();
            OperatorShell nexus = new OperatorShell(ports.grpc(), ports.http());

            nexus.follow(nexus.alert("UPGRADE_NOT_FINALIZED", "upgrade"), "upgrade finalize");
            await().atMost(TIMEOUT)
                    .until(() -> nexus.alert("UPGRADE_NOT_FINALIZED", "upgrade").isEmpty());

            String clock = await().atMost(TIMEOUT)
                    .until(() -> nexus.alert("CLOCK_UNCONFIRMED", "n1"), commands -> !commands.isEmpty());
            await().atMost(TIMEOUT) // Midnight may pass before the node has the command.
                    .untilAsserted(() -> nexus.follow(
                            clock,
                            "clock confirm",
                            "DATE",
                            LocalDate.now(ZoneOffset.UTC).toString()));
            await().atMost(TIMEOUT)
                    .until(() -> nexus.alert("CLOCK_UNCONFIRMED", "n1").isEmpty());

            nexus.ok("nexus pool create later --cidr=10.250.0.0/24");
            assertThat(nexus.ok("nexus allocate newcomer --pool=later")).contains("10.250.0.");
            nexus.verifyFollowed(test);
        }
    }
}
