package io.nexus.server.service.pool;

import static io.nexus.server.service.allocation.AllocationServiceTest.problemOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cluster.error.Problem;
import io.nexus.crdt.Position;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.AllocationRequests;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.server.service.pool.PoolService.CreatedPool;
import io.nexus.server.service.pool.PoolService.PoolView;
import io.nexus.statemachine.command.CatalogueCommand.BeginRemoval;
import io.nexus.statemachine.command.CatalogueCommand.GiveUpRemoval;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class PoolServiceTest {
    private final LocalCluster cluster = new LocalCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void create_again_isTheSamePoolWithTheSameBodyOnly() {
        CreatedPool first = create(pool("p", "10.0.0.0/24")).join();
        CreatedPool again = create(pool("p", "10.0.0.0/24")).join();
        assertThat(first.created()).isTrue();
        assertThat(again.created()).isFalse();
        assertThat(again.pool().entry()).isEqualTo(first.pool().entry());
        assertThat(problemOf(create(pool("p", "10.1.0.0/24"))).reason()).isEqualTo(Reason.POOL_EXISTS);
        assertThat(problemOf(create(pool("q", "10.0.0.128/25"))).reason()).isEqualTo(Reason.POOL_OVERLAPS);
        assertThat(create(NewPools.of("q", "10.0.0.128/25", 0, "", List.of(), List.of(), "other-vrf", 0, Map.of()))
                        .join()
                        .created())
                .isTrue();
    }

    @Test
    void create_ipv4_takesAnyLengthThatCouldBe() {
        create(NewPools.of("p", "10.0.0.0/24", 24, "", List.of(), List.of(), "", 0, Map.of()))
                .join();
        assertThat(create(NewPools.of("p", "10.0.0.0/24", 32, "", List.of(), List.of(), "", 0, Map.of()))
                        .join()
                        .created())
                .isFalse();
        assertField("prefix_length", NewPools.of("q", "10.1.0.0/24", 23, "", List.of(), List.of(), "", 0, Map.of()));
    }

    @Test
    void create_badInput_namesTheField() {
        assertField("id", pool("", "10.0.0.0/24"));
        assertField("id", pool("a b", "10.0.0.0/24"));
        assertField("cidr", pool("p", ""));
        assertField("cidr", pool("p", "10.0.0.1/24"));
        assertField("cidr", pool("p", "10.0.0.0"));
        assertField("cidr", pool("p", "10.0.0.0/33"));
        assertField("cidr", pool("p", "::ffff:10.0.0.0/120"));
        assertField("prefix_length", pool("p", "2001:db8::/48"));
        assertField("gateway", body("10.1.0.1", List.of(), List.of(), "", 0));
        assertField("gateway", body("10.0.0.0/24", List.of(), List.of(), "", 0));
        assertField("exclusions", body("", List.of("10.0.0.9-10.0.0.2"), List.of(), "", 0));
        assertField("exclusions", body("", List.of("10.9.0.0/24"), List.of(), "", 0));
        assertField("dns", body("", List.of(), List.of("resolver.example"), "", 0));
        assertField("space", body("", List.of(), List.of(), "a b", 0));
        assertField("default_ttl_seconds", body("", List.of(), List.of(), "", -1));
        assertThat(cluster.pools.list("", LocalCluster.deadline())).isEmpty();
    }

    @Test
    void replicas_areOneOrTheClusters() {
        assertField("replicas", withReplicas("p", 2));
        assertField("replicas", withReplicas("p", 4));
        assertThat(problemOf(cluster.pools.create(
                                withReplicas("p", 0), LocalCluster.NODE, Idempotency.NONE, LocalCluster.deadline()))
                        .field())
                .as("all members have it")
                .isEqualTo("node");
        assertThat(problemOf(cluster.pools.create(
                                withReplicas("p", 1), "elsewhere", Idempotency.NONE, LocalCluster.deadline()))
                        .field())
                .isEqualTo("node");
        create(withReplicas("p", 3)).join();
        assertThat(create(withReplicas("p", 0)).join().created())
                .as("three is what the cluster has")
                .isFalse();
        assertThat(problemOf(create(withReplicas("p", 1))).message())
                .contains("exists with different settings: replicas");
    }

    private static PoolSpec withReplicas(String id, int replicas) {
        return pool(id, "10.0.0.0/24").toBuilder().setReplicas(replicas).build();
    }

    @Test
    void create_severalProblems_areToldTogether() {
        Problem problem = problemOf(create(body("10.1.0.1", List.of("10.9.0.0/24"), List.of(), "", -5)));
        assertThat(problem.message())
                .contains("gateway: ")
                .contains("exclusions: ")
                .contains("default_ttl_seconds: ");
    }

    @Test
    void view_ofAFreshPool_hasItsSize() {
        cluster.directory.lag(true);
        PoolView view = create(pool("p", "10.0.0.0/24")).join().pool();
        assertThat(view.usage().size()).isEqualTo(253);
        assertThat(view.usage().allocated()).isZero();
        assertThat(view.leader()).isEqualTo(LocalCluster.NODE);
    }

    @Test
    void get_fromTheDirectory_needsNoLeader() {
        create(pool("p", "10.0.0.0/24")).join();
        LocalCluster.segments().forEach(segment -> cluster.router.leaderless(segment, true));
        PoolView view = cluster.pools.get("p", LocalCluster.deadline()).join();
        assertThat(view.entry().spec().id()).isEqualTo("p");
        assertThat(view.leader()).isNull();
        assertThat(problemOf(cluster.pools.get("unknown", LocalCluster.deadline()))
                        .reason())
                .isEqualTo(Reason.NO_LEADER);
    }

    @Test
    void delete_inUse_isRefusedAndChangesNothing() {
        create(pool("p", "10.0.0.0/24")).join();
        cluster.allocations
                .allocate(AllocationRequests.allocate("a", "p").build(), LocalCluster.deadline())
                .join();
        assertThat(problemOf(cluster.pools.delete("p", Idempotency.NONE, LocalCluster.deadline()))
                        .reason())
                .isEqualTo(Reason.POOL_IN_USE);
        assertThat(cluster.pools
                        .get("p", LocalCluster.deadline())
                        .join()
                        .usage()
                        .sealed())
                .isFalse();
        cluster.allocations
                .releaseAll("a", null, Idempotency.NONE, LocalCluster.deadline())
                .join();
        cluster.pools.delete("p", Idempotency.NONE, LocalCluster.deadline()).join();
        for (Problem problem : List.of(
                problemOf(cluster.pools.get("p", LocalCluster.deadline())),
                problemOf(cluster.pools.delete("p", Idempotency.NONE, LocalCluster.deadline())))) {
            assertThat(problem.reason()).isEqualTo(Reason.NO_SUCH_POOL);
            assertThat(problem.field()).isEqualTo("id");
        }
    }

    @Test
    void delete_interrupted_isFinishedByAskingAgain() {
        PoolEntry entry = create(pool("p", "10.0.0.0/24")).join().pool().entry();
        cluster.router
                .submit(entry.segment(), 5, new Command.SealPool(entry.instance()), LocalCluster.deadlineNanos())
                .join();
        assertThat(cluster.pools
                        .get("p", LocalCluster.deadline())
                        .join()
                        .usage()
                        .sealed())
                .isTrue();
        assertThat(problemOf(cluster.allocations.allocate(
                                AllocationRequests.allocate("a", "p").build(), LocalCluster.deadline()))
                        .reason())
                .isEqualTo(Reason.POOL_SEALED);
        assertThat(problemOf(create(pool("p", "10.0.0.0/24"))).reason()).isEqualTo(Reason.POOL_SEALED);
        cluster.pools.delete("p", Idempotency.NONE, LocalCluster.deadline()).join();
        assertThat(create(pool("p", "10.0.0.0/24")).join().pool().entry().instance())
                .isGreaterThan(entry.instance());
    }

    @Test
    void delete_thatBrokeOffAfterThePoolWasSealed_isNotBlockedByAnIspSince() {
        create(pool("p", "10.0.0.0/24")).join();
        cluster.router.fail(command -> command instanceof Command.RemovePool);
        assertThat(problemOf(cluster.pools.delete("p", Idempotency.NONE, LocalCluster.deadline()))
                        .reason())
                .isEqualTo(Reason.NO_LEADER);
        assertThat(problemOf(name("acme", "p")).reason()).isEqualTo(Reason.POOL_SEALED);
        cluster.router.fail(command -> false);
        cluster.pools.delete("p", Idempotency.NONE, LocalCluster.deadline()).join();
    }

    @Test
    void delete_refused_letsThePoolBeNamed_andWhatIsNamedIsNotSealed() {
        create(pool("p", "10.0.0.0/24")).join();
        cluster.allocations
                .allocate(AllocationRequests.allocate("a", "p").build(), LocalCluster.deadline())
                .join();
        assertThat(problemOf(cluster.pools.delete("p", Idempotency.NONE, LocalCluster.deadline()))
                        .reason())
                .isEqualTo(Reason.POOL_IN_USE);
        name("acme", "p").join();
        cluster.allocations
                .releaseAll("a", null, Idempotency.NONE, LocalCluster.deadline())
                .join();
        assertThat(problemOf(cluster.pools.delete("p", Idempotency.NONE, LocalCluster.deadline()))
                        .message())
                .contains("acme");
        assertThat(cluster.pools
                        .get("p", LocalCluster.deadline())
                        .join()
                        .usage()
                        .sealed())
                .isFalse();
    }

    @Test
    void delete_thatItsSegmentNeverGot_letsThePoolBeNamed() {
        create(pool("p", "10.0.0.0/24")).join();
        cluster.router.fail(command -> command instanceof Command.SealPool);
        assertThat(problemOf(cluster.pools.delete("p", Idempotency.NONE, LocalCluster.deadline()))
                        .reason())
                .isEqualTo(Reason.NO_LEADER);
        name("acme", "p").join();
    }

    @Test
    void delete_thatBeganWithoutItsKnowing_letsThePoolBeNamed() {
        create(pool("p", "10.0.0.0/24")).join();
        cluster.router.loseAnswers(command -> command instanceof BeginRemoval);
        assertThat(problemOf(cluster.pools.delete("p", Idempotency.NONE, LocalCluster.deadline()))
                        .reason())
                .isEqualTo(Reason.OUTCOME_UNKNOWN);
        name("acme", "p").join();
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_LEADER", "OVERLOADED", "NODE_STARTING"})
    void delete_thatBeganWhenTheCatalogueWasLost_letsThePoolBeNamed_onceItIsBack(Reason lost) {
        create(pool("p", "10.0.0.0/24")).join();
        CompletableFuture<Command> givenUp = new CompletableFuture<>();
        cluster.router.loseAnswers(decided -> {
            if (decided instanceof GiveUpRemoval) {
                givenUp.complete(decided);
            }
            return decided instanceof BeginRemoval;
        });
        cluster.router.fail(command -> command instanceof GiveUpRemoval, lost);
        long soon = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(200);
        assertThat(problemOf(cluster.pools.delete(
                                "p", Idempotency.NONE, LocalCluster.deadline().withDeadline(soon)))
                        .reason())
                .isEqualTo(Reason.OUTCOME_UNKNOWN);
        assertThat(problemOf(name("acme", "p")).reason()).isEqualTo(Reason.POOL_SEALED);
        cluster.router.fail(command -> false);
        givenUp.orTimeout(60, TimeUnit.SECONDS).join();
        name("acme", "p").join();
    }

    @Test
    void delete_thatMayHaveSealedThePool_letsNobodyNameIt() {
        create(pool("p", "10.0.0.0/24")).join();
        cluster.router.loseAnswers(command -> command instanceof Command.SealPool);
        assertThat(problemOf(cluster.pools.delete("p", Idempotency.NONE, LocalCluster.deadline()))
                        .reason())
                .isEqualTo(Reason.OUTCOME_UNKNOWN);
        assertThat(problemOf(name("acme", "p")).reason()).isEqualTo(Reason.POOL_SEALED);
    }

    @Test
    void delete_againWhileTheSegmentRecovers_letsNobodyNameAPoolThatWasSealedBefore() {
        PoolEntry entry = create(pool("p", "10.0.0.0/24")).join().pool().entry();
        cluster.router.fail(command -> command instanceof Command.RemovePool);
        assertThat(problemOf(cluster.pools.delete("p", Idempotency.NONE, LocalCluster.deadline()))
                        .reason())
                .isEqualTo(Reason.NO_LEADER);
        cluster.router.fail(command -> false);
        cluster.passSeconds(3_600);
        int segment = entry.segment();
        Position parent = Position.start(segment, 1, 9);
        Incarnation next = new Incarnation(segment, 2, 5, parent, List.of(LocalCluster.NODE), true);
        decide(segment, new Command.BeginIncarnation(next));
        assertThat(problemOf(cluster.pools.delete("p", Idempotency.NONE, LocalCluster.deadline()))
                        .reason())
                .isEqualTo(Reason.SEGMENT_RECOVERING);
        assertThat(problemOf(name("acme", "p")).reason()).isEqualTo(Reason.POOL_SEALED);
        decide(segment, new Command.AdoptOrphans(2, List.of(), true));
        cluster.pools.delete("p", Idempotency.NONE, LocalCluster.deadline()).join();
    }

    private void decide(int segment, Command command) {
        cluster.router.submit(segment, 5, command, LocalCluster.deadlineNanos()).join();
    }

    private CompletableFuture<IspService.Written> name(String isp, String pool) {
        return cluster.catalogue
                .isps()
                .put(
                        new IspService.Request(isp, "", "", List.of(pool), List.of(), Map.of(), "", ""),
                        null,
                        Idempotency.NONE,
                        LocalCluster.deadline());
    }

    @Test
    void delete_poolThatWasNeverOpened_cannotBeOpenedLater() {
        create(pool("p", "10.0.0.0/24")).join();
        var spec = PoolRequestValidator.spec(pool("q", "10.1.0.0/24"));
        var decided = cluster.router
                .submit(0, 9, new Command.CreatePool(spec, List.of()), LocalCluster.deadlineNanos())
                .join();
        PoolEntry entry = ((io.nexus.statemachine.command.Outcome.Accepted) decided.outcome()).pool();
        cluster.pools.delete("q", Idempotency.NONE, LocalCluster.deadline()).join();
        var late = cluster.router
                .submit(entry.segment(), 10, new Command.OpenPool(entry), LocalCluster.deadlineNanos())
                .join();
        assertThat(late.outcome()).isInstanceOf(io.nexus.statemachine.command.Outcome.Rejected.class);
    }

    @Test
    void list_canBeOfOneSpace() {
        create(pool("p", "10.0.0.0/24")).join();
        create(NewPools.of("q", "10.0.0.0/24", 0, "", List.of(), List.of(), "vrf", 0, Map.of()))
                .join();
        assertThat(cluster.pools.list("", LocalCluster.deadline())).hasSize(2);
        assertThat(cluster.pools.list("vrf", LocalCluster.deadline()))
                .extracting(v -> v.entry().spec().id())
                .containsExactly("q");
        assertThat(cluster.pools.list("default", LocalCluster.deadline()))
                .extracting(v -> v.entry().spec().id())
                .containsExactly("p");
    }

    private CompletableFuture<CreatedPool> create(PoolSpec pool) {
        return cluster.pools.create(pool, "", Idempotency.NONE, LocalCluster.deadline());
    }

    private void assertField(String field, PoolSpec pool) {
        Problem problem = problemOf(create(pool));
        assertThat(problem.reason()).as(problem.message()).isEqualTo(Reason.INVALID_FIELD);
        assertThat(problem.field()).as(problem.message()).isEqualTo(field);
    }

    private static PoolSpec pool(String id, String cidr) {
        return NewPools.of(id, cidr, 0, "", List.of(), List.of(), "", 0, Map.of());
    }

    private static PoolSpec body(String gateway, List<String> exclusions, List<String> dns, String space, long ttl) {
        return NewPools.of("p", "10.0.0.0/24", 0, gateway, exclusions, dns, space, ttl, Map.of());
    }
}
