package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests whether a report goes to a pool that it does not name, and whose lease differs only in the remote id. */
final class ReportWithAnotherRemoteIdTest {
    /** The lease lists s1, so round 2 of {@link ReportDelivery} finds it. Only round 4 finds it for s2. */
    @ParameterizedTest
    @ValueSource(strings = {"s1", "s2"})
    void unavailablePool_failsTheReport(String session) {
        try (RadiusNode node = new RadiusNode()) {
            node.createPool("v4", "10.1.0.0/29", 3_600);
            node.login(packet("s1", "basic", Map.of()), "v4");
            node.cluster.passSeconds(100);
            node.cluster.router.fail(command -> command instanceof SessionCommand.Report, Reason.NO_LEADER);
            Map<String, List<String>> update = Map.of(
                    "Acct-Status-Type", List.of("Interim-Update"),
                    "Acct-Session-Time", List.of("100"),
                    "Delegated-IPv6-Prefix", List.of("2001:db8::/56"));

            boolean hasFailed = node.accounting()
                    .report(packet(session, "premium", update), "", LocalCluster.deadline())
                    .handle((done, thrown) -> thrown != null)
                    .join();

            assertThat(hasFailed).isTrue();
        }
    }

    private static RadiusPacket packet(String session, String remoteId, Map<String, List<String>> others) {
        Map<String, List<String>> attributes = new HashMap<>(others);
        attributes.put("Acct-Session-Id", List.of(session));
        attributes.put("ADSL-Agent-Circuit-Id", List.of("olt1 1/1"));
        attributes.put("ADSL-Agent-Remote-Id", List.of(remoteId));
        return new RadiusPacket(attributes, "cpe", "bng-1", 0);
    }
}
