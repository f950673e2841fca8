package io.nexus.server.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.TestLog;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.read.LookupResult;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Segment 2 has lost its leader. Node c leads nothing, and has only the changes that a test copies to it. */
final class VacantSegmentLookupsTest extends LookupFixture {
    private static final ReadConsistency LINEARIZABLE = new ReadConsistency(null, 0, true);
    private static final ReadConsistency BOUNDED = new ReadConsistency(null, 1_000, false);
    private static final PoolEntry LATE = TestLog.pool("late", "100.65.0.0/24", 3, 2);

    @BeforeEach
    void loseTheLeaderOfSegmentTwo() {
        lab.owners.put(0, "a");
        lab.owners.remove(2);
        lab.stalenessBySegment.put(2, -1L);
    }

    private void deleteThePoolOfSegmentTwo() {
        c.copy(two.seal(V6));
        c.copy(meta.remove(V6));
    }

    @Test
    void aSegmentWithoutPoolsBlocksNoLookup() {
        deleteThePoolOfSegmentTwo();
        c.copy(one.allocate(V4, "alice"));
        for (ReadConsistency consistency : List.of(ReadConsistency.LOCAL, BOUNDED, LINEARIZABLE)) {
            LookupResult hit = bySubscriber(c, "alice", null, consistency);
            assertThat(hit.allocations()).hasSize(1);
            assertThat(ReadPosition.stalenessMillis(hit.asOf())).isNotNegative();
            assertThat(bySubscriber(c, "nobody", null, consistency).allocations())
                    .isEmpty();
            assertThat(bySubscriber(c, "nobody", "unknown-pool", consistency).allocations())
                    .isEmpty();
        }
    }

    @Test
    void aLeaderThatIsKnownButSilentBlocksNoMiss() {
        deleteThePoolOfSegmentTwo();
        lab.owners.put(2, "b");
        b.kill();
        assertThat(bySubscriber(c, "nobody", null, ReadConsistency.LOCAL).allocations())
                .isEmpty();
    }

    @Test
    void aMissNeedsOnlyTheSegmentsWithPoolsThatCouldMatch() {
        CallContext limited = contexts.create(
                Scope.of(
                        new Limits(List.of("v4"), List.of(), List.of(), Grants.NONE, ""),
                        c.directory,
                        c.directory.catalogueDirectory()),
                soon().deadlineNanos());
        assertThat(join(c.lookups.bySubscriber("nobody", null, ReadConsistency.LOCAL, limited))
                        .allocations())
                .isEmpty();
        assertThat(join(c.lookups.explain("nobody", limited)).asOf())
                .extracting(ReadPosition::segment)
                .containsExactly(1);
        assertThat(byAddress(c, TestLog.prefix("10.9.9.9/32"), ReadConsistency.LOCAL)
                        .allocations())
                .isEmpty();

        lab.inLongOutage.add(2);
        assertProblem(c.lookups.bySubscriber("nobody", null, ReadConsistency.LOCAL, soon()), Reason.OWNER_UNREACHABLE);
    }

    @Test
    void aPoolThatTheLocalCatalogueLacksIsNeverOverlooked() {
        deleteThePoolOfSegmentTwo();
        meta.enter(LATE);
        two.open(LATE);
        two.allocate(LATE, "carol");
        assertProblem(c.lookups.bySubscriber("carol", null, ReadConsistency.LOCAL, soon()), Reason.STALE_READ);
    }

    @Test
    void aPoolThatArrivesWithTheCatalogueIsSearched() {
        deleteThePoolOfSegmentTwo();
        var created = meta.enter(LATE);
        two.open(LATE);
        two.allocate(LATE, "carol");
        lab.owners.put(1, "c");
        a.meanwhile = () -> {
            a.meanwhile = () -> {};
            c.copy(created);
            lab.owners.put(2, "b");
        };
        assertThat(bySubscriber(c, "carol", null, LINEARIZABLE).allocations())
                .extracting(Allocation::poolId)
                .containsExactly("late");
    }

    @Test
    void aMissIsNotConfirmedWithoutEitherLeader() {
        deleteThePoolOfSegmentTwo();
        lab.owners.remove(0);
        lab.inLongOutage.add(0);
        assertProblem(c.lookups.bySubscriber("nobody", null, ReadConsistency.LOCAL, soon()), Reason.OWNER_UNREACHABLE);
    }

    @Test
    void aSegmentWhoseReplicaHasNotSeenTheDeletionStaysStale() {
        c.copy(two.allocate(V6, "alice"));
        c.copy(meta.remove(V6));
        LookupResult hit = bySubscriber(c, "alice", null, ReadConsistency.LOCAL);
        assertThat(ReadPosition.stalenessMillis(hit.asOf())).isEqualTo(-1);
    }

    @Test
    void aMissIsNotRetriedInALongOutage() {
        lab.cannotProve.add("a");
        lab.inLongOutage.add(1);
        a.asked = 0;
        assertProblem(a.lookups.bySubscriber("nobody", "v4", LINEARIZABLE, soon()), Reason.OWNER_UNREACHABLE);
        assertThat(a.asked).isEqualTo(1);
    }
}
