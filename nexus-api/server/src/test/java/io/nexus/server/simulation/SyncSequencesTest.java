package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.SessionEnd;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.TablePage;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.server.service.Requests;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fixed sequences of calls of BNGs that synchronize, each for one way to harm a session. The pool has one address. */
class SyncSequencesTest {
    private final Run run = new Run(new Setup(
            1,
            Population.IDENTIFIED,
            PoolSize.SMALL,
            random -> new Model(false, true, Set.of(), false, false),
            random -> Faults.NONE));
    private final SimulatedCluster cluster = new SimulatedCluster(run, new Outages(run));
    private final Repairs repairs = new Repairs(run, cluster);
    private final String pool = Isp.source(run, cluster, PoolSettings.DEFAULT, "v4", List.of("10.0.0.0/30"), 0, 600);
    private final Map<String, String> processes = new HashMap<>();
    private int requests;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void move_endsTheEarlierSession_onceTheNewerIsListed() {
        ApiReply stale = allocate("a");
        ApiReply running = allocate("b");
        assertThat(table("a", stale)).isEmpty();

        table("b", running);

        assertThat(sync("a", null).getEndList())
                .extracting(SessionEnd::getReason)
                .containsExactly("MOVED");
    }

    @Test
    void secondAttemptToMove_endsTheEarlierSession_althoughTheLeaseHadReturnedToIt() {
        ApiReply stale = allocate("a");
        allocate("b");
        table("b");
        table("b");
        assertThat(table("a", stale)).isEmpty();

        table("b", allocate("b"));

        assertThat(sync("a", null).getEndList())
                .extracting(SessionEnd::getReason)
                .containsExactly("MOVED");
    }

    @Test
    void releaseOfACallingBng_withholdsItsPermanentAddress() {
        String untimed = Isp.source(run, cluster, PoolSettings.DEFAULT, "untimed", List.of("10.0.1.0/30"), 0, 0);
        table("a", call(ApiRequest.allocate("ann", untimed, "a", true)));
        call(ApiRequest.releaseGateway("a", untimed));

        assertThat(call(ApiRequest.allocate("bob", untimed, "c", true)).refusal())
                .isEqualTo(Reason.POOL_EXHAUSTED);
    }

    @Test
    void standbyWhoseTableCrossesTheReleaseOfTheFailedBng_getsTheLease() {
        ApiReply running = allocate("a");
        TablePage crossing = read("b", running);
        call(ApiRequest.releaseGateway("a", pool));
        sync("b", crossing);
        assertThat(sync("b", null).getAskedList()).hasSize(1);

        table("b", running);

        assertThat(sync("b", null).getAskedList()).isEmpty();
        assertThat(newcomer()).isEqualTo(Reason.POOL_EXHAUSTED);
    }

    /** This is a limit of the guarantee; see {@link Exemption#RESTART_BEFORE_STANDBY_TABLE}. */
    @Test
    void limit_failedBngThatRestartsBeforeItsStandbysTable_freesAnAddressInUse() {
        ApiReply onStandby = allocate("a");
        table("b");

        processes.put("a", "after restart");
        table("a");
        cluster.run(40_000);
        table("a");
        table("a");

        assertThat(call(ApiRequest.allocate("bob", pool, "c", true)).address()).isEqualTo(onStandby.address());
        assertThat(table("b", onStandby)).extracting(SessionEnd::getReason).containsExactly("CONFLICT");
    }

    @Test
    void failedBngThatRestartsAfterItsStandbysTable_freesNothing() {
        ApiReply onStandby = allocate("a");
        table("b", onStandby);

        processes.put("a", "after restart");
        table("a");
        cluster.run(40_000);
        table("a");
        table("a");

        assertThat(newcomer()).isEqualTo(Reason.POOL_EXHAUSTED);
        assertThat(table("b", onStandby)).isEmpty();
    }

    @Test
    void responseToAnAnswer_leavesOtherQuestionsToTheNextCall() {
        TablePage crossing = read("b", allocate("a"));
        call(ApiRequest.releaseGateway("a", pool));
        sync("b", crossing);

        TablePage answer = read("b").toBuilder().addAsked("10.0.1.1").build();

        assertThat(sync("b", answer).getAskedList()).isEmpty();
        assertThat(sync("b", null).getAskedList()).hasSize(1);
    }

