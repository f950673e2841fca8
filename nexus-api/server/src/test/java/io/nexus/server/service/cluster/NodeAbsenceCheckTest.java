package io.nexus.server.service.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.BrokenLink;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each letter is a node. The node {@code a} is the one that is drained or leaves. */
final class NodeAbsenceCheckTest {
    private static final String LINK = "the link between nodes b and c is broken";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # nodes | voters | silent | link | refuses drain | refuses leave
            a       | a      | ''     | ''   | false | false
            ab      | ab     | ''     | ''   | false | false
            ab      | ab     | b      | ''   | false | true
            abc     | abc    | ''     | ''   | false | false
            abc     | abc    | c      | ''   | true  | true
            abc     | abc    | a      | ''   | false | false
            abc     | abc    | ''     | bc   | true  | true
            abc     | abc    | b      | ab   | false | false
            abcd    | abc    | c      | ''   | true  | false
            abcd    | abc    | d      | ''   | false | false
            abcd    | abc    | ''     | bc   | true  | false
            abcd    | abc    | ''     | bd   | false | false
            abcde   | abcde  | e      | ''   | false | false
            abcde   | abcde  | de     | ''   | true  | true
            """)
    void refuses_onlyIfTheOthersCouldNotAllServe(
            String nodes, String voters, String silent, String link, boolean refusesDrain, boolean refusesLeave) {
        NodeAbsenceCheck check = new NodeAbsenceCheck(new View(nodes, voters, silent, link), "a");

        assertThat(check.obstacleToStop().isPresent()).isEqualTo(refusesDrain);
        assertThat(check.obstacleToLeave().isPresent()).isEqualTo(refusesLeave);
    }

    @Test
    void onlyNodeThatReachesBothOthers_isRefusedWithTheLink() {
        assertThat(new NodeAbsenceCheck(new View("abc", "abc", "", "bc"), "a").obstacleToStop())
                .contains(LINK);
    }

    @Test
    void nodeBehindABrokenLink_isRunning() {
        assertThat(NodeAbsenceCheck.isRunning(new View("abc", "abc", "b", "ab"), "b"))
                .isTrue();
        assertThat(NodeAbsenceCheck.isRunning(new View("abc", "abc", "b", ""), "b"))
                .isFalse();
    }

    private record View(String nodes, String voters, String silent, String link) implements ClusterView {
        @Override
        public String selfId() {
            return "a";
        }

        @Override
        public ClusterPlan plan() {
            List<NodeEntry> entries = letters(nodes).stream()
                    .map(id -> new NodeEntry(id, id, id + ":9002", id + ":9003", id + ":9000", id + ":9001"))
                    .toList();
            return new ClusterPlan(1, "c", entries, 1, 0, 2, 1, List.of(letters(voters), letters(voters)));
        }

        @Override
        public Liveness liveness(String nodeId) {
            return new Liveness(silent.contains(nodeId) ? State.SUSPECT : State.UP, 0);
        }

        @Override
        public List<BrokenLink> brokenLinks() {
            return link.isEmpty()
                    ? List.of()
                    : List.of(new BrokenLink(List.of(
                            new BrokenLink.Failure(link.substring(0, 1), link.substring(1), BrokenLink.Port.PEER))));
        }

        @Override
        public long stalenessMillis(int segment) {
            return 0;
        }

        private static List<String> letters(String text) {
            return text.chars().mapToObj(Character::toString).toList();
        }
    }
}
