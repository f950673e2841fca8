package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests the RADIUS endpoints of three nodes, between {@code radclient} and two FreeRADIUS servers, while processes die. */
class RadiusFailoverSystemTest {
    private static final String BNG = "127.0.0.1";
    private static final int LOGINS_PER_NODE = 200;
    private static final int LOGINS_PER_SECOND = 50;

    @Test
    void loginsSurviveTheLeaderAndAnAaaServer_andBillingSurvivesTheQuorum(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws IOException {
        Daemon.requireInstalled("freeradius", "radclient", "openssl");
        SelfSignedCertificate certificate = SelfSignedCertificate.create(dir);
        try (AaaServer first = new AaaServer(dir.resolve("first"), certificate, "");
                AaaServer second = new AaaServer(dir.resolve("second"), certificate, "");
                RadiusNodes nodes = new RadiusNodes(dir, 3, """
                        - name: bngs
                          networks: [%s/32]
                          secret_file: secret
                          mode: proxy
                          upstreams: ["%s", "%s"]
                          pools: [homes]
                          unsigned: [upstreams]
                        """.formatted(BNG, first.address(), second.address()));
                RadiusLab lab = new RadiusLab(nodes.cluster(), nodes.client(0, BNG))) {
            nodes.start();
            lab.create(PoolSpec.newBuilder().setId("homes").setCidr("10.6.0.0/22"));
            lab.awaitReplicas();
            List<NodeProcess> processes = nodes.cluster().nodes();
            int leader = leaderOf(processes);
            Radclient survivor = nodes.client((leader + 1) % 3, BNG);

            List<RadiusLine> linesOfLeader = lines(lab, "a");
            List<RadiusAnswer> answers = new ArrayList<>();
            try (Daemon atLeader = nodes.client(leader, BNG).startLogins(linesOfLeader, LOGINS_PER_SECOND);
                    Daemon atSurvivor = survivor.startLogins(lines(lab, "b"), LOGINS_PER_SECOND);
                    Daemon atThird =
                            nodes.client((leader + 2) % 3, BNG).startLogins(lines(lab, "c"), LOGINS_PER_SECOND)) {
                atLeader.awaitLog("Received Access-Accept");
                processes.get(leader).kill();
                first.kill();

                // The dead leader's BNG repeats all its logins at another node.
                answers.addAll(Radclient.awaitAnswers(survivor.startLogins(linesOfLeader, 250), LOGINS_PER_NODE));
                answers.addAll(Radclient.awaitAnswers(atSurvivor, LOGINS_PER_NODE));
                answers.addAll(Radclient.awaitAnswers(atThird, LOGINS_PER_NODE));

                lab.assertEachHasItsOwnLease(answers);
                lab.assertEachHasItsOwnLease(RadiusAnswer.parseAll(atLeader.log()));
            }

            RadiusLine online = lab.line("online").via(survivor).up();
            // The next entry tells the survivor that the Start is committed.
            online.interim();
            processes.get((leader + 2) % 3).kill();
            // Without a quorum, the survivor acknowledges an Interim-Update, but no Stop and no login.
            online.interim();

            assertThat(survivor.report("Stop", online.attributes(), 2)).isEmpty();
            await().atMost(Daemon.TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(second.accountingOf("online")).endsWith("Stop " + online.address()));
            assertThat(survivor.login(lab.line("late").attributes(), 2)).isEmpty();
        }
    }

    private static int leaderOf(List<NodeProcess> nodes) {
        return IntStream.range(0, nodes.size())
                .filter(i -> LocalCluster.status(nodes.get(i)).getSegmentsList().stream()
                        .anyMatch(segment ->
                                segment.getPools() > 0 && segment.getRole().equals("owner")))
                .findFirst()
                .orElseThrow();
    }

    private static List<RadiusLine> lines(RadiusLab lab, String prefix) {
        return IntStream.range(0, LOGINS_PER_NODE)
                .mapToObj(i -> lab.line(prefix + i))
                .toList();
    }
}
