package io.nexus.api.client.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.gateway.RenewalScheduler.DueLease;
import io.nexus.api.v1.Allocation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RenewalTurnsTest {
    private final RenewalScheduler turns = new RenewalScheduler(4);

    @Test
    void poolsTakeTurns_theFirstToEndInFront() {
        turns.setDue(List.of(due("a", 30), due("a", 10), due("a", 20), due("b", 90)));
        assertThat(begin()).containsExactly("a-10", "b-90", "a-20", "a-30");
    }

    @Test
    void lostPool_holdsUpNoOther() {
        List<DueLease> due = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            due.add(due("lost", i));
            due.add(due("well", 1_000 + i));
        }
        turns.setDue(due);
        assertThat(begin()).containsExactly("lost-0", "well-1000", "lost-1", "well-1001");
        turns.onFinished(due("lost", 0).holder(), false);
        turns.onFinished(due("lost", 1).holder(), false);
        assertThat(begin()).as("one more try at the lost one").containsExactly("lost-2", "well-1002");
        turns.onFinished(due("well", 1_000).holder(), true);
        turns.onFinished(due("well", 1_001).holder(), true);
        assertThat(begin()).containsExactly("well-1003", "well-1004");

        turns.onFinished(due("lost", 2).holder(), true);
        turns.onFinished(due("well", 1_002).holder(), true);
        assertThat(begin()).as("it is back").containsExactly("lost-3", "well-1005");
    }

    @Test
    void whatIsUnderWay_isNotPlannedAgain() {
        List<DueLease> due = List.of(due("a", 1), due("a", 2));
        turns.setDue(due);
        assertThat(begin()).hasSize(2);
        turns.setDue(due);
        assertThat(begin()).isEmpty();
        turns.onFinished(due("a", 1).holder(), true);
        turns.setDue(due);
        assertThat(begin()).containsExactly("a-1");
    }

    private List<String> begin() {
        List<String> begun = new ArrayList<>();
        for (Holder next = turns.next(); next != null; next = turns.next()) {
            begun.add(next.subscriber());
        }
        return begun;
    }

    private static DueLease due(String pool, long end) {
        Holder holder = Holder.of(pool + "-" + end, pool);
        return new DueLease(
                holder,
                Allocation.newBuilder().setPoolId(pool).setExpiresAt(end).build());
    }
}
