package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.session.SessionRecordCloser;
import io.nexus.server.service.record.RecordKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SessionRecordCloserTest {
    private static final String USER = "jane@ISP.example";

    private final RadiusNode node = new RadiusNode();
    private final LocalCluster cluster = node.cluster;
    private final SessionRecordCloser closer = new SessionRecordCloser(
            cluster.records,
            cluster.allocations.lineLeases(),
            cluster.contexts,
            () -> Instant.ofEpochMilli(cluster.clockMillis.get()),
            () -> true,
            () -> true);

    @BeforeEach
    void openSession() {
        node.createPool("a", "10.1.0.0/28", 3_600);
        node.createPool("b", "10.2.0.0/28", 3_600);
        cluster.store.listen(closer);
        report("Start", "1", "10.1.0.5", "10.2.0.5");
        cluster.passSeconds(60);
    }

    @AfterEach
    void close() {
        closer.close();
        node.close();
    }

    @Test
    void record_endsWithItsLastLease_andIsDeletedLater() {
        release("a");
        assertThat(state()).contains("active");
        release("b");
        assertThat(state()).contains("stopped");

        cluster.passSeconds(601);
        assertThat(state()).isEmpty();
    }

    @Test
    void sessionThatReportsAfterAnAccountingOn_keepsItsRecord() {
        report("Accounting-On", "0");
        assertThat(state()).contains("stopped");
        cluster.passSeconds(60);
        report("Interim-Update", "1", "10.1.0.5");

        cluster.passSeconds(601);
        assertThat(state()).contains("active");
    }

    @Test
    void recordOfALaterSession_stays() {
        release("");
        report("Start", "2", "192.0.2.9");

        assertThat(state()).contains("active");
    }

    @Test
    void cpuPressure_postponesMostRecordsOfARestart() {
        node.createPool("large", "10.3.0.0/22", 3_600);
        for (int i = 2; i < 300; i++) {
            Map<String, List<String>> start = Map.of(
                    "Acct-Status-Type",
                    List.of("Start"),
                    "Acct-Session-Id",
                    List.of("s" + i),
                    "Framed-IP-Address",
                    List.of("10.3." + i / 256 + "." + i % 256));
            node.accounting()
                    .report(new RadiusPacket(start, "user" + i, "bng", 0), "", LocalCluster.deadline())
                    .join();
        }
        release("large");
        release("");
        assertThat(state()).contains("active");
        assertThat(state()).contains("stopped");
    }

    private void release(String poolId) {
        cluster.gateways.release("bng", poolId, "", 0, LocalCluster.deadline()).join();
        cluster.passSeconds(1);
    }

    private Optional<Object> state() {
        closer.runRound();
        closer.runRound();
        return cluster.records
                .fields(RecordKind.SESSION, USER, LocalCluster.deadline())
                .join()
                .map(fields -> fields.get("state"));
    }

    private void report(String type, String session, String... addresses) {
        Map<String, List<String>> attributes = Map.of(
                "Acct-Status-Type",
                List.of(type),
                "Acct-Session-Id",
                List.of(session),
                "Acct-Delay-Time",
                List.of("0"),
                "Framed-IP-Address",
                List.of(addresses));
        node.accounting()
                .report(new RadiusPacket(attributes, USER, "bng", 0), "", LocalCluster.deadline())
                .join();
    }
}
