package io.nexus.server.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.crdt.Step;
import io.nexus.crdt.Token;
import io.nexus.server.service.HistoryQuery;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.TestLog;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.history.HistoryResult;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who had an address, asked at a node whose copies may be behind. */
final class PastLookupsTest extends LookupFixture {
    private Prefix address;
    private long firstMillis;

    @BeforeEach
    void aliceHasAnAddress_andNodeCKnows() {
        lab.owners.put(0, "a");
        c.copy(one.allocate(V4, "alice"));
        address = one.given().prefix();
        firstMillis = one.given().allocatedAtMillis();
    }

    @Test
    void newHolder_isNotWithheld_byACopyThatIsBehind() {
        Step released = one.release(V4, "alice");
        Step taken = one.allocate(V4, "bob");
        address = one.given().prefix();
        CompletableFuture<HistoryResult> answer = ask(taken.after().clockMillis(), Long.MAX_VALUE, soon());
        c.copy(released);
        c.copy(taken);
        assertThat(told(answer).entries())
                .extracting(tenure -> tenure.holder().subscriber())
                .containsExactly("bob");
    }

    @Test
    void nobody_isNotSaid_whileTheOwnerIsOutOfReach() {
        lab.owners.remove(1);
        assertThatThrownBy(() -> told(ask(0, firstMillis, inHalfASecond())))
                .hasMessageContaining("may be behind its leader");
        lab.owners.put(1, "a");
        assertThat(told(ask(0, firstMillis, soon())).entries()).isEmpty();
    }

    @Test
    void nobody_isNotSaid_byACopyThatIsKnownToBeWrong() {
        c.suspect.add(1);
        assertThatThrownBy(() -> told(ask(0, firstMillis, soon()))).hasMessageContaining("may be behind its leader");
    }

    @Test
    void whoIsKnown_isToldWithTheCopysAge_whenTheOwnerIsOutOfReach() {
        lab.owners.clear();
        lab.stalenessMillis = TimeUnit.HOURS.toMillis(1);
        HistoryResult answer = told(ask(firstMillis, Long.MAX_VALUE, inHalfASecond()));
        assertThat(answer.entries())
                .extracting(tenure -> tenure.holder().subscriber())
                .containsExactly("alice");
        assertThat(answer.asOf())
                .singleElement()
                .satisfies(part -> assertThat(part.stalenessMillis()).isGreaterThanOrEqualTo(lab.stalenessMillis));
    }

    @Test
    void whoDemandsTheOwnersWord_isNotToldWhatACopyHas() {
        ReadConsistency owners = new ReadConsistency(null, 0, true);
        assertThat(told(ask(firstMillis, Long.MAX_VALUE, owners, soon())).entries())
                .hasSize(1);
        lab.owners.remove(1);
        assertProblem(ask(firstMillis, Long.MAX_VALUE, owners, inHalfASecond()), Reason.OWNER_UNREACHABLE);
    }

    @Test
    void copyThatIsKnownToBeWrong_isReadOnlyForWhoDemandsNothing() {
        Step bob = one.allocate(V4, "bob");
        c.copy(bob);
        c.suspect.add(1);
        ReadConsistency written = new ReadConsistency(bob.after().token(), 0, false);
        ReadConsistency young = new ReadConsistency(null, TimeUnit.HOURS.toMillis(1), false);
        ReadConsistency owners = new ReadConsistency(null, 0, true);
        for (ReadConsistency demand : List.of(written, young, owners)) {
            assertProblem(ask(firstMillis, Long.MAX_VALUE, demand, soon()), Reason.STALE_READ);
        }
        assertThat(told(ask(firstMillis, Long.MAX_VALUE, soon())).entries()).hasSize(1);
    }

    @Test
    void writeThatWasNeverMade_isRefused_alsoByACopyThatIsLevel() {
        ReadConsistency never = new ReadConsistency(new Token(1, 1, 999), 0, false);
        assertProblem(ask(firstMillis, Long.MAX_VALUE, never, soon()), Reason.INVALID_FIELD);
    }

    /** The new pool has the old one's addresses in another segment. */
    @Test
    void holderInAPoolThatThisNodeHasNotHeardOf_isNotPassedOver_withTheTokenOfHisAllocation() {
        PoolEntry next = TestLog.pool("next", "100.64.0.0/24", 3, 2);
        c.copy(one.release(V4, "alice"));
        c.copy(one.seal(V4));
        List<Step> unheard = List.of(meta.remove(V4), meta.enter(next), two.open(next), two.allocate(next, "bob"));
        Step bob = unheard.get(3);
        assertThat(two.given().prefix()).isEqualTo(address);
        ReadConsistency written = new ReadConsistency(bob.after().token(), 0, false);
        lab.owners.remove(0);
        assertProblem(ask(firstMillis, Long.MAX_VALUE, written, inHalfASecond()), Reason.STALE_READ);
        lab.owners.put(0, "a");
        CompletableFuture<HistoryResult> answer = ask(firstMillis, Long.MAX_VALUE, written, soon());
        unheard.forEach(c::copy);
        assertThat(told(answer).entries())
                .extracting(tenure -> tenure.holder().subscriber())
                .containsExactly("alice", "bob");
    }

    @Test
    void timeThatIsOver_isAnsweredWithoutAnyOwner() {
        c.copy(one.allocate(V4, "bob")); // later: what comes now cannot be of then
        a.asked = 0;
        assertThat(told(ask(firstMillis, firstMillis + 1, soon())).entries()).hasSize(1);
        assertThat(a.asked).isZero();
    }

    private CompletableFuture<HistoryResult> ask(long fromMillis, long toMillis, CallContext context) {
        return ask(fromMillis, toMillis, ReadConsistency.LOCAL, context);
    }

    private CompletableFuture<HistoryResult> ask(
            long fromMillis, long toMillis, ReadConsistency demand, CallContext context) {
        return c.lookups.history(new HistoryQuery("default", address, fromMillis, toMillis), demand, context);
    }

    private static HistoryResult told(CompletableFuture<HistoryResult> answer) {
        return answer.orTimeout(60, TimeUnit.SECONDS).join();
    }
}
