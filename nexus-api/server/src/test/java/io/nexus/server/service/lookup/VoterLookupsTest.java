package io.nexus.server.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.service.ReadConsistency;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node b is a voter in the segment that node a leads, and node c is a read replica. */
class VoterLookupsTest extends LookupFixture {
    private static final ReadConsistency LINEARIZABLE = new ReadConsistency(null, 0, true);

    @BeforeEach
    void nameVoters() {
        lab.voters = List.of("a", "b", "d");
    }

    @Test
    void missAtAVoter_needsNoRoundOfHeartbeats() {
        assertThat(bySubscriber(b, "nobody", "v4", ReadConsistency.LOCAL).allocations())
                .isEmpty();
        assertThat(bySubscriber(b, "nobody", "v4", LINEARIZABLE).allocations()).isEmpty();
        assertThat(a.asked).isZero();
    }

    @Test
    void missAtAReadReplica_needsARoundOfHeartbeats() {
        assertThat(bySubscriber(c, "nobody", "v4", ReadConsistency.LOCAL).allocations())
                .isEmpty();
        assertThat(a.asked).isPositive();
    }

    @Test
    void deposedLeader_askedByAVoterOfALaterTerm_confirmsNothing() {
        b.term = 2;
        lab.cannotProve.add("a");
        assertProblem(
                b.lookups.bySubscriber("nobody", "v4", ReadConsistency.LOCAL, inHalfASecond()),
                Reason.OWNER_UNREACHABLE);
    }
}
