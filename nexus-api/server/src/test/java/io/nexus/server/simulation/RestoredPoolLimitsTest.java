package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.ListingRequest;
import io.nexus.cluster.error.Problems;
import io.nexus.crdt.Token;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests late and lost calls to a restored pool, and pins one result that the manual states as a limit. */
class RestoredPoolLimitsTest {
    private Run run;
    private Outages outages;
    private SimulatedCluster cluster;
    private Repairs repairs;
    private int requests;

    private void start() {
        run = new Run(new Setup(
                1,
                Population.IDENTIFIED,
                PoolSize.SMALL,
                random -> new Model(false, true, Set.of(), false, false),
                random -> Faults.NONE));
        outages = new Outages(run);
        cluster = new SimulatedCluster(run, outages);
        repairs = new Repairs(run, cluster);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {600, 0})
    void lateReleaseWithAToken_sparesTheNextSession_afterARestore(int ttlSeconds) {
        start();
        String pool = pool("10.0.0.0/30", ttlSeconds);
        restore();
        repairs.endLearning();
        cluster.run(Duration.ofHours(1).toMillis());

        ApiReply running = redialAheadOfTheRelease(pool);

        assertThat(call(ApiRequest.allocate("bob", pool, "b")).refusal()).isEqualTo(Reason.POOL_EXHAUSTED);
        assertThat(call(ApiRequest.renew(running.allocation(), pool, "a")).refusal())
                .isNull();
    }

    /** The position that a token of a lost log names can be anywhere in the present log, or in another segment's. */
    enum LostToken {
        BEFORE_THE_GRANT,
        AT_THE_GRANT,
        BEYOND_THE_LOG,
        OF_ANOTHER_SEGMENT;

        Token near(Token grant) {
            return switch (this) {
                case BEFORE_THE_GRANT -> new Token(grant.stream(), grant.incarnation(), grant.seq() - 1);
                case AT_THE_GRANT -> grant;
                case BEYOND_THE_LOG -> new Token(grant.stream(), grant.incarnation(), grant.seq() + 1_000_000);
                case OF_ANOTHER_SEGMENT -> new Token(grant.stream() + 1, grant.incarnation(), grant.seq());
            };
        }
    }

    /** The restored pool has given ann's next session the generation of her lost one. */
    @ParameterizedTest
    @EnumSource
    void lateReleaseOfALostSession_leavesTheNextSessionItsAddress(LostToken lostToken) {
        start();
        String pool = pool("10.0.0.0/30", 600);
        restore();
        repairs.endLearning();
        ApiReply running = call(ApiRequest.allocate("ann", pool, "a"));

        Token token = lostToken.near(Token.decode(running.token()).orElseThrow());
        call(ApiRequest.release(running.allocation(), pool, "a", token.encode()));
        cluster.run(Duration.ofSeconds(590).toMillis());

        assertThat(call(ApiRequest.allocate("bob", pool, "b")).refusal()).isEqualTo(Reason.POOL_EXHAUSTED);
        assertThat(call(ApiRequest.reclaim(running.allocation(), "a")).address())
                .isEqualTo(running.address());
    }

    @Test
    void lateReleaseOfARestoredSession_leavesALostRedialItsAddress() {
        start();
        String pool = pool("10.0.0.0/30", 600);
        ApiReply ended = call(ApiRequest.allocate("ann", pool, "a"));
        int segment = cluster.pools().iterator().next().segment();
        SegmentImage backup = cluster.image(segment);
        ApiReply running = call(ApiRequest.allocate("ann", pool, "a"));
        repairs.restore(Map.of(segment, backup));
        call(ApiRequest.renew(running.allocation(), pool, "a"));
        repairs.endLearning();

        call(ApiRequest.release(ended.allocation(), pool, "a", ended.token()));

        assertThat(call(ApiRequest.allocate("bob", pool, "b")).refusal()).isEqualTo(Reason.POOL_EXHAUSTED);
        assertThat(call(ApiRequest.reclaim(running.allocation(), "a")).address())
                .isEqualTo(running.address());
    }

