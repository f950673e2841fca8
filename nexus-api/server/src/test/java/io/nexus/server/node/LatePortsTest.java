package io.nexus.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.error.ProblemException;
import io.nexus.statemachine.model.NodeEntry;
import java.time.Instant;
import java.time.InstantSource;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class LatePortsTest {
    private OptionalLong stamp = OptionalLong.empty();

    @Test
    void clock_isThatOfTheCluster_andSaysNothingBeforeItIsKnown() {
        StartupGate ports = new StartupGate(new NodeEntry("n", "n", "h:1", "h:2", "h:3", "h:4"), 4, 150);
        InstantSource clock = ports.clock();
        assertThatThrownBy(clock::millis)
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining("not joined a cluster");

        ports.open(new StartupGate.Components(null, null, null, null, null, null, () -> stamp, null, null));
        assertThatThrownBy(clock::millis).isInstanceOf(ProblemException.class).hasMessageContaining("clock");
        stamp = OptionalLong.of(5_000);

        assertThat(clock.millis()).isEqualTo(5_000);
    }

    @Test
    void clockOfRecords_isThatOfTheCluster_andThisNodesBeforeThatIsKnown() {
        StartupGate ports = new StartupGate(new NodeEntry("n", "n", "h:1", "h:2", "h:3", "h:4"), 4, 150);
        InstantSource clock = ports.clockWithFallback(() -> Instant.ofEpochMilli(9_000));
        assertThat(clock.millis()).isEqualTo(9_000);
        ports.open(new StartupGate.Components(null, null, null, null, null, null, () -> stamp, null, null));
        assertThat(clock.millis()).isEqualTo(9_000);
        stamp = OptionalLong.of(5_000);
        assertThat(clock.millis()).isEqualTo(5_000);
    }
}
