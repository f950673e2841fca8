package io.nexus.server.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.service.HistoryQuery;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.read.LookupResult;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Node c leads no segment, and has only the changes that a test copies to it. The caller's scope is pool v4. */
final class ScopedLookupsTest extends LookupFixture {
    private static final String DASHES = "02-AA-00-00-00-01";
    private static final String COLONS = "02:aa:00:00:00:01";

    private CallContext limitedTo(String pool, CallContext unlimited) {
        Limits limits = new Limits(List.of(pool), List.of(), List.of(), Grants.NONE, "");
        return contexts.create(
                Scope.of(limits, c.directory, c.directory.catalogueDirectory()), unlimited.deadlineNanos());
    }

    private List<String> poolsOf(String subscriber) {
        LookupResult found =
                join(c.lookups.bySubscriber(subscriber, null, ReadConsistency.LOCAL, limitedTo("v4", soon())));
        return found.allocations().stream().map(Allocation::poolId).toList();
    }

    @Test
    void aForeignLocalHitDoesNotHideAnAllocationThatOnlyTheLeaderHas() {
        c.copy(two.allocate(V6, "jane"));
        assertThat(poolsOf("jane")).isEmpty();

        one.allocate(V4, "jane");

        assertThat(poolsOf("jane")).containsExactly("v4");
    }

    @Test
    void aMissNeedsTheLeaderDespiteAForeignLocalHit() {
        c.copy(two.allocate(V6, "jane"));
        a.kill();

        assertProblem(
                c.lookups.bySubscriber("jane", null, ReadConsistency.LOCAL, limitedTo("v4", inHalfASecond())),
                Reason.OWNER_UNREACHABLE);
        assertThat(c.lookups.bySubscriberCached("jane", List.of("v4", "v6"), limitedTo("v4", soon())))
                .isEmpty();
    }

    @Test
    void aForeignExactMatchOnTheLeaderDoesNotHideAnotherSpelling() {
        one.allocate(V4, DASHES);
        a.copy(two.allocate(V6, COLONS));
        lab.owners.put(2, "a");
        lab.owners.put(0, "a"); // after a slow reply, the meta group stands in for the segment without visible pools

        assertThat(poolsOf(COLONS)).containsExactly("v4");
    }

    @Test
    void aForeignAddressHasNoHolderAndNoHistory() {
        c.copy(one.allocate(V4, "jane"));
        HistoryQuery query = new HistoryQuery("default", one.given().prefix(), 0, Long.MAX_VALUE);
        lab.owners.put(0, "a");

        assertThat(join(c.lookups.byAddress("default", query.address(), ReadConsistency.LOCAL, limitedTo("v6", soon())))
                        .allocations())
                .isEmpty();
        assertThat(join(c.lookups.history(query, ReadConsistency.LOCAL, limitedTo("v6", soon())))
                        .entries())
                .isEmpty();
        assertThat(join(c.lookups.explain("jane", limitedTo("v6", soon()))).units())
                .isEmpty();
        assertThat(join(c.lookups.history(query, ReadConsistency.LOCAL, limitedTo("v4", soon())))
                        .entries())
                .hasSize(1);
    }
}
