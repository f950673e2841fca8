package io.nexus.cli.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.local.EmbeddedNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice about nodes while a cluster shrinks from four nodes to one. One test does it all, because a cluster starts slowly. */
final class NodeAdviceIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    @FollowsAdvice({
        "NodeCheck: drain",
        "MembershipService: leave",
        "Degradation: segment recover",
        "Degradation: remove",
        "StoreOpener: segment recover",
        "LearningReport: pool resume"
    })
    void shrinkingCluster_servesAfterEachAdvice(@TempDir Path dir, TestInfo test) throws Exception {
        List<EmbeddedNode> nodes = EmbeddedNode.cluster(dir, 4, node -> Map.of("NEXUS_SEGMENTS", "1"));
        try {
            OperatorShell nexus =
                    new OperatorShell(nodes.get(0).grpc(), nodes.get(0).http());
            OtherIsp otherIsp = new OtherIsp(nexus);

            nexus.ok("nexus drain n2");
            nexus.follow(awaitText(nexus, "nexus doctor", "is drained"), "drain");
            awaitNoText(nexus, "nexus doctor", "is drained");
            otherIsp.verifyServed(nexus);

            nexus.follow(nexus.refused("nexus remove --dead n4"), "leave");
            awaitNoText(nexus, "nexus status", "n4");
            nodes.get(3).close();
            otherIsp.verifyServed(nexus);

            nexus.ok("nexus pool create edge --cidr=10.1.0.0/24 --replicas=1 --node=n3");
            nexus.ok("nexus allocate local --pool=edge --ip=10.1.0.9");
            awaitText(nexus, "nexus lookup local", "10.1.0.9");
            nodes.get(2).close();
            awaitText(nexus, "nexus status", "node n3 does not answer");
            verifyRefusals(nexus);
            recoverFromCorruptStore(nexus, dir);
            otherIsp.verifyServed(nexus);
            nexus.ok("nexus remove --dead n3");
            awaitNoText(nexus, "nexus status", "n3");
            otherIsp.verifyServed(nexus);

            nodes.get(1).close();
            await().atMost(TIMEOUT)
                    .until(() -> !nexus.alert("SEGMENT_NO_QUORUM", "0").isEmpty());
            String plan = nexus.follow(awaitText(nexus, "nexus doctor", "have no majority"), "segment recover");
            assertThat(plan).contains("Nothing was changed. To recover, add --execute, and --accept-data-loss");
            String recovery = nexus.ok("nexus segment recover --execute --accept-data-loss");
            awaitNoText(nexus, "nexus doctor", "have no majority");
            nexus.follow(recovery, "pool resume", "POOL", "others");
            otherIsp.verifyServed(nexus);

            nexus.follow(awaitText(nexus, "nexus status", "missing: n2"), "remove", "NODE", "n2");
            awaitNoText(nexus, "nexus status", "n2");
            otherIsp.verifyServed(nexus);
            nexus.verifyFollowed(test);
        } finally {
            nodes.forEach(EmbeddedNode::close);
        }
    }

    /** The stopped node n3 is the only voter of the pool "edge". */
    private static void recoverFromCorruptStore(OperatorShell nexus, Path dir) throws Exception {
        Files.writeString(dir.resolve("n3/store/CURRENT"), "damaged");
        Map<String, String> n3 = Map.of(
                "NEXUS_SEGMENTS", "1",
                "NEXUS_PEER_ID", "n3",
                "NEXUS_DATA_DIR", dir.resolve("n3").toString());
        String refusal = String.valueOf(
                catchThrowable(() -> EmbeddedNode.cluster(dir, 1, node -> n3).forEach(EmbeddedNode::close)));
        assertThat(refusal).contains("only voter");

        assertThat(nexus.follow(refusal, "segment recover")).contains("To recover, add --execute");
        nexus.follow(nexus.ok("nexus segment recover --execute --accept-data-loss"), "pool resume", "POOL", "edge");

        assertThat(nexus.ok("nexus allocate newcomer --pool=edge")).contains("10.1.0.");
    }

    /** With n3 down, n1 cannot serve without n2. */
    private static void verifyRefusals(OperatorShell nexus) throws Exception {
        for (String command : List.of("drain", "leave")) {
            assertThat(nexus.refused("nexus " + command + " n2 --wait=0.1"))
                    .contains("could not all serve without node n2, because node n3 does not answer", "--force");
        }
        assertThat(nexus.ok("nexus status")).doesNotContain("DRAINING", "LEAVING");
        nexus.ok("nexus drain n2 --force");
        nexus.ok("nexus drain n2 --undo");
    }

    private static String awaitText(OperatorShell nexus, String command, String text) {
        return await().atMost(TIMEOUT).until(() -> nexus.run(command).text(), output -> output.contains(text));
    }

    private static void awaitNoText(OperatorShell nexus, String command, String text) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(nexus.run(command).text()).contains("n1").doesNotContain(text));
    }
}
