package io.nexus.server.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.error.ProblemException;
import io.nexus.crdt.Step;
import io.nexus.server.service.HistoryQuery;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.TestLog;
import io.nexus.server.service.lookup.Lookups.Explanation;
import io.nexus.server.service.read.LookupResult;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.read.ReplicaRole;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** When and how the owners are asked. */
class LocalLookupsOwnersTest extends LookupFixture {
    private static final ReadConsistency OWNERS_WORD = new ReadConsistency(null, 0, true);

    @Test
    void notFound_isSaidOnlyByTheOwners() {
        // On a busy machine the shared barrier may time out, and the lookup then asks the leaders once more.
        Awaitility.await().atMost(1, TimeUnit.MINUTES).untilAsserted(this::assertOneReadOfEachLeader);
    }

    private void assertOneReadOfEachLeader() {
        a.asked = 0;
        b.asked = 0;
        assertThat(bySubscriber(c, "nobody", null, ReadConsistency.LOCAL).allocations())
                .isEmpty();
        assertThat(a.asked).isEqualTo(1);
        assertThat(b.asked).isEqualTo(1);
        assertThat(bySubscriber(c, "nobody", "v4", ReadConsistency.LOCAL).asOf())
                .extracting(ReadPosition::segment, ReadPosition::role)
                .containsExactly(
                        org.assertj.core.api.Assertions.tuple(1, ReplicaRole.FOLLOWER)); // level with its owner
        assertThat(a.asked).isEqualTo(2);
        assertThat(b.asked).isEqualTo(1);
    }

    @Test
    void copyThatIsBehind_getsTheAllocationFromTheOwner() {
        one.allocate(V4, "alice"); // c has not heard of it
        assertThat(bySubscriber(c, "alice", null, ReadConsistency.LOCAL).allocations())
                .hasSize(1);
        assertThat(byAddress(c, one.given().prefix(), ReadConsistency.LOCAL).allocations())
                .hasSize(1);
    }

    /** A segment's copy says what its pools are, however old the catalogue here is. */
    @Test
    void holderInAPoolThatIsNewToTheCatalogueHere_isFound() {
        PoolEntry late = TestLog.pool("late", "100.65.0.0/24", 3, 1);
        meta.enter(late);
        c.copy(one.open(late));
        c.copy(one.allocate(late, "carol"));
        assertThat(bySubscriber(c, "carol", null, ReadConsistency.LOCAL).allocations())
                .hasSize(1);
        assertThat(byAddress(c, one.given().prefix(), ReadConsistency.LOCAL).allocations())
                .hasSize(1);
    }

    @Test
    void ownerItself_provesItsLeadership_beforeItSaysNotFound() {
        assertThat(bySubscriber(a, "nobody", "v4", ReadConsistency.LOCAL).allocations())
                .isEmpty();
        assertThat(a.asked).isEqualTo(1);
        lab.cannotProve.add("a");
        assertProblem(
                a.lookups.bySubscriber("nobody", "v4", ReadConsistency.LOCAL, inHalfASecond()),
                Reason.OWNER_UNREACHABLE);
    }

    /** What other copies held is about to come back. */
    @Test
    void notFound_isNotSaidOfASegmentThatWasRebuilt_untilItIsSettled() {
        one.allocate(V4, "alice");
        one.rebuild();
        assertThat(bySubscriber(c, "alice", "v4", ReadConsistency.LOCAL).allocations())
                .hasSize(1);
        assertProblem(
                a.lookups.bySubscriber("nobody", "v4", ReadConsistency.LOCAL, inHalfASecond()),
                Reason.OWNER_UNREACHABLE);
        assertProblem(
                c.lookups.bySubscriber("nobody", null, ReadConsistency.LOCAL, inHalfASecond()),
                Reason.OWNER_UNREACHABLE);
        one.settle();
        assertThat(bySubscriber(c, "nobody", null, ReadConsistency.LOCAL).allocations())
                .isEmpty();
    }

    @Test
    void notFound_withAnOwnerThatCannotBeAsked_saysSo() {
        a.kill();
        assertProblem(
                        c.lookups.bySubscriber("nobody", "v4", ReadConsistency.LOCAL, inHalfASecond()),
                        Reason.OWNER_UNREACHABLE)
                .satisfies(e -> assertThat(((ProblemException) e).problem().retryAfter())
                        .isNotNull());
        lab.owners.remove(1);
        assertProblem(
                c.lookups.bySubscriber("nobody", null, ReadConsistency.LOCAL, inHalfASecond()),
                Reason.OWNER_UNREACHABLE);
        assertThat(bySubscriber(c, "nobody", "v6", ReadConsistency.LOCAL).allocations())
                .isEmpty();
    }

    @Test
    void whatIsKnownHere_isSaidWithoutAnyOwner_alsoThatItIsNothing() {
        c.copy(two.allocate(V6, "alice"));
        lab.owners.clear();
        assertThat(join(c.lookups.bySubscriberLocal("alice", soon())).allocations())
                .hasSize(1);
        assertThat(join(c.lookups.bySubscriberLocal("nobody", soon())).allocations())
                .isEmpty();
    }

    @Test
    void formerOwner_namesTheNewOne_whichIsAsked() {
        b.copy(one.allocate(V4, "alice"));
        lab.owners.put(1, "b");
        c.believes.put(1, "a");
        LookupResult answer = bySubscriber(c, "alice", "v4", OWNERS_WORD);
        assertThat(answer.allocations()).hasSize(1);
        assertThat(b.asked).isEqualTo(1);
    }

