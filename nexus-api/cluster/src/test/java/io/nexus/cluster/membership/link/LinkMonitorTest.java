package io.nexus.cluster.membership.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.BrokenLink;
import io.nexus.cluster.membership.NodeReach;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Gives every node the same picture of the links, and lets the leaderships move as the monitors advise. */
final class LinkMonitorTest {
    private static final List<String> THREE = List.of("a", "b", "c");
    private static final List<String> FIVE = List.of("a", "b", "c", "d", "e");

    private final Map<String, LinkMonitor> monitors = new TreeMap<>();
    private final Set<BrokenLink.Failure> failures = new HashSet<>();
    private List<String> running = THREE;
    private long nowNanos;

    @Test
    void bothEndsOfABrokenLink_handOverToTheThirdNode() {
        cut("a", "b");
        pass(4);

        assertThat(betterLeaders("a", THREE)).containsExactly("c");
        assertThat(betterLeaders("b", THREE)).containsExactly("c");
        assertThat(betterLeaders("c", THREE)).isEmpty();
        assertThat(monitors.get("c").brokenLinks())
                .singleElement()
                .extracting(link -> link.describeFailures(List.of()))
                .isEqualTo(
                        "a cannot reach the peer and Raft ports of b, and b cannot reach the peer and Raft ports of a");
    }

    @Test
    void drainedThirdNode_givesAllLeadershipsToOneEnd() {
        pass(1);
        assertThat(monitors.get("c").bestLeaders(THREE, List.of("b", "a"))).containsExactly("b", "a");

        cut("a", "b");
        pass(4);

        assertThat(monitors.get("c").bestLeaders(THREE, List.of("b", "a"))).containsExactly("a");
    }

    @Test
    void shortFailure_movesNothing() {
        for (int round = 0; round < 5; round++) {
            cut("a", "b");
            pass(2);
            assertThat(betterLeaders("a", THREE)).isEmpty();
            failures.clear();
            pass(1);
        }

        assertThat(monitors.get("a").isStable()).isTrue();
    }

    @Test
    void stoppedNode_hasNoBrokenLink() {
        running = List.of("a", "c");
        cut("a", "b");
        cut("c", "b");
        pass(60);

        assertThat(monitors.get("a").brokenLinks()).isEmpty();
        assertThat(monitors.get("a").isStable()).isTrue();
        assertThat(betterLeaders("a", THREE)).isEmpty();
    }

    @Test
    void flappingLink_suspendsBalancing_untilAMinuteAfterItsLastFailure() {
        for (int round = 0; round < 5; round++) {
            cut("a", "b");
            pass(5);
            failures.clear();
            pass(55);
            assertThat(monitors.values()).noneMatch(LinkMonitor::isStable);
        }

        pass(6);
        assertThat(monitors.values()).allMatch(LinkMonitor::isStable);
    }

    @Test
    void raftPortOfAReadReplica_doesNotMatterToTheSegment() {
        running = FIVE;
        failures.add(new BrokenLink.Failure("a", "d", BrokenLink.Port.RAFT));
        pass(4);

        assertThat(betterLeaders("a", THREE)).isEmpty();
        assertThat(betterLeaders("a", FIVE)).containsExactly("b", "c", "e");
    }

    @Test
    void nodeThatReachesNoMajority_doesNotDrawTheLeadershipFromOneThatDoes() {
        running = FIVE;
        List.of("b", "c", "d").forEach(other -> cut("a", other));
        cut("b", "e");
        pass(4);

        assertThat(betterLeaders("c", FIVE)).isEmpty();
        assertThat(betterLeaders("e", FIVE)).containsExactly("c", "d");
    }

    @Test
    void leaderWithoutHeartbeatReplies_handsOverToAnyCandidate() {
        running = List.of("a");
        cut("a", "b");
        cut("a", "c");
        pass(4);

        assertThat(betterLeaders("a", THREE)).containsExactly("b", "c");
    }

    /** Tries all 1,024 sets of broken links between five voters, and every leader that Raft could elect. */
    @Test
    void transfersEnd_andThenServeEveryNodeWithAMajority_ifAnyVoterCan() {
        running = FIVE;
        for (int links = 0; links < 1 << 10; links++) {
            failures.clear();
            monitors.clear();
            for (int from = 0, bit = 0; from < 5; from++) {
                for (int to = 0; to < from; to++, bit++) {
                    if ((links >> bit & 1) == 1) {
                        cut(FIVE.get(from), FIVE.get(to));
                    }
                }
            }
            pass(4);
            List<String> majority =
                    FIVE.stream().filter(node -> reachedBy(node).size() >= 3).toList();
            boolean isPossible =
                    majority.stream().anyMatch(node -> reachedBy(node).containsAll(majority));
            for (String first : majority) {
                String last = lastLeader(first);
                assertThat(reachedBy(last).containsAll(majority))
                        .as("links %d, from leader %s to %s", links, first, last)
                        .isEqualTo(isPossible);
            }
        }
    }

    private String lastLeader(String first) {
        List<String> leaders = new ArrayList<>();
        for (String leader = first; ; ) {
            assertThat(leaders).as("earlier leaders under %s", failures).doesNotContain(leader);
            leaders.add(leader);
            List<String> better = monitors.get(leader).betterLeaders(FIVE, without(reachedBy(leader), leader));
            if (better.isEmpty()) {
                return leader;
            }
            leader = better.get(better.size() - 1);
        }
    }

    private List<String> reachedBy(String node) {
        return FIVE.stream()
                .filter(other -> !failed(node, BrokenLink.Port.PEER).contains(other))
                .toList();
    }

    private List<String> betterLeaders(String leader, List<String> voters) {
        return monitors.get(leader).betterLeaders(voters, without(voters, leader));
    }

    private static List<String> without(List<String> nodes, String node) {
        return nodes.stream().filter(other -> !other.equals(node)).toList();
    }

    private void cut(String a, String b) {
        for (BrokenLink.Port port : BrokenLink.Port.values()) {
            failures.add(new BrokenLink.Failure(a, b, port));
            failures.add(new BrokenLink.Failure(b, a, port));
        }
    }

    private void pass(int seconds) {
        List<NodeReach> reaches = running.stream()
                .map(node ->
                        new NodeReach(node, failed(node, BrokenLink.Port.PEER), failed(node, BrokenLink.Port.RAFT)))
                .toList();
        for (int second = 0; second < seconds; second++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            running.forEach(node -> monitors.computeIfAbsent(node, id -> new LinkMonitor(id, List::of))
                    .update(reaches, nowNanos));
        }
    }

    private Set<String> failed(String from, BrokenLink.Port port) {
        return failures.stream()
                .filter(failure -> failure.from().equals(from) && failure.port() == port)
                .map(BrokenLink.Failure::to)
                .collect(Collectors.toSet());
    }
}
