package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.error.Problems;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand.EndBngSessions;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class AccountingOnCostTest {
    @Test
    void sessionsEndInBoundedCommands_beforeTheSearchForLeasesWithoutALine() {
        try (RadiusNode node = new RadiusNode()) {
            node.createPool("homes", "10.1.0.0/21", 3_600);
            for (int i = 0; i < 1_100; i++) {
                report(node, "Start", "user" + i, "10.1." + i / 200 + "." + (10 + i % 200));
            }
            node.cluster.passSeconds(60);
            List<String> commands = new CopyOnWriteArrayList<>();
            node.cluster.router.listen((command, outcome) -> {
                if (command instanceof EndBngSessions end && outcome instanceof Outcome.ReleasedPart part) {
                    commands.add((end.isUnbound() ? "unbound " : "sessions ") + part.count());
                }
            });

            report(node, "Accounting-On", "");

            assertThat(commands).containsExactly("sessions 1024", "sessions 76", "unbound 0");
        }
    }

    @Test
    void largeBng_isAnsweredFirst_andTheLeaderEndsItsSessions() {
        try (RadiusNode node = new RadiusNode()) {
            node.createPool("homes", "10.1.0.0/20", 3_600);
            for (int i = 0; i < 2_100; i++) {
                report(node, "Start", "user" + i, "10.1." + i / 200 + "." + (10 + i % 200));
            }
            node.cluster.passSeconds(60);

            report(node, "Accounting-On", "");
            assertThat(node.held("user2099")).hasSize(1);
            report(node, "Start", "newcomer", "10.1.15.1");
            for (int scan = 0; scan < 3; scan++) {
                node.cluster.router.expire();
            }

            for (int i = 0; i < 2_100; i++) {
                assertThat(node.held("user" + i)).isEmpty();
            }
            assertThat(node.held("newcomer")).hasSize(1);
        }
    }

    @Test
    void reportOfAQueuedSession_disprovesTheRestart() {
        try (RadiusNode node = new RadiusNode()) {
            node.createPool("homes", "10.1.0.0/20", 3_600);
            for (int i = 2; i < 4_095; i++) {
                report(node, "Start", "user" + i, "10.1." + i / 256 + "." + i % 256);
            }
            node.cluster.passSeconds(60);
            report(node, "Accounting-On", "");
            node.cluster.passSeconds(30);
            assertThat(node.held("user4094")).hasSize(1);

            report(node, 10, "Interim-Update", "user4094", "10.1.15.254");
            node.cluster.passSeconds(1);
            for (int scan = 0; scan < 5; scan++) {
                node.cluster.router.expire();
            }

            assertThat(node.held("user4094")).hasSize(1);
            assertThat(node.held("user4093")).isEmpty();
            assertThatThrownBy(() -> node.login(new RadiusPacket(Map.of(), "newcomer", "bng", 0), "homes"))
                    .satisfies(
                            thrown -> assertThat(Problems.of(thrown).reason()).isEqualTo(Reason.POOL_EXHAUSTED));
        }
    }

    private static void report(RadiusNode node, String type, String user, String... addresses) {
        report(node, 0, type, user, addresses);
    }

    private static void report(RadiusNode node, int delaySeconds, String type, String user, String... addresses) {
        Map<String, List<String>> attributes = Map.of(
                "Acct-Status-Type", List.of(type),
                "Acct-Session-Id", List.of("session-" + user),
                "Acct-Delay-Time", List.of(Integer.toString(delaySeconds)),
                "Framed-IP-Address", List.of(addresses));
        node.accounting()
                .report(new RadiusPacket(attributes, user, "bng", 0), "", LocalCluster.deadline())
                .join();
    }
}