    @Test
    void releaseOfAnUnusedOffer_sparesTheSessionAtThatBng() {
        allocate("a");

        release("a", call(ApiRequest.offer("ann", pool, "a", true)));

        assertThat(newcomer()).isEqualTo(Reason.POOL_EXHAUSTED);
        table("a");
        table("a");
        assertThat(newcomer()).isNull();
    }

    /** A move raises the generation of a lease, but not that of the group's binding. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void releaseThroughAGroup_sparesTheNextLease_whoseGenerationIsEqualInAnotherSegment(boolean hasMoved) {
        String former = Stream.iterate(1, number -> number + 1)
                .map(number -> Isp.source(
                        run,
                        cluster,
                        PoolSettings.DEFAULT,
                        "former" + number,
                        List.of("10.0." + number + ".0/30"),
                        0,
                        600))
                .filter(id -> cluster.pool(id).segment() != cluster.pool(pool).segment())
                .findFirst()
                .orElseThrow();
        SimulatedNode node = cluster.nodes().get(0);
        String first = hasMoved ? "b" : "a";
        cluster.await(node.catalogue.groups().create("group", List.of(former, pool), Idempotency.NONE, node.context()));
        ApiReply ended = call(ApiRequest.allocate("ann", "group", first, true));
        if (hasMoved) {
            ended = call(ApiRequest.allocate("ann", "group", "a", true));
        }
        cluster.await(node.catalogue.groups().update("group", List.of(pool), -1, Idempotency.NONE, node.context()));
        ApiReply next = call(ApiRequest.allocate("ann", "group", first, true));
        if (hasMoved) {
            call(ApiRequest.allocate("ann", "group", "a", true));
            release("b", next);
        }

        call(ApiRequest.release(ended.allocation(), "group", "a", ended.token()));

        assertThat(newcomer()).isEqualTo(Reason.POOL_EXHAUSTED);
    }

    /** In the lost writes, ann has moved from b, which renews, to a and back. Her session at a has stayed behind. */
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void tableAfterARestore_doesNotDisplaceASessionThatHasReclaimedALaterGrant(
            boolean beginsToSynchronize, boolean hadRedialled) {
        call(ApiRequest.allocate("ann", pool, "b"));
        if (hadRedialled) {
            call(ApiRequest.allocate("ann", pool, "b"));
        }
        Map<Integer, SegmentImage> backup = backUp();
        cluster.run(10_000);
        ApiReply stale = allocate("a");
        cluster.run(10_000);
        ApiReply running = call(ApiRequest.allocate("ann", pool, "b"));
        cluster.run(10_000);
        repairs.restore(backup);
        ApiReply reclaimed = call(ApiRequest.reclaim(running.allocation(), "b"));
        if (beginsToSynchronize) {
            table("b", reclaimed);
        }

        table("a", stale);

        assertThat(call(ApiRequest.renew(reclaimed.allocation(), pool, "b")).refusal())
                .isNull();
        repairs.endLearning();
        assertThat(table("a", stale)).extracting(SessionEnd::getReason).containsExactly("MOVED");
    }

