package io.nexus.server.service.bng;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.LossCause;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.BngPaths;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.BngWait;
import io.nexus.statemachine.rows.LearningRow;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the kind of a BNG that has claims but no recorded call, as after a restore. */
final class RestoredBngSurveyTest {
    private static final Bng BNG = Bng.ofApi("bng-1");

    @Test
    void keptAddress_showsThatTheBngSynchronizes() {
        assertThat(synchronizes(8)).isTrue();
    }

    @Test
    void awaitedTable_showsThatTheBngSynchronizes() {
        assertThat(synchronizes(0, new BngWait.Table(BNG, 0))).isTrue();
    }

    @Test
    void oneMinuteLease_isNoEvidence_evenAfterAWaiver() {
        assertThat(synchronizes(0, new BngWait.Reports(BNG, 30_000, 0, 0))).isFalse();
        assertThat(synchronizes(0, new BngWait.Done(BNG, 0, 1))).isFalse();
    }

    private static boolean synchronizes(long kept, BngWait... awaited) {
        PoolEntry pool = null; // a survey without callers does not read it
        BngRow row = new BngRow(BNG, null, 1, 0, 0, 30_000, 0, new BngRow.Heard(0, 0, 0, 0), BngPaths.NONE)
                .with(new BngRow.OnApi(kept, List.of(), false));
        LearningRow learning = new LearningRow(
                new LearningRow.Loss(1, 1, 1, 0, 0, 0, 0, 0, LossCause.OPERATOR),
                LearningRow.Phase.LEARNING,
                0,
                List.of(awaited));
        GatewayIdSurvey survey = new GatewayIdSurvey();
        survey.add(new BngSurvey.Row(pool, 0, row, 0, learning));
        return survey.members(List.of(), Scope.ALL).get(0).use().synchronizes();
    }
}
