package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.system.nemesis.Fault.Act;
import io.nexus.cli.system.nemesis.Fault.Layer;
import io.nexus.cli.system.nemesis.Fault.Reach;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which faults come, and which are said not to. */
class PlanTest {
    private static final Fault KILL = fault("kill", Layer.PROCESS, Reach.ONE);
    private static final Fault PAUSE = fault("pause", Layer.PROCESS, Reach.ONE);
    private static final Fault LOSS = fault("loss", Layer.NETWORK, Reach.ALL);
    private static final Fault CUT = fault("cut", Layer.NETWORK, Reach.ONE);

    private static Fault fault(String name, Layer layer, Reach reach) {
        return new Fault(name, layer, reach, Set.of(), 1, 0, Duration.ZERO, Act.NOTHING, Act.NOTHING);
    }

    @Test
    void whatCannotComeWithTheCompanion_isNamed() {
        Plan plan = new Plan(List.of(KILL, PAUSE, LOSS, CUT), KILL, new Random(1));

        assertThat(plan.toCome()).containsExactly(List.of(KILL, CUT));
        assertThat(plan.leftOut()).containsExactly(PAUSE, LOSS);
        assertThat(new Plan(List.of(PAUSE, LOSS), null, new Random(1)).leftOut())
                .isEmpty();
    }

    @Test
    void processFault_isNotPairedWithADiskFault() {
        Fault full = fault("full", Layer.DISK, Reach.ONE);

        assertThat(new Plan(List.of(full, CUT), KILL, new Random(1)).leftOut()).containsExactly(full);
    }

    @Test
    void faultThatNeedsAQuorum_precedesANetworkFault() {
        Fault pause = PAUSE.needingQuorum();

        assertThat(new Plan(List.of(KILL, pause), CUT, new Random(1)).toCome())
                .containsExactlyInAnyOrder(List.of(CUT, KILL), List.of(pause, CUT));
    }

    @Test
    void companionThatNothingCanComeWith_isRefusedByName() {
        assertThatThrownBy(() -> new Plan(List.of(PAUSE, LOSS), KILL, new Random(1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("kill");
    }
}