    /** The stale session's claim is dated by its table. That date falls into the lost period when the wait is prolonged. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void longerWaitBetweenTwoTables_doesNotEndTheNewerSessionOfALostMove(boolean staleBeganBeforeNexus) {
        Map<Integer, SegmentImage> backup = backUp();
        Allocation granted = allocate("a").allocation();
        Allocation stale =
                staleBeganBeforeNexus ? granted.toBuilder().clearGeneration().build() : granted;
        cluster.run(10_000);
        ApiReply running = allocate("b");
        cluster.run(10_000);
        repairs.restore(backup);
        sync("a", read("a").toBuilder().addSessions(stale).build());
        PoolEntry entry = cluster.pool(pool);
        long loss = cluster.learning(entry).loss().id();
        cluster.commit(entry.segment(), new LearningCommand.Begin(entry.instance(), loss, 10_000, 0, 0));

        for (int round = 0; round < 4; round++) {
            assertThat(table("b", running)).isEmpty();
            sync("a", read("a").toBuilder().addSessions(stale).build());
            cluster.run(30_000);
        }
        table("a");
        table("a");

        assertThat(table("b", running)).isEmpty();
        assertThat(newcomer()).isEqualTo(Reason.POOL_EXHAUSTED);
    }

    @Test
    void laterSessionOnAnExcludedAddress_hasToEnd_ifAnotherSubscriberUsesIt() {
        String wide = Isp.source(run, cluster, PoolSettings.DEFAULT, "wide", List.of("10.0.1.0/29"), 0, 600);
        ApiReply bob = call(ApiRequest.allocate("bob", wide, "b", true));
        Allocation.Builder ann = bob.allocation().toBuilder().setSubscriberId("ann");
        sync("a", read("a").toBuilder().addSessions(ann).build());
        exclude(wide, bob.address());

        ann.setGeneration(ann.getGeneration() + 2);

        assertThat(sync("a", read("a").toBuilder().addSessions(ann).build()).getEndList())
                .extracting(SessionEnd::getReason)
                .containsExactly("CONFLICT");
    }

    /** The failed BNG's tables have ended the lease, and the exclusion prevents a new one. */
    @Test
    void standbyThatHadAnEarlierSession_keepsTheOneThatItTakesOver_onAnExcludedAddress() {
        String wide = Isp.source(run, cluster, PoolSettings.DEFAULT, "wide", List.of("10.0.1.0/29"), 0, 600);
        table("a", call(ApiRequest.allocate("ann", wide, "a", true)));
        ApiReply running = call(ApiRequest.allocate("ann", wide, "b", true));
        table("b", running);
        exclude(wide, running.address());
        table("b");
        table("b");

        processes.put("a", "after takeover");
        cluster.run(40_000);

        assertThat(table("a", running)).isEmpty();
        assertThat(table("a", running)).isEmpty();
        assertThat(sync("a", null).getEndList()).isEmpty();
    }

    @Test
    void standbyThatHadAnEarlierSession_keepsTheOneThatItTakesOver() {
        table("a", allocate("a"));
        ApiReply running = allocate("b");
        table("b", running);

        processes.put("a", "after takeover");

        assertThat(sync("a", null).getEndList()).isEmpty();
        assertThat(table("a", running)).isEmpty();
    }

    @Test
    void standbyWhoseFirstTableIsWrong_keepsTheSessionThatItTakesOver() {
        table("a", allocate("a"));
        ApiReply running = allocate("b");
        table("b", running);

        processes.put("a", "after takeover");

        assertThat(table("a")).isEmpty();
        assertThat(sync("a", null).getEndList()).isEmpty();
        assertThat(table("a", running)).isEmpty();
    }

    @Test
    void takeoverAfterManyRestarts_sparesTheNewerSession() {
        ApiReply stale = allocate("a");
        ApiReply running = allocate("b");
        table("b", running);
        for (int restart = 0; restart < 5; restart++) {
            processes.put("a", "restart " + restart);
            assertThat(table("a", stale)).hasSize(1);
        }

        processes.put("a", "after takeover");

        assertThat(sync("a", null).getEndList()).isEmpty();
    }

    @Test
    void sessionThatReturnsToItsFirstBng_outlastsALateAllocate() {
        ApiReply running = allocate("a");
        table("b", running);
        table("a");
        allocate("late");

        assertThat(table("a", running)).isEmpty();
    }

    @Test
    void lateReleaseOfTheStandbysOwnSession_sparesTheOneThatItTookOver() {
        ApiReply taken = allocate("a");
        ApiReply ended = allocate("b");
        table("b", taken);
        table("a");

        release("b", ended);

        assertThat(newcomer()).isEqualTo(Reason.POOL_EXHAUSTED);
    }

    @Test
    void releaseThatOvertakesTheStandbysTable_sparesTheSessionThatItTookOver() {
        ApiReply taken = allocate("a");
        ApiReply ended = allocate("b");
        table("b", ended);
        TablePage page = read("b", taken);

        release("b", ended);
        sync("b", page);
        table("a");

        assertThat(newcomer()).isEqualTo(Reason.POOL_EXHAUSTED);
    }

    @Test
    void leaseThatReturnsToAStaleSession_endsNoNewerOne() {
        ApiReply stale = allocate("a");
        ApiReply running = allocate("b");
        allocate("late");
        table("standby", stale);
        table("late");

        table("standby", stale);

        assertThat(table("b", running)).isEmpty();
    }

