package io.nexus.cli.systemd;

import static io.nexus.server.node.NodeCondition.Phase.CATCHING_UP;
import static io.nexus.server.node.NodeCondition.Phase.OPENING;
import static io.nexus.server.node.NodeCondition.Phase.READY;
import static io.nexus.server.node.NodeCondition.Phase.WAITING_FOR_PEERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.nexus.server.node.NodeCondition;
import io.nexus.server.node.NodeCondition.Phase;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReadinessReporterTest {
    private static final String EXTEND = "EXTEND_TIMEOUT_USEC=90000000";
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final List<String> sent = new ArrayList<>();
    private boolean failing;
    private Duration uptime = Duration.ZERO;
    private final ReadinessReporter reporter = new ReadinessReporter(message -> {
        if (failing) {
            throw new IOException("full");
        }
        sent.addAll(message);
    });

    @Test
    void readyNode_startsAtOnce_andLaterSendsOnlyChanges() throws IOException {
        assertThat(stay(READY, SECOND)).containsExactly("STATUS=Ready", "READY=1");
        assertThat(stay(READY, Duration.ofMinutes(10))).isEmpty();
        assertThat(stay(WAITING_FOR_PEERS, Duration.ofMinutes(1), "a", "b")).containsExactly("STATUS=Not ready: a; b");
    }

    @Test
    void nodeWithoutPeers_startsAfterAShortWait() throws IOException {
        stay(OPENING, Duration.ofMinutes(1));
        assertThat(stay(WAITING_FOR_PEERS, ReadinessReporter.PEER_WAIT.minus(SECOND)))
                .doesNotContain("READY=1");
        assertThat(stay(WAITING_FOR_PEERS, SECOND)).containsExactly("READY=1");
    }

    @Test
    void nodeWithQuorum_extendsTheTimeoutUntilTheLimit() throws IOException {
        stay(OPENING, Duration.ofMinutes(10));
        assertThat(stay(CATCHING_UP, ReadinessReporter.CATCH_UP_WAIT.minus(SECOND)))
                .hasSizeGreaterThan(20)
                .containsOnly(EXTEND);
        assertThat(stay(CATCHING_UP, Duration.ofMinutes(1))).containsExactly("READY=1");
    }

    @Test
    void shortLossOfQuorum_doesNotEndTheStart() throws IOException {
        for (int i = 0; i < 5; i++) {
            assertThat(stay(WAITING_FOR_PEERS, Duration.ofSeconds(5))).doesNotContain("READY=1");
            assertThat(stay(CATCHING_UP, SECOND)).doesNotContain("READY=1");
        }
    }

    @Test
    void nodeThatNeverOpens_runsIntoTheStartTimeout() throws IOException {
        assertThat(stay(OPENING, ReadinessReporter.OPEN_WAIT)).contains(EXTEND).doesNotContain("READY=1");
        assertThat(stay(OPENING, Duration.ofMinutes(10))).isEmpty();
    }

    @Test
    void failedMessage_isSentAgain() throws IOException {
        failing = true;
        assertThatIOException().isThrownBy(() -> stay(READY, SECOND));
        failing = false;
        assertThat(stay(READY, SECOND)).containsExactly("STATUS=Ready", "READY=1");
    }

    @Test
    void status_isOneShortLine() throws IOException {
        assertThat(stay(CATCHING_UP, SECOND, "peer replies: no\nREADY=1", "x".repeat(10_000))
                        .get(0))
                .startsWith("STATUS=Not ready: peer replies: no READY=1; xxx")
                .hasSizeLessThan(600);
    }

    /** Reports the same condition once a second, and returns what was sent. */
    private List<String> stay(Phase phase, Duration duration, String... reasons) throws IOException {
        sent.clear();
        for (long i = 0; i < duration.toSeconds(); i++) {
            uptime = uptime.plus(SECOND);
            reporter.report(new NodeCondition(phase, List.of(reasons)), uptime);
        }
        return List.copyOf(sent);
    }
}
