package io.nexus.cluster.membership.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.FakeGroups;
import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.cluster.peer.v1.TermReport;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.raft.RaftGroupView.Condition;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Node a leads segment 1 in term 7, and node b asks it. */
final class TermReportsTest {
    private static final List<String> VOTERS = List.of("a", "b", "c");

    private final FakeGroups leaderGroups = new FakeGroups();
    private final FakeGroups senderGroups = new FakeGroups();
    private Path directory;
    private TermReports leader;
    private TermReports sender;

    @BeforeEach
    void elect(@TempDir Path temporary) {
        directory = temporary;
        leader = new TermReports("a", leaderGroups, DiskMarks.open(directory.resolve("a"), "a"));
        sender = new TermReports("b", senderGroups, DiskMarks.open(directory.resolve("b"), "b"));
        leaderGroups.leads(1, 7, "a", VOTERS);
        senderGroups.follows(1, 7, "a", VOTERS);
    }

    private boolean confirms(TermReports asking) {
        return leader.confirmsLeadership(1, asking.report(List.of(1)));
    }

    @ParameterizedTest
    @CsvSource({"a b, true", "a b c, true", "a b c d, false", "a b c d e, false", "a c d, false", "b c d, false"})
    void report_confirmsOnlyIfBothNodesAreAMajorityOfTheLeadersVoters(String voters, boolean expected) {
        leaderGroups.leads(1, 7, "a", List.of(voters.split(" ", -1)));
        assertThat(confirms(sender)).isEqualTo(expected);
    }

    /** The last value is term 7 of the next incarnation. */
    @ParameterizedTest
    @ValueSource(longs = {6, 8, (1L << 32) + 7})
    void reportOfAnotherTerm_confirmsNothing(long term) {
        senderGroups.follows(1, term, "a", VOTERS);
        assertThat(confirms(sender)).isFalse();
    }

    @Test
    void requestWithoutATermForTheSegment_confirmsNothing() {
        senderGroups.follows(2, 7, "a", VOTERS);
        assertThat(leader.confirmsLeadership(1, sender.report(List.of(2)))).isFalse();
        assertThat(leader.confirmsLeadership(1, TermReport.getDefaultInstance()))
                .isFalse();
    }

    @Test
    void stoppedOrMissingReplica_reportsNoTerm() {
        RaftGroupView stopped = inTurn(new GroupState(1, true, false, 7, "a", VOTERS, Condition.STOPPED));
        assertThat(confirms(new TermReports("b", stopped, sender.marks()))).isFalse();
        senderGroups.gone(1);
        assertThat(sender.report(List.of(1)).getTermsMap()).isEmpty();
    }

    @Test
    void leaderThatStepsDownWhileItReadsItsState_confirmsNothing() {
        senderGroups.follows(1, 8, "c", VOTERS);
        RaftGroupView steppingDown = inTurn(
                new GroupState(1, true, true, 8, "c", VOTERS, Condition.LIVE),
                new GroupState(1, true, false, 8, "c", VOTERS, Condition.LIVE));
        leader = new TermReports("a", steppingDown, leader.marks());
        assertThat(confirms(sender)).isFalse();
    }

    @Test
    void senderWithARolledBackDisk_confirmsNothing_howeverOftenItRestarts() throws IOException {
        sender.marks().advance(VOTERS);
        Path copy = Files.copy(directory.resolve("b"), directory.resolve("copy"));
        sender.marks().advance(VOTERS);
        leader.marks().recordPeerMark(sender.marks().last());
        sender.marks().advance(VOTERS);
        assertThat(confirms(sender)).isTrue();

        for (int restart = 0; restart < 3; restart++) {
            TermReports rolledBack = new TermReports("b", senderGroups, DiskMarks.open(copy, "b"));
            assertThat(confirms(rolledBack)).isFalse();
            rolledBack.marks().advance(VOTERS);
        }
    }

    /** Returns one state for each call, and then repeats the last. */
    private static RaftGroupView inTurn(GroupState... states) {
        AtomicInteger calls = new AtomicInteger();
        return new RaftGroupView() {
            @Override
            public GroupState group(int segment) {
                return states[Math.min(calls.getAndIncrement(), states.length - 1)];
            }

            @Override
            public String leader(int segment) {
                return "a";
            }
        };
    }
}
