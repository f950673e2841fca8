package io.nexus.cluster.raft.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.raft.election.CandidateSelector.Claim;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HeirsTest {
    private static final List<String> VOTERS = List.of("a", "c", "b");

    @Test
    void equalLogs_preferredOwnerStands() {
        assertThat(heir(new Claim(3, 10, true), new Claim(3, 10, true))).hasValue("c");
    }

    @Test
    void longestLog_comesFirst_andALaterTermCountsMoreThanMoreEntries() {
        assertThat(heir(new Claim(3, 11, true), new Claim(3, 10, true))).hasValue("b");
        assertThat(heir(new Claim(4, 1, true), new Claim(3, 10, true))).hasValue("b");
    }

    @Test
    void unwilling_standsOnlyIfNobodyElseCanWin() {
        assertThat(heir(new Claim(3, 10, true), new Claim(3, 10, false))).hasValue("b");
        assertThat(heir(new Claim(3, 10, true), new Claim(3, 11, false))).hasValue("c");
    }

    @Test
    void someMemberSaysNothing_nobodyStands() {
        Map<String, Claim> one = Map.of("b", new Claim(3, 10, true));
        assertThat(CandidateSelector.select(Set.of("b", "c"), one, VOTERS)).isEmpty();
        assertThat(CandidateSelector.select(Set.of("b"), one, VOTERS))
                .as("one of two has no majority")
                .isEmpty();
    }

    private static Optional<String> heir(Claim b, Claim c) {
        return CandidateSelector.select(Set.of("b", "c"), Map.of("b", b, "c", c), VOTERS);
    }
}