    @Test
    void lateReleaseWithAToken_sparesTheNextSession_withoutLostWrites() {
        start();
        String pool = pool("10.0.0.0/30", 600);

        redialAheadOfTheRelease(pool);

        assertThat(call(ApiRequest.allocate("bob", pool, "b")).refusal()).isEqualTo(Reason.POOL_EXHAUSTED);
    }

    /** The BNG releases its only known lease just after the restore, and is then cut off with a session that the backup lacks. */
    @Test
    void bngWithoutALeaseLeft_isAwaitedUntilItsLostLeasesHaveExpired() {
        start();
        String pool = pool("10.0.0.0/29", 600);
        ApiReply known = call(ApiRequest.allocate("eve", pool, "a"));
        Map<Integer, SegmentImage> backup = backUp();
        call(ApiRequest.allocate("ann", pool, "a"));
        repairs.restore(backup);
        call(ApiRequest.renew(known.allocation(), pool, "a"));
        call(ApiRequest.release(known.allocation(), pool, "a", ""));

        cluster.run(Duration.ofSeconds(560).toMillis());
        assertThat(call(ApiRequest.allocate("bob", pool, "b")).refusal()).isEqualTo(Reason.SEGMENT_RECOVERING);
        cluster.run(Duration.ofSeconds(60).toMillis());
        assertThat(call(ApiRequest.allocate("bob", pool, "b")).refusal()).isNull();
    }

    @Test
    void outage_prolongsTheWaitForTheLostLeasesOfSuchABng() {
        String pool = restoredPoolWhoseBngHasNoLeaseLeft();
        cluster.run(30_000);

        outages.failOver(cluster.pool(pool).segment(), 580_000);
        cluster.run(590_000);

        assertThat(call(ApiRequest.allocate("bob", pool, "b")).refusal()).isEqualTo(Reason.SEGMENT_RECOVERING);
    }

