package io.nexus.server.rules.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.TablePageResult;
import io.nexus.server.rules.claims.ClaimFixture;
import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A BNG lists sessions that no pool takes, as after a restore that has undone a change of the pools. */
final class UnplacedSessionsTest {
    private static final Allocation OUTSIDE = session("ann", "p", "10.0.0.17");

    private final ClaimFixture node = new ClaimFixture();
    private final SyncCaller bng = new SyncCaller(node.cluster, "bng-1", "first");

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void everySessionOfAPage_getsOneResult() {
        node.create(ClaimFixture.Layout.POOL);
        change("{\"exclusions\":[\"10.0.0.9\"]}");
        Allocation known = node.first.allocate("known");
        Allocation taken = node.second.allocate("taken");

        TablePageResult result = bng.list(
                        known,
                        session("lost", "p", "10.0.0.7"),
                        session("second", "p", taken.getIp()),
                        OUTSIDE,
                        node.first.offer("offered"),
                        session("excluded", "p", "10.0.0.9"))
                .getResult();

        assertThat(List.of(result.getAgreed(), result.getAdded(), result.getConflicts(), result.getUnplaced()))
                .containsExactly(1, 1, 1, 3);
        assertThat(result.getUnplacedSessionsList())
                .extracting(each -> each.getSubscriberId() + " " + each.getReason())
                .containsExactly("ann NO_POOL", "offered OFFERED", "excluded EXCLUDED");
    }

    @Test
    void sessionOfASegmentWithoutALeader_isUnavailable() {
        node.create(ClaimFixture.Layout.GROUP_ELSEWHERE);
        Allocation ann = node.first.allocate("ann");
        node.cluster.router.leaderless(node.entry().segment(), true);

        assertThat(bng.list(ann).getResult().getUnplacedSessions(0).getReason()).isEqualTo("UNAVAILABLE");
    }

    @Test
    void poolOutsideTheScope_isNotRevealed_andItsAddressesAreNotOccupied() {
        node.create(ClaimFixture.Layout.POOL);
        node.http.pool("own", "10.5.0.0/28");

        TablePageResult result =
                scopedTo("own").list(session("ann", "p", "10.0.0.3")).getResult();

        assertThat(result.getUnplacedSessions(0).getReason()).isEqualTo("NO_POOL");
        assertThat(node.fill(16)).hasSize(16);
    }

    @Test
    void grownPool_givesOutNoListedAddress() {
        node.create(ClaimFixture.Layout.POOL);
        assertThat(node.fill(16)).hasSize(16);
        bng.list(OUTSIDE);

        change("{\"cidr\":\"10.0.0.0/27\"}");

        assertThat(login("p")).isEqualTo("SEGMENT_RECOVERING");
        assertThat(ClaimFixture.result(() ->
                        node.anonymous.allocate(node.anonymous.request("joe").setIp("10.0.0.20"))))
                .isEqualTo("SEGMENT_RECOVERING");
        assertThat(bng.call().getTableWanted()).isTrue();
        assertThat(bng.list(OUTSIDE).getResult().getAdded()).isOne();
        assertThat(node.fill(16)).hasSize(15).doesNotContain(OUTSIDE.getIp());
    }

    @Test
    void grownPool_keepsServingItsEarlierAddresses_andImports() {
        node.create(ClaimFixture.Layout.POOL);
        List<Allocation> all = IntStream.range(0, 16)
                .mapToObj(i -> node.second.allocate("s" + i))
                .toList();
        bng.list(OUTSIDE);
        change("{\"cidr\":\"10.0.0.0/27\"}");

        node.second.release(all.get(3));

        assertThat(node.second.allocate("newcomer").getIp())
                .isEqualTo(all.get(3).getIp());
        assertThat(node.anonymous
                        .allocate(
                                node.anonymous.request("joe").setIp("10.0.0.20").setImported(true))
                        .getIp())
                .isEqualTo("10.0.0.20");
    }

