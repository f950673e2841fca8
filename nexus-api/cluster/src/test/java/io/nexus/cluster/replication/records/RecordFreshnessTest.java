package io.nexus.cluster.replication.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.crdt.records.Dot;
import io.nexus.crdt.records.Origin;
import io.nexus.crdt.records.VersionVector;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RecordFreshnessTest {
    private static final Origin A = new Origin(new UUID(0, 1), 1);
    private static final Origin B = new Origin(new UUID(0, 2), 1);

    private final long now = System.nanoTime();
    private final RecordFreshness freshness = new RecordFreshness();

    private static VersionVector upTo(Origin origin, long seq) {
        return VersionVector.of(new Dot(origin, seq));
    }

    private long ago(long millis) {
        return now - TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private void assertAge(long millis) {
        assertThat(freshness.stalenessMillis()).isBetween(millis, millis + 9_000);
    }

    @Test
    void age_isThatOfTheMemberWhoseWritesAreOldestHere() {
        freshness.updateMembers(Set.of("a", "b"), now);
        freshness.onProbeResponse("a", upTo(A, 5), true, ago(10_000));
        freshness.update(upTo(A, 5), true);
        assertThat(freshness.stalenessMillis()).as("nothing is known of b").isEqualTo(-1);
        freshness.onProbeResponse("b", upTo(B, 1), true, ago(20_000));
        freshness.update(upTo(A, 5), true);
        assertThat(freshness.stalenessMillis()).as("b's write is not here").isEqualTo(-1);
        freshness.update(upTo(A, 5).join(upTo(B, 1)), true);
        assertAge(20_000);
        freshness.onProbeResponse("b", upTo(B, 2), true, ago(1));
        freshness.update(upTo(A, 5).join(upTo(B, 1)), true);
        assertAge(20_000);
        freshness.update(upTo(A, 5).join(upTo(B, 2)), true);
        assertAge(10_000);
        freshness.updateMembers(Set.of("b"), now);
        freshness.update(VersionVector.EMPTY, true);
        assertAge(0);
    }

    /** Who joined may have written since the member list was known to be without it, and not before. */
    @Test
    void memberThatIsNew_isAsOldAsTheMemberListWithoutIt() {
        freshness.updateMembers(Set.of(), ago(30_000));
        freshness.updateMembers(Set.of("a"), ago(10_000));
        freshness.update(VersionVector.EMPTY, true);
        assertAge(30_000);
        freshness.onProbeResponse("a", VersionVector.EMPTY, true, ago(1));
        freshness.update(VersionVector.EMPTY, true);
        assertAge(10_000);
    }

    @Test
    void theOnlyNode_isNeverBehind() {
        freshness.updateMembers(Set.of(), ago(30_000));
        freshness.update(VersionVector.EMPTY, false);
        assertThat(freshness.stalenessMillis()).isZero();
        assertThat(freshness.complete()).isTrue();
    }

    /** A disk that was set back never has again what its node said before. */
    @Test
    void answerThatIsNeverReached_doesNotStandInTheWay() {
        freshness.updateMembers(Set.of("a"), now);
        for (int i = 0; i < 20; i++) {
            freshness.onProbeResponse("a", upTo(A, 100), true, ago(10_000));
        }
        freshness.onProbeResponse("a", upTo(A, 7), true, ago(1_000));
        freshness.update(upTo(A, 7), true);
        assertAge(1_000);
    }

    @Test
    void copyThatBeganEmpty_isComplete_whenItHasWhatACompleteOneHas() {
        freshness.updateMembers(Set.of("a", "b"), now);
        freshness.markUnavailable("a");
        freshness.markUnavailable("b");
        freshness.update(VersionVector.EMPTY, false);
        assertThat(freshness.complete()).isFalse();
        assertThatThrownBy(freshness::requireComplete).hasMessageContaining("not received all records");
        freshness.onProbeResponse("a", VersionVector.EMPTY, false, now);
        freshness.update(VersionVector.EMPTY, false);
        assertThat(freshness.complete()).as("a may be as empty as this one").isFalse();
        freshness.onProbeResponse("b", upTo(B, 3), true, now);
        freshness.update(upTo(B, 2), false);
        assertThat(freshness.complete()).isFalse();
        freshness.update(upTo(B, 3), false);
        assertThat(freshness.complete()).isTrue();
    }

    @Test
    void copiesThatAllBeganEmpty_areCompleteTogether() {
        freshness.updateMembers(Set.of("a", "b"), now);
        freshness.onProbeResponse("a", VersionVector.EMPTY, false, now);
        freshness.onProbeResponse("b", VersionVector.EMPTY, false, now);
        freshness.update(VersionVector.EMPTY, false);
        assertThat(freshness.complete()).isTrue();
    }

    @Test
    void copyThatWasComplete_waitsOnlyForThoseThatAnswer() {
        freshness.updateMembers(Set.of("a", "b"), now);
        freshness.markUnavailable("a");
        freshness.update(VersionVector.EMPTY, true);
        assertThat(freshness.complete()).isFalse();
        freshness.markUnavailable("b");
        freshness.update(VersionVector.EMPTY, true);
        assertThat(freshness.complete()).isTrue();
        assertThat(freshness.stalenessMillis()).isEqualTo(-1);
    }
}
