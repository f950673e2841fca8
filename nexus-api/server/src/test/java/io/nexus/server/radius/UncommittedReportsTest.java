package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jane's session 1 runs on 10.1.0.5. Joe has logged in as session 2 on 10.1.0.6, but his Start has not arrived. */
class UncommittedReportsTest {
    private final RadiusNode node = new RadiusNode();

    @BeforeEach
    void openSessions() {
        node.createPool("homes", "10.1.0.0/28", 3_600);
        node.accounting()
                .report(report("Start", "jane", "1", "10.1.0.5", "a"), "", LocalCluster.deadline())
                .join();
        Map<String, List<String>> login =
                Map.of("Acct-Session-Id", List.of("2"), "reply:Framed-IP-Address", List.of("10.1.0.6"));
        node.login(new RadiusPacket(login, "joe", "a", 0), "homes", "Class");
        node.cluster.router.fail(command -> true);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource({
        "Interim-Update, jane,    1, 10.1.0.5,           a, true",
        "Interim-Update, renamed, 1, 10.1.0.5,           a, true",
        "Interim-Update, jane,    1, '',                 a, true",
        "Interim-Update, jane,    1, 10.1.0.5 192.0.2.9, a, true",
        "Interim-Update, jane,    1, 10.1.0.5 10.1.0.7,  a, false",
        "Interim-Update, jane,    1, 10.1.0.5,           b, false",
        "Interim-Update, jane,    9, 10.1.0.5,           a, false",
        "Interim-Update, joe,     2, 10.1.0.6,           a, false",
        "Interim-Update, joe,     2, '',                 a, false",
        "Interim-Update, admin,   3, '',                 a, true",
        "Start,          kim,     3, 192.0.2.9,          a, true",
        "Stop,           kim,     3, 192.0.2.9,          a, true",
        "Start,          kim,     3, '',                 a, false",
        "Start,          kim,     3, 10.1.0.7,           a, false",
        "Start,          joe,     2, 192.0.2.9,          a, false",
        "Stop,           jane,    1, 10.1.0.5,           a, false",
        "Accounting-On,  '',      0, 192.0.2.9,          a, false"
    })
    void reportThatTheClusterCanMiss_mayBeAcknowledged(
            String type, String user, String session, String addresses, String bng, boolean expected) {
        RadiusPacket report = report(type, user, session, addresses, bng);
        UncommittedReports rule = node.accounting().uncommitted();

        assertThat(rule.mayAcknowledge(report, "", LocalCluster.deadline()).join())
                .isEqualTo(expected);
    }

    private static RadiusPacket report(String type, String user, String session, String addresses, String bng) {
        return new RadiusPacket(
                Map.of(
                        "Acct-Status-Type",
                        List.of(type),
                        "Acct-Session-Id",
                        List.of(session),
                        "Framed-IP-Address",
                        List.of(addresses.split(" ", -1))),
                user,
                bng,
                0);
    }
}
