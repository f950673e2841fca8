package io.nexus.server.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.access.CallContextFactories;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.read.LookupResult;
import io.nexus.statemachine.model.Identity;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node c leads no segment, and has only the changes that a test copies to it. */
final class SpellingLookupsTest extends LookupFixture {
    private static final String DASHES = "02-AA-00-00-00-01";
    private static final String COLONS = "02:aa:00:00:00:01";
    private static final ReadConsistency LINEARIZABLE = new ReadConsistency(null, 0, true);

    private final CommandIds ids = new CommandIds();
    private final CommandRouter noWrites = (segment, commandId, command, deadline) -> {
        throw new AssertionError(command);
    };
    private final PoolResolver groups =
            new PoolResolver(c.directory, c.directory.catalogueDirectory(), noWrites, ids, System::nanoTime);

    @BeforeEach
    void useResolver() {
        contexts = CallContextFactories.of(c.directory, groups, ids);
    }

    @Test
    void anotherSpellingIsFoundLocallyWithoutALeader() {
        c.copy(one.allocate(V4, DASHES));
        a.kill();
        assertThat(holders(bySubscriber(c, COLONS, null, ReadConsistency.LOCAL)))
                .containsExactly(DASHES);
        assertThat(holders(join(c.lookups.bySubscriberLocal(COLONS, soon())))).isEmpty();
    }

    @Test
    void aLaggingReplicaLearnsAnotherSpellingFromTheLeader() {
        one.allocate(V4, DASHES);
        assertThat(holders(bySubscriber(c, COLONS, null, ReadConsistency.LOCAL)))
                .containsExactly(DASHES);
    }

    @Test
    void anExactMatchInOneSegmentHidesAnotherSpellingInAnother() {
        one.allocate(V4, DASHES);
        two.allocate(V6, COLONS);
        PoolGroupLookups lookups = new PoolGroupLookups(c.lookups);
        for (String id : List.of(DASHES, COLONS)) {
            assertThat(holders(join(lookups.bySubscriber(id, null, LINEARIZABLE, soon()))))
                    .containsExactly(id);
        }
    }

    @Test
    void aWriteDoesNotTrustAnotherSpellingOnALaggingReplica() {
        c.copy(one.allocate(V4, DASHES));
        one.allocate(V4, COLONS);
        Identity stored = join(new SubscriberResolver(c.lookups).forUpdate(Identity.of(COLONS), "v4", soon()));
        assertThat(stored.subscriber()).isEqualTo(COLONS);
    }

    @Test
    void aWriteUsesTheLocalReplicaWhileNoLeaderAnswers() {
        c.copy(one.allocate(V4, DASHES));
        a.kill();
        Identity stored = join(new SubscriberResolver(c.lookups).forUpdate(Identity.of(COLONS), "v4", inHalfASecond()));
        assertThat(stored.subscriber()).isEqualTo(DASHES);
    }

    @Test
    void onlyAFollowerAsksTheLeaderBeforeAFirstAllocation() {
        one.allocate(V4, DASHES);
        lab.cannotProve.add("a");
        Identity given = Identity.of(COLONS);
        assertThat(join(new SubscriberResolver(a.lookups).forAllocation(given, "v4", "", soon())))
                .isEqualTo(Identity.of(DASHES));

        lab.cannotProve.clear();
        SubscriberResolver follower = new SubscriberResolver(c.lookups);
        assertThat(join(follower.forAllocation(Identity.of("02aa.0000.0001"), "v4", "", soon())))
                .isEqualTo(Identity.of(DASHES));
    }

    @Test
    void theColonFormIsResolvedFromTheLocalReplica() {
        c.copy(one.allocate(V4, DASHES));
        a.kill();
        assertThat(join(new SubscriberResolver(c.lookups).forAllocation(Identity.of(COLONS), "v4", "", soon())))
                .isEqualTo(Identity.of(DASHES));
    }

    private static List<String> holders(LookupResult answer) {
        return answer.allocations().stream()
                .map(allocation -> allocation.holder().subscriber())
                .toList();
    }
}