    @Test
    void restartOfTheLearning_keepsTheWaitForTheLostLeasesOfSuchABng() {
        String pool = restoredPoolWhoseBngHasNoLeaseLeft();
        cluster.run(70_000);

        cluster.commit(
                cluster.pool(pool).segment(),
                new LearningCommand.Begin(cluster.pool(pool).instance(), 4711, 10_000, 0, 0));
        cluster.run(400_000);

        assertThat(call(ApiRequest.allocate("bob", pool, "b")).refusal()).isEqualTo(Reason.SEGMENT_RECOVERING);
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 0", "true, 600"})
    void firstRadiusLogin_prolongsTheWaitForTheLostLeasesOfSuchABng(boolean followsOutage, int otherBngs) {
        String pool = restoredPoolWhoseBngHasNoLeaseLeft();
        cluster.await(RadiusEndpoint.putIsp(cluster.nodes().get(0), run.isp(), List.of(pool)));
        cluster.run(70_000);
        if (followsOutage) {
            outages.failOver(cluster.pool(pool).segment(), 200_000);
            cluster.run(270_000);
        }
        long remaining =
                cluster.learning(cluster.pool(pool)).untilMillis() - run.loop().now();
        cluster.run(remaining - 20_000);
        for (int i = 0; i < otherBngs; i++) {
            var unused = ApiRequest.sync("other-" + i, "first", null)
                    .serve(cluster.nodes().get(0), "sync-" + i, 0);
        }
        cluster.run(500);
        assertThat(cluster.learning(cluster.pool(pool)).bngs()).hasSize(otherBngs);

        radius("ann@" + Isp.REALM, Map.of());
        cluster.run(100_000);

        assertThat(call(ApiRequest.allocate("bob", pool, "b")).refusal()).isEqualTo(Reason.SEGMENT_RECOVERING);
    }

    @Test
    void tableOfARadiusBng_keepsTheWaitForTheLostLeasesOfSuchABng() {
        start();
        String pool = pool("10.0.0.0/29", 600);
        String user = "ann@" + Isp.REALM;
        cluster.await(RadiusEndpoint.putIsp(cluster.nodes().get(0), run.isp(), List.of(pool)));
        radius(user, Map.of());
        radius(user, report("Start"));
        ApiReply known = call(ApiRequest.allocate("eve", pool, "a"));
        restore();
        call(ApiRequest.renew(known.allocation(), pool, "a"));
        call(ApiRequest.release(known.allocation(), pool, "a", ""));
        cluster.run(300_000);
        radius(user, report("Interim-Update"));

        SimulatedNode node = cluster.nodes().get(0);
        ListingRequest.Builder step =
                ListingRequest.newBuilder().setBng("radius").setPoolId(pool);
        step.setToken(cluster.await(node.listings.compare(step.setStep("BEGIN").build(), node.context()))
                .getToken());
        cluster.await(node.listings.apply(step.setStep("STOP_AWAITING").build(), node.context()));

        cluster.run(200_000);
        assertThat(call(ApiRequest.allocate("bob", pool, "b")).refusal()).isEqualTo(Reason.SEGMENT_RECOVERING);
        cluster.run(200_000);
        assertThat(call(ApiRequest.allocate("bob", pool, "b")).refusal()).isNull();
    }

    private String restoredPoolWhoseBngHasNoLeaseLeft() {
        start();
        String pool = pool("10.0.0.0/29", 600);
        ApiReply known = call(ApiRequest.allocate("eve", pool, "a"));
        restore();
        call(ApiRequest.renew(known.allocation(), pool, "a"));
        call(ApiRequest.release(known.allocation(), pool, "a", ""));
        return pool;
    }

    /** The restored lease of BNG a, which synchronizes, reaches the generation that ann's lost move to BNG b has. */
    @Test
    void renewalWithoutAnId_isNotTakenForThatOfABngThatSynchronizes() {
        start();
        String pool = pool("10.0.0.0/30", 600);
        Map<Integer, SegmentImage> backup = backUp();
        ApiReply running = call(ApiRequest.allocate("ann", pool, "b"));
        repairs.restore(backup);
        repairs.endLearning();
        assertThat(call(ApiRequest.allocate("ann", pool, "a", true))
                        .allocation()
                        .getGeneration())
                .isEqualTo(running.allocation().getGeneration());

        ApiReply renewed = call(ApiRequest.renew(running.allocation(), pool, ""));

        assertThat(renewed.refusal()).isEqualTo(Reason.NO_SUCH_ALLOCATION);
        assertThat(call(ApiRequest.reclaim(running.allocation(), ""))
                        .allocation()
                        .getGatewayId())
                .isEqualTo("b");
    }

    /** The Java client renews without an id to learn which BNG has a lease, and ends the session if that fails. */
    @Test
    void renewalWithoutAnId_succeedsAfterATakeoverFromABngThatSynchronizes() {
        start();
        String pool = pool("10.0.0.0/30", 600);
        ApiReply first = call(ApiRequest.allocate("ann", pool, "a", true));
        restore();
        ApiReply onStandby = call(ApiRequest.renew(first.allocation(), pool, "b"));

        assertThat(call(ApiRequest.renew(onStandby.allocation(), pool, ""))
                        .allocation()
                        .getGatewayId())
                .isEqualTo("b");
    }

    /** A BNG has released ann's permanent address in the lost writes, and bob has got it over RADIUS. */
    @ParameterizedTest
    @CsvSource({"Allocate", "Offer", "Confirm", "login"})
    void restoredPermanentAddress_isWithheldWhileAnotherLineReportsIt(String request) {
        start();
        String pool = pool("10.0.0.0/30", 0);
        String ann = "ann@" + Isp.REALM;
        String bob = "bob@" + Isp.REALM;
        cluster.await(RadiusEndpoint.putIsp(cluster.nodes().get(0), run.isp(), List.of(pool)));
        ApiReply released = call(ApiRequest.allocate(ann, pool, "a"));
        Supplier<Reason> refusalOfAnn = () -> switch (request) {
            case "Allocate" -> call(ApiRequest.allocate(ann, pool, "a")).refusal();
            case "Offer" -> call(ApiRequest.offer(ann, pool, "a")).refusal();
            case "Confirm" ->
                call(ApiRequest.confirm(released.allocation(), pool, "a", false))
                        .refusal();
            default -> radius(ann, Map.of());
        };
        restore();
        cluster.run(60_000);
        radius(bob, report("Interim-Update"));
        repairs.endLearning();

        assertThat(refusalOfAnn.get()).isEqualTo(Reason.ADDRESS_TAKEN);
        radius(bob, report("Stop"));
        assertThat(refusalOfAnn.get()).isNull();
    }

    /** Returns the grant of ann's second session. The release of her first one arrives after it. */
    private ApiReply redialAheadOfTheRelease(String pool) {
        ApiReply ended = call(ApiRequest.allocate("ann", pool, "a"));
        ApiReply running = call(ApiRequest.allocate("ann", pool, "a"));
        call(ApiRequest.release(ended.allocation(), pool, "a", ended.token()));
        return running;
    }

    /**
     * See {@link Exemption#LEARNING_AWAITS_TAKEN_OVER_LEASE}. Frequent calls do not shorten the wait, because the BNG
     * may have a lost lease of the same length, which it renews only every half hour.
     */
    @Test
    void radiusLeaseThatARenewingBngHasTakenOver_makesAPoolWithoutTtlLearnFor45Minutes() {
        start();
        String pool = pool("10.0.0.0/29", 0);
        String user = "ann@" + Isp.REALM;
        cluster.await(RadiusEndpoint.putIsp(cluster.nodes().get(0), run.isp(), List.of(pool)));
        radius(user, Map.of());
        radius(user, report("Start"));
        ApiReply moved = call(ApiRequest.allocate(user, pool, "a"));
        radius(user, report("Stop"));
        restore();

        for (int minute = 0; minute < 45; minute += 5) {
            assertThat(call(ApiRequest.renew(moved.allocation(), pool, "a")).refusal())
                    .isNull();
            assertThat(call(ApiRequest.allocate("bob", pool, "a")).refusal()).isEqualTo(Reason.SEGMENT_RECOVERING);
            cluster.run(Duration.ofMinutes(5).toMillis());
        }
        call(ApiRequest.renew(moved.allocation(), pool, "a"));

        assertThat(call(ApiRequest.allocate("bob", pool, "a")).refusal()).isNull();
    }

    private static Map<String, List<String>> report(String status) {
        return Map.of("Acct-Status-Type", List.of(status), Answer.IPV4, List.of("10.0.0.2"));
    }

    /** Sends a packet of the user's only RADIUS session. Without further attributes, that is its login. Returns the refusal, or null. */
    private @Nullable Reason radius(String user, Map<String, List<String>> further) {
        Map<String, List<String>> packet = new HashMap<>(further);
        packet.put("User-Name", List.of(user));
        packet.put("NAS-Identifier", List.of("radius"));
        packet.put("Acct-Session-Id", List.of(user));
        return cluster.await(new RadiusEndpoint(run.loop(), cluster.nodes().get(0), run.isp(), "0", false)
                        .overHttp(packet, further.isEmpty(), run.loop().now())
                        .handle((reply, thrown) -> Optional.ofNullable(thrown)
                                .map(cause -> Problems.of(cause).reason())))
                .orElse(null);
    }

    private String pool(String cidr, int ttlSeconds) {
        return Isp.source(run, cluster, PoolSettings.DEFAULT, "v4", List.of(cidr), 0, ttlSeconds);
    }

    private Map<Integer, SegmentImage> backUp() {
        int segment = cluster.pools().iterator().next().segment();
        return Map.of(segment, cluster.image(segment));
    }

    private void restore() {
        repairs.restore(backUp());
    }

    private ApiReply call(ApiRequest request) {
        CompletableFuture<ApiReply> reply = request.serve(cluster.nodes().get(0), "request-" + requests++, 0);
        cluster.run(500);
        return reply.getNow(null);
    }
}
