package io.nexus.cli.system.nemesis;

import static io.nexus.cli.system.nemesis.WriteKind.ALLOCATION;
import static io.nexus.cli.system.nemesis.WriteKind.SESSION_RECORD;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.system.nemesis.RevocationChecker.LateWrite;
import io.nexus.cli.system.nemesis.RevocationChecker.Outage;
import io.nexus.cli.system.nemesis.RevocationChecker.Revocation;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Plants violations in histories whose revocation is acknowledged at time 0. */
class RevocationCheckerTest {
    private static final long WINDOW = 100;
    private static final Outage PARTITION = new Outage(-10, 1000, true);
    private static final Outage CRASH = new Outage(-10, 1000, false);

    @ParameterizedTest
    @EnumSource
    void writeThatSucceeds_afterAllNodesConfirmed_isAViolation(WriteKind kind) {
        assertThat(check(PARTITION, accepted(kind, "n3", 1)))
                .singleElement()
                .asString()
                .contains(kind + " w at n3 succeeded", "key fired");
    }

    @Test
    void writeWithoutASuccessfulResponse_isAViolationOnlyIfItTookEffect() {
        List<LateWrite> unknown =
                List.of(new LateWrite(new Revocation("fired", 0, Set.of()), ALLOCATION, "w", "n1", 1, 2, false));
        RevocationChecker checker = new RevocationChecker(Duration.ofNanos(WINDOW), List.of());

        assertThat(checker.check(unknown, Set.of("other"))).isEmpty();
        assertThat(checker.check(unknown, Set.of("w")))
                .singleElement()
                .asString()
                .contains("took effect");
    }

    @ParameterizedTest
    @EnumSource
    void cutOffNode_mayWriteWithinTheWindow_unlessTheWriteIsAdministrative(WriteKind kind) {
        assertThat(check(PARTITION, accepted(kind, "n3", WINDOW, "n3")))
                .hasSize(kind == ALLOCATION || kind == SESSION_RECORD ? 0 : 1);
        assertThat(check(PARTITION, accepted(kind, "n3", WINDOW + 1, "n3"))).hasSize(1);
    }

    @Test
    void exception_coversNeitherANodeThatConfirmed_norOneThatHasCaughtUp() {
        assertThat(check(PARTITION, accepted(SESSION_RECORD, "n1", 1, "n3"))).hasSize(1);
        assertThat(check(new Outage(-10, 5, true), accepted(SESSION_RECORD, "n3", 6, "n3")))
                .hasSize(1);
    }

    @Test
    void allocationOnAnIntactNetwork_needsAQuorumThatHasNotConfirmed() {
        assertThat(check(CRASH, accepted(ALLOCATION, "n1", 1, "n3"))).hasSize(1);
        assertThat(check(CRASH, accepted(ALLOCATION, "n1", 1, "n3", "n4"))).isEmpty();
    }

    private static LateWrite accepted(WriteKind kind, String node, long startNanos, String... unconfirmed) {
        return new LateWrite(
                new Revocation("fired", 0, Set.of(unconfirmed)), kind, "w", node, startNanos, startNanos + 1, true);
    }

    private static List<String> check(Outage outage, LateWrite write) {
        return new RevocationChecker(Duration.ofNanos(WINDOW), List.of(outage)).check(List.of(write), Set.of());
    }
}
