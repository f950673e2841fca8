package io.nexus.api.service.radius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.local.LocalCluster;
import io.nexus.api.service.radius.packet.RadiusPacket;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand.EndBngSessions;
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

    private static void report(RadiusNode node, String type, String user, String... addresses) {
        Map<String, List<String>> attributes = Map.of(
                "Acct-Status-Type", List.of(type),
                "Acct-Session-Id", List.of("session-" + user),
                "Acct-Delay-Time", List.of("0"),
                "Framed-IP-Address", List.of(addresses));
        node.accounting()
                .report(new RadiusPacket(attributes, user, "bng", 0), "", LocalCluster.deadline())
                .join();
    }
}