    @Test
    void ownerThatDied_isWaitedForUntilAnotherLeads() {
        b.copy(one.allocate(V4, "alice"));
        a.kill();
        CompletableFuture<LookupResult> answer = c.lookups.bySubscriber("alice", "v4", OWNERS_WORD, soon());
        lab.owners.put(1, "b");
        LookupResult got = join(answer);
        assertThat(got.allocations()).hasSize(1);
        assertThat(b.asked).isEqualTo(1);
    }

    @Test
    void segmentWithoutOwner_isWaitedFor_andTheOthersAreAskedOnce() {
        one.allocate(V4, "alice");
        lab.owners.remove(1);
        CompletableFuture<LookupResult> answer = c.lookups.bySubscriber("alice", null, OWNERS_WORD, soon());
        lab.cannotProve.add("a");
        lab.owners.put(1, "a");
        Awaitility.await("a is asked in vain").until(() -> a.asked > 0);
        assertThat(answer).isNotDone();
        lab.cannotProve.clear();
        assertThat(join(answer).allocations()).hasSize(1);
        assertThat(b.asked).isEqualTo(1);
    }

    @Test
    void nodeThatTakesUsForAnotherCluster_isNotAskedAgain() {
        c.cluster = "0b0c5a4e-98a4-4b35-9b3b-0000000000ff";
        assertProblem(c.lookups.bySubscriber("nobody", "v4", ReadConsistency.LOCAL, soon()), Reason.OWNER_UNREACHABLE)
                .hasMessageContaining("FAILED_PRECONDITION");
        assertThat(a.asked).isZero();
    }

    @Test
    void copyThatIsNotToBeTrusted_isNotAskedWhileTheOwnerAnswers() {
        c.copy(one.allocate(V4, "alice"));
        one.release(V4, "alice");
        c.suspect.add(1);
        LookupResult answer = bySubscriber(c, "alice", "v4", ReadConsistency.LOCAL);
        assertThat(answer.allocations()).isEmpty();
        assertThat(answer.asOf()).extracting(ReadPosition::role).containsExactly(ReplicaRole.OWNER);
    }

    @Test
    void copyThatProvesWrongWhileTheOwnerIsAsked_doesNotAnswer() {
        Step allocated = one.allocate(V4, "alice");
        one.release(V4, "alice");
        a.meanwhile = () -> {
            if (c.suspect.add(1)) {
                c.copy(allocated);
            }
        };
        assertThat(bySubscriber(c, "alice", "v4", ReadConsistency.LOCAL).allocations())
                .isEmpty();
    }

    /** Time that others' questions take is not his to give. */
    @Test
    void whoHasLittleTime_isAnsweredByTheOwnerAtOnce() {
        one.allocate(V4, "alice");
        a.asked = 0;
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(290);
        LookupResult answer =
                join(c.lookups.bySubscriber("alice", "v4", ReadConsistency.LOCAL, soon().withDeadline(deadline)));
        assertThat(answer.allocations()).hasSize(1);
        assertThat(a.asked).isEqualTo(1);
    }

    @Test
    void copyThatIsNotToBeTrusted_answersWhereNothingElseCan_ifNothingWasDemanded() {
        c.copy(one.allocate(V4, "alice"));
        c.suspect.add(1);
        a.kill();
        LookupResult answer = bySubscriber(c, "alice", "v4", ReadConsistency.LOCAL);
        assertThat(answer.allocations()).hasSize(1);
        assertThat(answer.asOf()).extracting(ReadPosition::stalenessMillis).containsExactly(-1L);
        ReadConsistency fresh = new ReadConsistency(null, 100, false);
        assertProblem(c.lookups.bySubscriber("alice", "v4", fresh, inHalfASecond()), Reason.STALE_READ);
        assertProblem(
                c.lookups.bySubscriber("nobody", "v4", ReadConsistency.LOCAL, inHalfASecond()),
                Reason.OWNER_UNREACHABLE);
    }

    /** Each copy's age is an hour, where no owner says that it is level. */
    @Test
    void segmentWithoutOwner_leavesTheOthersOfAnExplanationFresh() {
        lab.stalenessMillis = TimeUnit.HOURS.toMillis(1);
        lab.owners.put(0, "a");
        lab.owners.remove(1);
        Explanation explanation = c.lookups
                .explain("alice", inHalfASecond())
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
        assertThat(explanation.asOf())
                .filteredOn(part -> part.stalenessMillis() < lab.stalenessMillis)
                .extracting(ReadPosition::segment)
                .containsExactly(2);
    }

    @Test
    void addressThatNoPoolHas_isAsFreshAsTheCatalogue() {
        lab.owners.put(0, "a");
        Prefix nowhere = TestLog.prefix("10.9.9.9/32");
        assertThat(c.lookups
                        .explain("default", nowhere, soon())
                        .orTimeout(60, TimeUnit.SECONDS)
                        .join()
                        .asOf())
                .extracting(ReadPosition::segment)
                .containsExactly(0);
        assertThat(c.lookups
                        .history(new HistoryQuery("default", nowhere, 0, 1), ReadConsistency.LOCAL, soon())
                        .orTimeout(60, TimeUnit.SECONDS)
                        .join()
                        .asOf())
                .extracting(ReadPosition::segment)
                .containsExactly(0);
    }

    @Test
    void ownersAnswer_isWhatTheOwnersHave() {
        c.copy(one.allocate(V4, "alice"));
        one.release(V4, "alice");
        two.allocate(V6, "alice");
        LookupResult answer = bySubscriber(c, "alice", null, OWNERS_WORD);
        assertThat(answer.allocations()).extracting(Allocation::poolId).containsExactly("v6");
        assertThat(answer.asOf()).extracting(ReadPosition::role).containsOnly(ReplicaRole.OWNER);
    }
}
