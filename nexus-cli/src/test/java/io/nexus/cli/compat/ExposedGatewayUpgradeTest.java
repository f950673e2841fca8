package io.nexus.cli.compat;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.advice.FollowsAdvice;
import io.nexus.cli.advice.OperatorShell;
import io.nexus.server.service.pool.PoolRequestValidator;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.PoolEntry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Starts from a catalogue of feature level 5 in which one pool can allocate the default gateways of other pools. */
final class ExposedGatewayUpgradeTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String ALERT = "POOL_GATEWAY_EXPOSED";

    @Test
    @FollowsAdvice("PoolChecks: pool update")
    void storedConflict_endsWithTheAdviceOrWithTheUpgrade(@TempDir Path work, TestInfo test) throws Exception {
        Path data = work.resolve("data");
        Archive.unpack(Fixtures.newest().dataArchive(), data);
        NodePorts ports = NodePorts.free();
        try (EmbeddedNode node = new EmbeddedNode(null, ports.environment(data), ports)) {
            node.awaitReady();
            node.caller().awaitLeaders();
            OperatorShell nexus = new OperatorShell(ports.grpc(), ports.http());
            nexus.ok("nexus pool create host --range 10.250.3.1-10.250.3.9");
            assertThat(nexus.ok("nexus allocate early --pool host")).contains("10.250.3.1");

            createUnchecked(node, 4, "10.250.3.2");
            nexus.follow(
                    await().atMost(TIMEOUT).until(() -> nexus.alert(ALERT, "host"), text -> !text.isEmpty()),
                    "pool update");
            assertThat(nexus.alert(ALERT, "host")).isEmpty();

            createUnchecked(node, 5, "10.250.3.1");
            createUnchecked(node, 6, "10.250.3.3");
            await().atMost(TIMEOUT).until(() -> node.internals().pools().byId("guest6") != null);
            node.caller().requireCommand("nexus backup", work.resolve("backup"));
            nexus.ok("nexus upgrade finalize");
            await().atMost(TIMEOUT).until(() -> nexus.alert(ALERT, "host").isEmpty());

            assertThat(nexus.ok("nexus allocate late --pool host")).contains("10.250.3.4");
            assertThat(nexus.ok("nexus lookup 10.250.3.1")).contains("early");
            assertThat(nexus.follow(nexus.alert(ALERT, "guest5"), "explain")).contains("early");
            nexus.ok("nexus release early --pool host");
            await().atMost(TIMEOUT).until(() -> nexus.alert(ALERT, "guest5").isEmpty());
            nexus.verifyFollowed(test);
        }
        try (EmbeddedNode node = EmbeddedNode.single(work.resolve("restored"))) {
            node.caller().requireCommand("nexus restore --pool host", work.resolve("backup"));

            PoolEntry host =
                    await().atMost(TIMEOUT).until(() -> node.internals().pools().byId("host"), Objects::nonNull);
            assertThat(host.spec().exclusions()).hasToString("[10.250.3.2, 10.250.3.1, 10.250.3.3]");
        }
    }

    /** Proposes the pool as 0.5.0 does, without a look at the other pools. */
    private static void createUnchecked(EmbeddedNode node, int number, String gateway) {
        PoolSpec pool = PoolSpec.newBuilder()
                .setId("guest" + number)
                .setRange("10.250.%d.1-10.250.%d.9".formatted(number, number))
                .setGateway(gateway)
                .build();
        node.internals().submit(META_SEGMENT, new Command.CreatePool(PoolRequestValidator.spec(pool), List.of()));
    }
}
