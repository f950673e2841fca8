package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.error.ProblemException;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DroppedReportsTest {
    @Test
    void drop_isAnnouncedForALimitedTime() {
        AtomicLong nanos = new AtomicLong(-1);
        DroppedReports dropped = new DroppedReports(nanos::get);
        assertThat(dropped.isAnyRecent()).isFalse();

        dropped.record();
        nanos.addAndGet(DroppedReports.ANNOUNCEMENT.toNanos() - 1);
        assertThat(dropped.isAnyRecent()).isTrue();

        nanos.incrementAndGet();
        assertThat(dropped.isAnyRecent()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "Interim-Update, OVERLOADED,        true",
        "Interim-Update, NO_LEADER,         true",
        "Interim-Update, OUTCOME_UNKNOWN,   true",
        "Interim-Update, INVARIANT_BROKEN,  true",
        "Interim-Update, PERMISSION_DENIED, false",
        "Start,          OVERLOADED,        true",
        "Stop,           OVERLOADED,        false"
    })
    void startOrUpdateThatTheClusterFailsToCommit_isADrop(String type, Reason failure, boolean isDrop) {
        try (RadiusNode node = new RadiusNode()) {
            node.createPool("homes", "10.1.0.0/28", 3_600);
            node.cluster.router.fail(command -> true, failure);
            RadiusAccounting accounting = node.accounting();
            Map<String, List<String>> attributes = Map.of(
                    "Acct-Status-Type", List.of(type),
                    "Acct-Session-Id", List.of("1"),
                    "Framed-IP-Address", List.of("10.1.0.5"));
            RadiusPacket report = new RadiusPacket(attributes, "jane", "bng-1", 0);

            assertThatThrownBy(accounting.report(report, "", LocalCluster.deadline())::join)
                    .hasCauseInstanceOf(ProblemException.class);

            assertThat(accounting.dropped().isAnyRecent()).isEqualTo(isDrop);
        }
    }
}
