package io.nexus.cluster.membership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ReplicaMove.Phase;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A replica of segment 1 goes from a to d, and one of segment 2 as well. */
final class ShutOutTest {
    private final PlacementBackoff shutOut = new PlacementBackoff(Duration.ofMinutes(5));
    private final Map<Integer, Set<String>> members = new HashMap<>();
    private final ClusterChanges moves =
            ClusterChanges.NONE.begin(1, "a", "d", Phase.SWITCH, 0).begin(2, "a", "d", Phase.SWITCH, 0);
    private long minute;

    @BeforeEach
    void nobodyHasTakenItIn() {
        members.put(1, Set.of("a", "b", "c"));
        members.put(2, Set.of("a", "b", "c"));
        assertThat(look(moves)).isEmpty();
    }

    @Test
    void node_thatNoGroupTakesIn_getsNothingForAsLongAsItWasWaitedFor() {
        minute = 5;
        assertThat(look(moves)).isEmpty();
        minute = 6;
        assertThat(look(moves)).containsExactly("d");
        minute = 10;
        assertThat(look(ClusterChanges.NONE)).as("its moves were given up").containsExactly("d");
        minute = 11;
        assertThat(look(ClusterChanges.NONE)).as("it may be reached by now").isEmpty();
        assertThat(look(moves)).as("and is waited for again").isEmpty();
    }

    @Test
    void node_thatAGroupTookIn_isWaitedForFurther() {
        members.put(1, Set.of("b", "c", "d"));
        minute = 4;
        assertThat(look(moves)).isEmpty();
        members.remove(1);
        minute = 6;
        assertThat(look(moves)).isEmpty();
        minute = 10;
        assertThat(look(moves)).containsExactly("d");
        members.put(2, Set.of("b", "c", "d"));
        assertThat(look(moves)).as("it is reached after all").isEmpty();
    }

    @Test
    void groupWithoutALeader_saysNothingOfTheNode() {
        members.clear();
        minute = 4;
        assertThat(look(moves)).isEmpty();
        minute = 9;
        assertThat(look(moves)).isEmpty();
    }

    private Set<String> look(ClusterChanges changes) {
        return shutOut.update(changes, members, Duration.ofMinutes(minute).toNanos());
    }
}
