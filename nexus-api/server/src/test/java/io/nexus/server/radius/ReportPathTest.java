package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the evidence of reports that reach the cluster by several paths. */
class ReportPathTest {
    private static final String NAS = "192.0.2.1";

    private final RadiusNode node = new RadiusNode();

    @BeforeEach
    void createPool() {
        node.createPool("p", "10.1.0.0/29", 180);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void deadPath_keepsItsSessions_andNoOthers() {
        for (int minute = 0; minute < 8; minute++) {
            String type = minute == 0 ? "Start" : "Interim-Update";
            if (minute < 2) {
                report(type, 2, NAS, "node n1", "proxy");
                report(type, 3, NAS, "node n2", "proxy");
            }
            report(type, 4, NAS, "node n2", "proxy");
            node.cluster.passSeconds(60);
        }

        assertThat(node.held("user2")).hasSize(1);
        assertThat(node.held("user3")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1", "203.0.113.1"})
    void restartAtTheCutOver_endsTheLearntSessions_butSparesALookalike(String source) {
        report("Start", 2, "198.51.100.1", "node n1 from 198.51.100.1", "shadow");
        report("Start", 3, "203.0.113.2", "node n1", "proxy");
        node.cluster.passSeconds(10);
        report("Accounting-On", 0, source, "node n1", "proxy");

        assertThat(node.held("user2")).hasSize(0);
        assertThat(node.held("user3")).hasSize(1);
    }

    private void report(String type, int user, String source, String path, String mode) {
        Map<String, List<String>> attributes = new HashMap<>();
        Map.of(
                        "NAS-Identifier",
                        "bng-1",
                        "NAS-IP-Address",
                        NAS,
                        "Packet-Src-IP-Address",
                        source,
                        "Acct-Status-Type",
                        type,
                        "Acct-Delay-Time",
                        "0",
                        RadiusPacket.PATH,
                        path,
                        RadiusPacket.MODE,
                        mode)
                .forEach((name, value) -> attributes.put(name, List.of(value)));
        if (user != 0) {
            attributes.put("User-Name", List.of("user" + user));
            attributes.put("Acct-Session-Id", List.of("S" + user));
            attributes.put("Framed-IP-Address", List.of("10.1.0." + user));
        }
        node.accounting()
                .report(new RadiusPacket(attributes, "", "", 0), "", LocalCluster.deadline())
                .join();
    }
}