    @Test
    void billingsAddress_returnsToItsBng_whichOptsInAgainAfterALongSilence() {
        call(ApiRequest.provision("ann", pool));
        ApiReply running = allocate("a");
        cluster.limitSilence(180_000, 30_000);
        cluster.run(300_000);

        table("a", running);
        table("a", running);

        assertThat(sync("a", null).getAskedList()).isEmpty();
    }

    @Test
    void restoredPoolWithOnlyAnOffer_learns() {
        call(ApiRequest.offer("ann", pool, "a", true));

        repairs.restore(backUp());
        cluster.run(20_000);

        assertThat(cluster.learningPools()).hasSize(1);
    }

    @Test
    void lostMoves_endOnlyTheEarlierSession_whicheverIsListedFirst() {
        allocate("a");
        Map<Integer, SegmentImage> survivor = backUp();
        allocate("b");
        ApiReply stale = allocate("a");
        ApiReply running = allocate("b");
        repairs.recover(survivor, survivor);

        for (int round = 0; round < 2; round++) {
            table("a", stale);
            table("b", running);
        }
        cluster.run(40_000);

        assertThat(table("a", stale)).hasSize(1);
        assertThat(table("b", running)).isEmpty();
    }

    @Test
    void successorAtTheSameBng_settlesTheRestoredHoldersClaim() {
        ApiReply ann = allocate("a");
        Map<Integer, SegmentImage> backup = backUp();
        release("a", ann);
        ApiReply bob = call(ApiRequest.allocate("bob", pool, "a", true));
        assertThat(bob.allocation().getIp()).isEqualTo(ann.allocation().getIp());
        repairs.restore(backup);
        cluster.run(5_000);

        table("a", bob);
        cluster.run(40_000);

        assertThat(table("a", bob)).isEmpty();
        assertThat(cluster.learningPools()).isEmpty();
        assertThat(sync("a", null).getAskedList()).isEmpty();
        assertThat(allocate("c").refusal()).isEqualTo(Reason.POOL_EXHAUSTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lostMoveToABngThatRenews_outranksTheEarlierSessionInATable(boolean hasEarlierEnded) {
        Map<Integer, SegmentImage> backup = backUp();
        ApiReply stale = allocate("a");
        ApiReply running = call(ApiRequest.allocate("ann", pool, "b"));
        repairs.restore(backup);
        cluster.run(5_000);
        table("a", stale);
        if (hasEarlierEnded) {
            release("a", stale);
        } else {
            call(ApiRequest.offer("ann", pool, "unused"));
        }

        assertThat(call(ApiRequest.reclaim(running.allocation(), "b")).refusal())
                .isNull();
    }

    @Test
    void claim_outlastsTheRadiusSessionThatInheritsADisputedAddress() {
        String address = allocate("a").address();
        assertThatThrownBy(() -> report("eve", "Interim-Update", address)).hasMessageContaining("ADDRESS_TAKEN");
        release("a", call(ApiRequest.offer("ann", pool, "a", true)));
        report("eve", "Stop", address);

        assertThat(newcomer()).isEqualTo(Reason.POOL_EXHAUSTED);
        table("a");
        table("a");
        assertThat(newcomer()).isNull();
    }

    @Test
    void repeatedLoginOfAnEarlierRadiusSession_endsNoNewerSession() {
        cluster.await(RadiusEndpoint.putIsp(cluster.nodes().get(0), run.isp(), List.of(pool)));
        String user = "ann@" + Isp.REALM;
        radius(user, Map.of());
        report(user, "Start", "10.0.0.2");
        ApiReply running = call(ApiRequest.allocate(user, pool, "a", true));

        radius(user, Map.of());
        report(user, "Interim-Update", running.address());

        assertThat(table("a", running)).isEmpty();
    }

    /** The network delivers a copy of the Access-Request, and then the Start, after the session's Stop and ann's move. */
    @Test
    void lateLoginAndStartOfAStoppedRadiusSession_endNoNewerSession() {
        cluster.await(RadiusEndpoint.putIsp(cluster.nodes().get(0), run.isp(), List.of(pool)));
        String user = "ann@" + Isp.REALM;
        onCircuit(user, "without Stop", "", "Start");
        onCircuit(user, "stopped", "", "Stop");
        ApiReply running = call(ApiRequest.allocate(user, pool, "a", true));

        onCircuit(user, "stopped", "", "Start", "");
        onCircuit(user, "without Stop", "Interim-Update");

        assertThat(table("a", running)).isEmpty();
        assertThat(newcomer()).isEqualTo(Reason.POOL_EXHAUSTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void radiusLoginWithoutAStart_endsNoSession_althoughAStaleRadiusSessionReports(boolean staleHasLogin) {
        cluster.await(RadiusEndpoint.putIsp(cluster.nodes().get(0), run.isp(), List.of(pool)));
        String user = "ann@" + Isp.REALM;
        if (staleHasLogin) {
            onCircuit(user, "stale", "");
        }
        onCircuit(user, "stale", "Start");
        cluster.run(60_000);
        ApiReply running = call(ApiRequest.allocate(user, pool, "a", true));

        onCircuit(user, "next", "");
        radius(
                user,
                "stale",
                Map.of(
                        "Acct-Status-Type",
                        List.of("Interim-Update"),
                        "Acct-Session-Time",
                        List.of("61"),
                        Answer.IPV4,
                        List.of(running.address())));
        assertThat(table("a", running)).isEmpty();

        onCircuit(user, "next", "Start");
        assertThat(table("a", running)).extracting(SessionEnd::getReason).containsExactly("MOVED");
    }

    @Test
    void lostSession_doesNotOutrankTheStandbyOfOneThatBeganAfterTheRestore() {
        ApiReply first = allocate("a");
        Map<Integer, SegmentImage> backup = backUp();
        ApiReply stale = call(ApiRequest.allocate("ann", pool, "b"));
        repairs.restore(backup);
        cluster.run(5_000);
        table("a", first);
        table("standby", allocate("a"));

        assertThat(call(ApiRequest.reclaim(stale.allocation(), "b")).refusal()).isEqualTo(Reason.GENERATION_CHANGED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lostMoveFromRadius_endsNoSession_althoughARestoredLeaseHasTheUserName(boolean isReportedFirst) {
        String user = "ann@" + Isp.REALM;
        Allocation running = loseMoveToOtherAddress(user, user, true);
        TablePage.Builder page = read("a").toBuilder().addSessions(running);
        if (isReportedFirst) {
            report(user, "Interim-Update", "10.0.1.5");
        }

        for (int minute = 0; minute < 60; minute++) {
            assertThat(sync("a", page.setToken(read("a").getToken()).build()).getEndList())
                    .isEmpty();
            if (minute == 30) {
                radius(user, Map.of()); // a re-authentication
            }
            report(user, "Interim-Update", "10.0.1.5");
            cluster.run(60_000);
        }
        report(user, "Stop", "10.0.1.5");
        sync("a", page.setToken(read("a").getToken()).build());

        assertThat(sync("a", null).getAskedList()).isEmpty();
        assertThat(call(ApiRequest.allocate(user, running.getPoolId(), "a", true))
                        .address())
                .isEqualTo("10.0.1.5");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann@", "eve@"})
    void lostMoveFromRadiusToABngThatRenews_keepsBothSessions(String restoredUser) {
        String user = "ann@" + Isp.REALM;
        Allocation running = loseMoveToOtherAddress(restoredUser + Isp.REALM, user, false);
        report(user, "Interim-Update", running.getIp());

        ApiReply reclaimed = call(ApiRequest.reclaim(running, "a"));
        assertThat(reclaimed.refusal()).isNull();
        call(ApiRequest.release(reclaimed.allocation(), running.getPoolId(), "a", reclaimed.token()));

        assertThatThrownBy(() -> report("bob@" + Isp.REALM, "Interim-Update", running.getIp()))
                .hasMessageContaining("ADDRESS_TAKEN");
        report(user, "Interim-Update", running.getIp());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lostSessionOnTheAddressOfAnotherRadiusUser_isAConflict(boolean synchronizes) {
        String user = "ann@" + Isp.REALM;
        Allocation running = loseMoveToOtherAddress(user, user, synchronizes);
        report("bob@" + Isp.REALM, "Interim-Update", running.getIp());

        if (synchronizes) {
            assertThat(sync("a", read("a").toBuilder().addSessions(running).build())
                            .getEndList())
                    .extracting(SessionEnd::getReason)
                    .containsExactly("CONFLICT");
        } else {
            assertThat(call(ApiRequest.reclaim(running, "a")).refusal()).isEqualTo(Reason.ADDRESS_TAKEN);
        }
    }

    /** Restores a larger pool with one lease at BNG a. Returns the user's lost allocation of 10.0.1.5 at that BNG. */
    private Allocation loseMoveToOtherAddress(String restoredUser, String user, boolean synchronizes) {
        String larger = Isp.source(run, cluster, PoolSettings.DEFAULT, "larger", List.of("10.0.1.0/29"), 0, 600);
        cluster.await(RadiusEndpoint.putIsp(cluster.nodes().get(0), run.isp(), List.of(larger)));
        ApiReply restored = call(ApiRequest.allocate(restoredUser, larger, "a", synchronizes));
        Map<Integer, SegmentImage> backup = new HashMap<>();
        cluster.pools().forEach(each -> backup.put(each.segment(), cluster.image(each.segment())));
        repairs.restore(backup);
        cluster.run(5_000);
        return restored.allocation().toBuilder()
                .setSubscriberId(user)
                .setIp("10.0.1.5")
                .setGeneration(9)
                .build();
    }

    private void report(String user, String status, String address) {
        radius(user, Map.of("Acct-Status-Type", List.of(status), Answer.IPV4, List.of(address)));
    }

    /** Sends packets of a RADIUS session that identifies its line. An empty status stands for the login. */
    private void onCircuit(String user, String sessionId, String... statuses) {
        for (String status : statuses) {
            Map<String, List<String>> packet = new HashMap<>(Map.of("ADSL-Agent-Circuit-Id", List.of("circuit")));
            if (!status.isEmpty()) {
                packet.putAll(Map.of("Acct-Status-Type", List.of(status), Answer.IPV4, List.of("10.0.0.2")));
            }
            radius(user, sessionId, packet);
            cluster.run(500);
        }
    }

    private void radius(String user, Map<String, List<String>> further) {
        radius(user, user, further);
    }

    /** Sends a packet of a RADIUS session. Without a status, that is its login. */
    private void radius(String user, String sessionId, Map<String, List<String>> further) {
        Map<String, List<String>> packet = new HashMap<>(further);
        packet.put("User-Name", List.of(user));
        packet.put("NAS-Identifier", List.of("radius"));
        packet.put("Acct-Session-Id", List.of(sessionId));
        cluster.await(new RadiusEndpoint(run.loop(), cluster.nodes().get(0), run.isp(), "0", false)
                .overHttp(
                        packet,
                        !packet.containsKey("Acct-Status-Type"),
                        run.loop().now()));
    }

    private void exclude(String poolId, String address) {
        PoolSpec excluding = NewPools.of(poolId, "", 0, "", List.of(address), List.of(), "", 0, Map.of());
        SimulatedNode node = cluster.nodes().get(0);
        cluster.await(node.pools.update(
                new Requests.PoolChange(excluding, Set.of("exclusions"), false, null),
                Idempotency.NONE,
                node.context()));
    }

    private ApiReply allocate(String gateway) {
        return call(ApiRequest.allocate("ann", pool, gateway, true));
    }

    private void release(String gateway, ApiReply grant) {
        call(ApiRequest.release(grant.allocation(), pool, gateway, grant.token()));
    }

    /** Returns why another subscriber gets no address, or null. */
    private @Nullable Reason newcomer() {
        return call(ApiRequest.allocate("bob", pool, "c", true)).refusal();
    }

    /** Sends a complete table, and returns the sessions to end. */
    private List<SessionEnd> table(String gateway, ApiReply... sessions) {
        return sync(gateway, read(gateway, sessions)).getEndList();
    }

    private TablePage read(String gateway, ApiReply... sessions) {
        return TablePage.newBuilder()
                .setToken(sync(gateway, null).getTableToken())
                .setLast(true)
                .addAllSessions(Stream.of(sessions).map(ApiReply::allocation).toList())
                .build();
    }

    private SyncGatewayResponse sync(String gateway, @Nullable TablePage page) {
        return call(ApiRequest.sync(gateway, processes.getOrDefault(gateway, "first"), page))
                .sync();
    }

    private ApiReply call(ApiRequest request) {
        CompletableFuture<ApiReply> reply = request.serve(cluster.nodes().get(0), "request-" + requests++, 0);
        cluster.run(500);
        return reply.getNow(null);
    }

    private Map<Integer, SegmentImage> backUp() {
        int segment = cluster.pools().iterator().next().segment();
        return Map.of(segment, cluster.image(segment));
    }
}
