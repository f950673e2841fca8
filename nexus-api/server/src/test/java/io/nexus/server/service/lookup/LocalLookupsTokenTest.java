package io.nexus.server.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Position;
import io.nexus.crdt.Step;
import io.nexus.crdt.Token;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.TestLog;
import io.nexus.server.service.read.LookupResult;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.read.ReplicaRole;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Reason;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tokens that this node's copy does not simply have: of a lost branch, of the future, of another cluster. */
class LocalLookupsTokenTest extends LookupFixture {
    @Test
    void token_ofALostBranch_saysThatTheWriteIsLost_whoeverHearsOfTheNewBranchFirst() {
        Step kept = one.allocate(V4, "alice");
        c.copy(kept);
        Step lost = one.allocate(V4, "bob");
        rebuild(a, kept.seq());
        // c is still on the old branch, and behind the write: the owner tells it.
        assertProblem(c.lookups.bySubscriber("bob", "v4", least(lost.after().token()), soon()), Reason.WRITE_LOST);
        rebuild(c, kept.seq());
        a.kill();
        assertProblem(c.lookups.bySubscriber("bob", "v4", least(lost.after().token()), soon()), Reason.WRITE_LOST);
        assertProblem(c.lookups.bySubscriber("bob", null, least(lost.after().token()), soon()), Reason.WRITE_LOST);
    }

    @Test
    void token_ofAnOlderBranch_thatTheNewOneKept_isSatisfied() {
        Step kept = one.allocate(V4, "alice");
        c.copy(kept);
        rebuild(c, kept.seq());
        lab.owners.clear();
        LookupResult answer = bySubscriber(c, "alice", "v4", least(kept.after().token()));
        assertThat(answer.allocations()).hasSize(1);
        assertThat(answer.asOf()).extracting(ReadPosition::incarnation).containsExactly(2);
    }

    @Test
    void token_ofAWriteThatWasNeverMade_isRefusedAsSuch_withTheOwnersWord() {
        c.copy(one.allocate(V4, "alice"));
        Position owner = Objects.requireNonNull(a.store.segment(1).position());
        Token beyond = new Token(1, 1, owner.seq() + 5);
        assertProblem(c.lookups.bySubscriber("alice", "v4", least(beyond), soon()), Reason.INVALID_FIELD)
                .hasMessageContaining("token: The token names write " + beyond.seq());
        assertProblem(a.lookups.bySubscriber("alice", "v4", least(beyond), soon()), Reason.INVALID_FIELD);
        Token before = new Token(1, 0, 3); // of an incarnation that nobody knows
        assertProblem(c.lookups.bySubscriber("alice", "v4", least(before), soon()), Reason.INVALID_FIELD);
        a.kill();
        assertProblem(c.lookups.bySubscriber("alice", "v4", least(beyond), inHalfASecond()), Reason.STALE_READ);
    }

    @Test
    void token_ofANewerIncarnationThanTheOwners_isNotYetThere() {
        c.copy(one.allocate(V4, "alice"));
        ReadConsistency newer = least(new Token(1, 2, 1));
        assertProblem(c.lookups.bySubscriber("alice", "v4", newer, soon()), Reason.STALE_READ)
                .hasMessageContaining("incarnation 2");
    }

    @Test
    void token_ofASegmentThatThereIsNot_isRefused() {
        int beyond = ClusterPlan.streamsMax(LookupLab.SEGMENTS);
        assertProblem(
                        c.lookups.bySubscriber("alice", null, least(new Token(beyond, 1, 1)), soon()),
                        Reason.INVALID_FIELD)
                .hasMessageContaining("segment " + beyond + " of 2");
        ReadConsistency unheardOf = least(new Token(LookupLab.SEGMENTS + 1, 1, 1));
        assertProblem(c.lookups.bySubscriber("alice", null, unheardOf, soon()), Reason.STALE_READ)
                .hasMessageContaining("does not know segment 3 yet");
    }

    @Test
    void tokenAndBound_areBothKept() {
        Step alice = one.allocate(V4, "alice");
        c.copy(alice);
        two.allocate(V6, "alice"); // c has not heard of it
        lab.stalenessMillis = 500;
        ReadConsistency tokenOnly = least(alice.after().token());
        assertThat(bySubscriber(c, "alice", null, tokenOnly).allocations()).hasSize(1);
        ReadConsistency both = new ReadConsistency(alice.after().token(), 100, false);
        LookupResult answer = bySubscriber(c, "alice", null, both);
        assertThat(answer.allocations()).hasSize(2);
        assertThat(answer.asOf()).extracting(ReadPosition::role).containsOnly(ReplicaRole.OWNER);
        ReadConsistency never = new ReadConsistency(new Token(1, 1, 999), 10_000, false);
        assertProblem(c.lookups.bySubscriber("alice", null, never, soon()), Reason.INVALID_FIELD);
        ReadConsistency owner = new ReadConsistency(alice.after().token(), 100, true);
        assertThat(bySubscriber(c, "alice", null, owner).allocations()).hasSize(2);
    }

    @Test
    void poolThatWasMadeAgainInAnotherSegmentUnnoticed_isAskedOfAllOwners() {
        one.seal(V4);
        meta.remove(V4);
        var successor = TestLog.pool("v4", "10.1.0.0/24", 9, 2);
        two.open(successor);
        two.allocate(successor, "alice");
        // c takes the pool for one of segment 1, whose owner has nothing and does not have the pool either.
        assertThat(bySubscriber(c, "alice", "v4", ReadConsistency.LOCAL).allocations())
                .hasSize(1);
        assertThat(bySubscriber(c, "bob", "v4", ReadConsistency.LOCAL).asOf())
                .extracting(ReadPosition::segment)
                .containsExactly(1, 2);
    }

    private static ReadConsistency least(Token token) {
        return new ReadConsistency(token, 0, false);
    }
}
