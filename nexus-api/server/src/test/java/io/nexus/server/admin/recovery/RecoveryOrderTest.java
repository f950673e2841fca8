package io.nexus.server.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.server.admin.recovery.RebuildPlan.Verdict;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.model.Reason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The majority of segment 2 comes back while segment 1 is rebuilt. */
final class RecoveryOrderTest implements RecoverySequencer.Steps {
    private final List<String> done = new ArrayList<>();
    private final Set<Integer> lost = new HashSet<>(List.of(1, 2, 3));
    private List<String> losses = List.of();
    /** Each fails once. */
    private final Set<String> failures = new HashSet<>();
    /** Has something to settle, and cannot be reached afterwards. */
    private int lostAgain = -1;

    @Override
    public RebuildPlan replan(int segment) {
        Verdict verdict = lost.contains(segment) ? Verdict.LOST : Verdict.HEALTHY;
        return new RebuildPlan(segment, verdict, "", null, 2, List.of(), List.of(), losses, List.of(), Map.of(), null);
    }

    @Override
    public void rebuild(RebuildPlan plan) throws IOException {
        done.add("rebuild " + plan.segment());
        lost.remove(2);
        if (failures.remove("read " + plan.segment())) {
            throw new IOException("ended before the last chunk");
        }
        if (failures.remove("decode " + plan.segment())) {
            throw new MalformedBytesException("row of version 99");
        }
        if (failures.remove("rebuild " + plan.segment())) {
            throw Problem.of(Reason.NO_LEADER, "it did not begin").exception();
        }
    }

    @Override
    public boolean settle(int segment) {
        done.add("settle " + segment);
        if (failures.remove("settle " + segment)) {
            throw Problem.of(Reason.NO_LEADER, "nobody settles").exception();
        }
        return segment == lostAgain;
    }

    @Override
    public void updatePools(int segment, boolean isLast) {
        done.add((isLast ? "inform at last " : "inform ") + segment);
        if (segment == 1) {
            throw Problem.of(Reason.SEGMENT_RECOVERING, "not yet").exception();
        }
        if (segment == lostAgain && done.contains("settle " + segment)) {
            throw Problem.of(Reason.NO_LEADER, "lost again").exception();
        }
    }

    private List<RebuildPlan> survey() {
        return List.of(replan(0), replan(1), replan(2), replan(3));
    }

    @Test
    void aSegmentThatServesAgainWhenItsTurnComes_isNotRebuilt() throws Exception {
        assertThatThrownBy(() -> new RecoverySequencer(false, this).run(survey()))
                .hasMessageContaining("not yet");
        assertThat(done)
                .containsExactly(
                        "inform 0",
                        "settle 0",
                        "rebuild 1",
                        "inform 1",
                        "inform 2",
                        "settle 2",
                        "rebuild 3",
                        "inform 3",
                        "settle 3",
                        "inform at last 1");
    }

    @Test
    void aSegmentIsSettled_onlyWhenItHasHeardOfItsPools_andNoOtherWaitsForThat() {
        assertThatThrownBy(() -> new RecoverySequencer(false, this).run(survey()))
                .hasMessageContaining("not yet");
        assertThat(done).contains("settle 3").doesNotContain("settle 1");
        assertThat(done.indexOf("inform 3")).isLessThan(done.indexOf("settle 3"));
    }

    @Test
    void aSegmentThatIsLostAgainOnceItIsSettled_holdsUpNoOther_andIsTold() {
        lostAgain = 2;
        assertThatThrownBy(() -> new RecoverySequencer(false, this).run(List.of(replan(2), replan(3))))
                .hasMessageContaining("lost again");
        assertThat(done)
                .containsSubsequence(
                        "inform 2", "settle 2", "inform 2", "rebuild 3", "inform 3", "settle 3", "inform at last 2")
                .containsOnlyOnce("settle 2");
    }

    @Test
    void aSegmentThatCannotBeSettled_holdsUpNoOther_andIsSettledAtLast() {
        failures.add("settle 2");
        assertThatThrownBy(() -> new RecoverySequencer(false, this).run(survey()))
                .hasMessageContaining("not yet");
        assertThat(done).containsSubsequence("settle 2", "rebuild 3", "settle 3", "inform at last 2", "settle 2");
    }

    @Test
    void aSegmentThatCannotBeRebuilt_holdsUpNoOther_andIsTold() {
        failures.add("rebuild 3");
        assertThatThrownBy(() -> new RecoverySequencer(false, this).run(List.of(replan(3), replan(2))))
                .hasMessageContaining("did not begin");
        assertThat(done).contains("rebuild 3", "settle 2").doesNotContain("settle 3");
    }

    @ParameterizedTest
    @CsvSource({"read 3, ended before", "decode 3, row of version 99"})
    void aCopyThatCannotBeRead_holdsUpNoOtherSegment_andIsTold(String failure, String why) {
        failures.add(failure);
        assertThatThrownBy(() -> new RecoverySequencer(false, this).run(List.of(replan(3), replan(2))))
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining("segment 3 failed: " + why);
        assertThat(done).contains("rebuild 3", "settle 2").doesNotContain("settle 3");
    }

    /** Or the others could not hear of their pools. */
    @Test
    void aCatalogueThatWasNotSettled_isSettledFirst_whateverIsAskedFor() throws Exception {
        new RecoverySequencer(false, this).run(List.of(replan(3)));
        assertThat(done).containsExactly("inform 0", "settle 0", "rebuild 3", "inform 3", "settle 3");
    }

    @Test
    void whereSomethingMayBeMissing_nothingBeginsUntilThatIsAccepted() throws Exception {
        losses = List.of("all");
        assertThatThrownBy(() -> new RecoverySequencer(false, this).run(survey()))
                .isInstanceOf(ProblemException.class);
        assertThat(done).isEmpty();
        assertThatThrownBy(() -> new RecoverySequencer(true, this).run(survey()))
                .hasMessageContaining("not yet");
        assertThat(done).hasSize(10);
    }
}
