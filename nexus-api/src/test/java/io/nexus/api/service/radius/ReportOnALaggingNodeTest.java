package io.nexus.api.service.radius;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.error.ProblemException;
import io.nexus.api.local.LocalCluster;
import io.nexus.api.service.Idempotency;
import io.nexus.api.service.Requests;
import io.nexus.api.service.radius.packet.RadiusPacket;
import io.nexus.statemachine.command.SessionCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests reports that omit an address and the Class, and whose logins the node's replica does not show yet. */
class ReportOnALaggingNodeTest {
    private static final String ID = "Acct-Session-Id";
    private static final String TYPE = "Acct-Status-Type";
    private static final String MAC = "Calling-Station-Id";
    private static final String DEVICE = "02:00:00:00:00:01";

    private final RadiusNode node = new RadiusNode();

    @BeforeEach
    void createPools() {
        node.createPool("a", "10.1.0.0/29", 3_600);
        node.createPool("b", "10.2.0.0/29", 3_600);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void startThatMatchesALeftover_alsoReachesTheLeaseOfItsLogin() {
        node.login(packet(MAC, DEVICE, ID, "1"), "a");
        AtomicReference<String> address = new AtomicReference<>();

        reportBefore(
                () -> address.set(node.login(packet(MAC, DEVICE, ID, "2"), "b")),
                packet(TYPE, "Start", MAC, DEVICE, ID, "2"));
        node.cluster.passSeconds(40);

        RadiusPacket other = packet(MAC, "02:00:00:00:00:02", ID, "3", "reply:Framed-IP-Address", address.get());
        assertThatThrownBy(() -> node.login(other, "b", "Acct-Interim-Interval"))
                .hasMessageContaining(address.get());
    }

    @Test
    void stopThatFitsLoginsInTwoPools_endsNeither() {
        reportBefore(
                () -> {
                    node.login(packet("NAS-Port", "7", "Packet-Authentication-Vector", "0x01"), "a");
                    node.login(packet("NAS-Port", "7", "Packet-Authentication-Vector", "0x02"), "b");
                },
                packet(TYPE, "Stop", "NAS-Port", "7", ID, "1"));

        assertThat(node.held("cpe")).hasSize(2);
    }

    @Test
    void start_keepsNoPrefixOfALineThatLooksTheSame() {
        createPrefixPool();
        String first = node.login(packet(ID, "1"), "a,pd");

        reportBefore(
                () -> node.login(packet(ID, "2", "reply:Framed-IP-Address", "10.1.0.6"), "a,pd", "Class"),
                packet(TYPE, "Start", ID, "2", "Framed-IP-Address", "10.1.0.6"));
        node.accounting()
                .report(packet(TYPE, "Stop", ID, "1", "Framed-IP-Address", first), "", LocalCluster.deadline())
                .join();

        assertThat(node.held("cpe")).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"3, 2", "2, 1"})
    void repeatedStart_reachesThePrefixThatItsFirstAttemptMissed(int level, int leasesLeft) {
        node.cluster.router.featureLevel(level);
        createPrefixPool();
        int failing = node.cluster.directory.byId("pd").instance();
        RadiusPacket start = packet(TYPE, "Start", MAC, DEVICE, ID, "1", "Framed-IP-Address", "10.1.0.6");
        reportBefore(
                () -> {
                    node.login(
                            packet(MAC, DEVICE, "reply:Framed-IP-Address", "10.1.0.6"),
                            "a,pd",
                            "Delegated-IPv6-Prefix");
                    node.cluster.router.fail(
                            command -> command instanceof SessionCommand.Report report && report.instance() == failing);
                    assertThatThrownBy(() -> report(start)).hasCauseInstanceOf(ProblemException.class);
                    node.cluster.router.fail(command -> false);
                },
                start);

        report(packet(TYPE, "Start", MAC, DEVICE, ID, "2", "Framed-IP-Address", "10.1.0.6"));
        report(packet(TYPE, "Stop", MAC, DEVICE, ID, "2", "Framed-IP-Address", "10.1.0.6"));

        assertThat(node.held("cpe")).hasSize(leasesLeft);
    }

    private void createPrefixPool() {
        Requests.NewPool prefixes =
                new Requests.NewPool("pd", "2001:db8::/48", 56, "", List.of(), List.of(), "", 3_600, Map.of());
        node.cluster
                .pools
                .create(prefixes, "", Idempotency.NONE, LocalCluster.deadline())
                .join();
    }

    /** Runs the logins after the node has read its replica, which it does between its first two looks at the clock. */
    private void reportBefore(Runnable logins, RadiusPacket report) {
        node.meanwhile(() -> node.meanwhile(logins));
        report(report);
    }

    private void report(RadiusPacket report) {
        node.accounting().report(report, "", LocalCluster.deadline()).join();
    }

    private static RadiusPacket packet(String... namesAndValues) {
        Map<String, List<String>> attributes = new HashMap<>(Map.of("NAS-Identifier", List.of("bng-1")));
        for (int i = 0; i < namesAndValues.length; i += 2) {
            attributes.put(namesAndValues[i], List.of(namesAndValues[i + 1]));
        }
        return new RadiusPacket(attributes, "cpe", "bng-1", 0);
    }
}