    @ParameterizedTest
    @EnumSource(names = {"GROUP_HOME", "GROUP_ELSEWHERE"})
    void poolGroup_servesFromItsOtherPoolsWhileOneWaits(ClaimFixture.Layout layout) {
        node.create(layout);
        node.drain("front", false);
        assertThat(node.fill(16)).allMatch(ip -> ip.startsWith("10.1.0."));
        bng.list(session("ann", "front", "10.1.0.17"));
        node.http.send("PATCH", "/api/v1/pools/front", "{\"cidr\":\"10.1.0.0/27\"}");

        assertThat(node.fill(16)).hasSize(16).noneMatch(ip -> ip.startsWith("10.1.0."));
        assertThat(login("p")).isEqualTo("SEGMENT_RECOVERING");
    }

    @Test
    void tableThatLacksTheSession_isNotEnough_andErasesNoRange() {
        node.create(ClaimFixture.Layout.POOL);
        node.fill(16);
        bng.list(OUTSIDE);
        bng.list();
        change("{\"cidr\":\"10.0.0.0/27\"}");

        bng.list();
        assertThat(login("p")).isEqualTo("SEGMENT_RECOVERING");

        bng.list();
        assertThat(login("p")).isEqualTo(ClaimFixture.OK);
    }

    @Test
    void removedExclusion_waitsLikeAGrowth() {
        node.create(ClaimFixture.Layout.POOL);
        change("{\"exclusions\":[\"10.0.0.9\"]}");
        node.fill(15);
        bng.list(session("ann", "p", "10.0.0.9"));

        change("{\"exclusions\":[]}");

        assertThat(login("p")).isEqualTo("SEGMENT_RECOVERING");
        bng.list(session("ann", "p", "10.0.0.9"));
        assertThat(login("p")).isEqualTo("POOL_EXHAUSTED");
    }

    /** The ids put the new pools into several segments, of which the BNG has called only one. */
    @Test
    void newPoolInAnySegment_waitsEvenBeforeTheBngsKeyReachesIt() {
        node.create(ClaimFixture.Layout.POOL);
        List<Allocation> sessions = IntStream.range(0, 6)
                .mapToObj(i -> session("s" + i, "new" + i, "10.7." + i + ".5"))
                .toList();
        scopedTo("p").list(sessions.toArray(Allocation[]::new));

        IntStream.range(0, 6).forEach(i -> node.http.pool("new" + i, "10.7." + i + ".0/28"));

        assertThat(sessions).allMatch(each -> login(each.getPoolId()).equals("SEGMENT_RECOVERING"));
        assertThat(node.cluster.directory.all().stream().map(PoolEntry::segment).distinct())
                .hasSizeGreaterThan(1);
    }

    @Test
    void newPoolOfAnotherRangeOrSpace_doesNotWait() {
        node.create(ClaimFixture.Layout.POOL);
        scopedTo("p")
                .list(
                        session("ann", "lost", "10.7.0.5").toBuilder()
                                .setSpace("blue")
                                .build(),
                        OUTSIDE);

        node.http.pool("elsewhere", "10.8.0.0/28");
        node.http.pool("blue", "10.7.0.0/28", "\"space\":\"blue\"");

        assertThat(List.of(login("elsewhere"), login("blue"))).containsOnly(ClaimFixture.OK);
    }

    @Test
    void releaseOfTheBng_endsTheWait() {
        node.create(ClaimFixture.Layout.POOL);
        node.fill(16);
        bng.list(OUTSIDE);
        change("{\"cidr\":\"10.0.0.0/27\"}");

        node.first.releaseGateway();

        assertThat(login("p")).isEqualTo(ClaimFixture.OK);
    }

    private SyncCaller scopedTo(String pool) {
        Credential.Limits limits = new Credential.Limits(List.of(pool), List.of(), List.of(), Grants.NONE, "");
        return new SyncCaller(
                node.cluster,
                "bng-1",
                "first",
                Scope.of(limits, node.cluster.directory, node.cluster.catalogueDirectory.catalogueDirectory()));
    }

    private String login(String pool) {
        return ClaimFixture.result(
                () -> node.second.allocate(node.second.request("bob").setPoolId(pool)));
    }

    private void change(String fields) {
        assertThat(node.http.send("PATCH", "/api/v1/pools/p", fields).status()).isEqualTo(200);
    }

    private static Allocation session(String subscriber, String pool, String ip) {
        return Allocation.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .setIp(ip)
                .setGeneration(1)
                .build();
    }
}
