package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cluster.error.ProblemException;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a report that has a rewritten user name, and names only an address whose pool fails. */
final class ReportToAnUnavailablePoolTest {
    @ParameterizedTest
    @CsvSource({
        "Interim-Update, s1, NO_LEADER,         true",
        "Interim-Update, s2, NO_LEADER,         false",
        "Interim-Update, s1, PERMISSION_DENIED, false",
        "Stop,           s1, NO_LEADER,         false"
    })
    void updateOfAnOpenSession_extendsItsPrefix(String type, String session, Reason failure, boolean isExtended) {
        try (RadiusNode node = new RadiusNode()) {
            node.createPool("v4", "10.1.0.0/29", 3_600);
            PoolSpec prefixes = NewPools.of("pd", "2001:db8::/48", 56, "", List.of(), List.of(), "", 3_600, Map.of());
            node.cluster
                    .pools
                    .create(prefixes, "", Idempotency.NONE, LocalCluster.deadline())
                    .join();
            String address =
                    node.login(new RadiusPacket(Map.of("Acct-Session-Id", List.of("s1")), "cpe", "bng-1", 0), "v4,pd");
            report(node, "Start", "s1", address);
            long before = prefixExpiry(node);
            node.cluster.passSeconds(60);
            int failing = node.cluster.directory.byId("v4").instance();
            node.cluster.router.fail(
                    command -> command instanceof SessionCommand.Report report && report.instance() == failing,
                    failure);

            assertThatThrownBy(() -> report(node, type, session, address)).hasCauseInstanceOf(ProblemException.class);

            assertThat(prefixExpiry(node) > before).isEqualTo(isExtended);
        }
    }

    private static void report(RadiusNode node, String type, String session, String address) {
        Map<String, List<String>> attributes = Map.of(
                "Acct-Status-Type", List.of(type),
                "Acct-Session-Id", List.of(session),
                "Framed-IP-Address", List.of(address));
        node.accounting()
                .report(new RadiusPacket(attributes, "wholesale", "bng-1", 0), "", LocalCluster.deadline())
                .join();
    }

    private static long prefixExpiry(RadiusNode node) {
        return node.held("cpe").stream()
                .filter(view -> view.allocation().poolId().equals("pd"))
                .findFirst()
                .orElseThrow()
                .allocation()
                .expiresAtMillis();
    }
}
