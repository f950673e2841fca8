package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.RadiusSession.BNG_2;
import static io.nexus.statemachine.compat.ScenarioPool.OTHER_ADDRESS;
import static io.nexus.statemachine.compat.ScenarioPool.TTL_SECONDS;

import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.PoolSpec;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for the reclaim of a BNG on the API, which asks for the lease of a running session back. */
final class ReclaimScenarios {
    private ReclaimScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("reclaim-changed-lease", ReclaimScenarios::changedLease),
                        Scenario.logs("reclaim-suspect-address", s -> expiredLease(s, false)),
                        Scenario.logs("reclaim-by-history", s -> expiredLease(s, true)),
                        Scenario.logs("reclaim-unavailable-address", ReclaimScenarios::unavailableAddress),
                        Scenario.logs("reclaim-lost-move", ReclaimScenarios::lostMove),
                        Scenario.logs("reclaim-from-radius", ReclaimScenarios::fromRadius),
                        Scenario.logs("reclaim-after-table", ReclaimScenarios::afterTable),
                        Scenario.logs("reclaim-lost-lease", ReclaimScenarios::lostLease))
                .flatMap(Function.identity());
    }

    /** The lease has changed once or twice since the BNG last renewed it. */
    private static void changedLease(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession session = pool.renewingSession().allocate();
        LeaseChanges.maybeOne(s, pool, session);
        s.maybeOneOf(() -> pool.expireAfter(TTL_SECONDS), pool::loseWrites, session::releaseByOperator);
        session.generation = s.oneOf(List.of(session.generation, 0, 50));
        s.maybe(() -> session.gateway = "bng-3");
        session.reclaim();
    }

    /** The lease has expired while the BNG was cut off. Once its claim is gone, only the history shows the session. */
    private static void expiredLease(Scenario s, boolean isClaimGone) {
        PoolSpec spec = ScenarioPool.spec("10.0.0.50-10.0.0.51", TTL_SECONDS);
        ScenarioPool pool = ScenarioPool.open(s, spec);
        ApiSession session = pool.renewingSession().allocate();
        ApiSession elsewhere = session.on(OTHER_ADDRESS);
        ApiSession john = session.of("john").at("bng-2");
        john.namesAddress = false;
        john.isLastResort = true;
        ApiSession joan = elsewhere.of("joan").allocate();
        s.oneStepOf(() -> pool.expireAfter(TTL_SECONDS), session::releaseGateway, session::release);
        joan.reclaim();
        if (isClaimGone) {
            pool.releaseSuspects();
        }
        s.pause(5);
        s.maybeOneOf(
                john::allocate,
                john::offer,
                () -> john.allocate().release(),
                () -> john.allocate().decline(),
                () -> john.allocate().releaseByOperator(),
                () -> john.allocate().at("bng-3").allocate().release(),
                () -> session.at("bng-2").offer().release(),
                () -> {
                    RadiusSession login = pool.radiusSession().ofOtherUser();
                    login.requested = null;
                    login.logInWithOffer();
                });
        s.maybeOneOf(
                () -> {
                    joan.release();
                    elsewhere.allocate();
                },
                () -> {
                    joan.release();
                    elsewhere.allocate().release();
                });
        s.pause(5);
        session.generation = s.oneOf(List.of(session.generation, 0, 50));
        session.renewedAtSeconds = s.oneOf(List.of(session.renewedAtSeconds, session.renewedAtSeconds - 1, 0L));
        session.reclaim();
        s.maybe(() -> {
            s.pause(5);
            session.reclaim();
        });
    }

    /** The session's claim or a loss would allow the reclaim, but the pool cannot lease the address. */
    private static void unavailableAddress(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession session = pool.renewingSession().allocate();
        pool.expireAfter(TTL_SECONDS);
        s.maybeOneOf(
                pool::reportWidePrefix,
                pool::useUpGenerations,
                () -> pool.reserveFor("john"),
                () -> session.on(OTHER_ADDRESS).allocate());
        s.maybe(pool::loseWrites);
        session.reclaim();
    }

    /** The restored lease is at bng-2. The time of the caller's last renewal decides whether its session is the newer one. */
    private static void lostMove(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s, s.oneOf(List.of(TTL_SECONDS, 0)));
        ApiSession session = pool.renewingSession();
        ApiSession restored = session.at(s.oneOf(List.of("bng-2", "bng-1", "")));
        s.maybeOneOf(session::allocate, session::offer);
        s.pause(5);
        s.oneStepOf(restored::allocate, restored::renew);
        s.maybe(restored::disconnect);
        session.assumeLostGrant(s.oneOf(List.of(50, 1, 0)));
        session.renewedAtSeconds += s.oneOf(List.of(0, 1, -1));
        s.oneStepOf(pool::loseWrites, pool::restore);
        s.maybeOneOf(restored::renew, () -> session.at("bng-3").reclaim().releaseWithoutGeneration());
        session.reclaim();
    }

    /** After lost writes, a RADIUS session has the lease. It may be the subscriber's earlier session, or a later one. */
    private static void fromRadius(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession session = pool.renewingSession();
        s.maybeOneOf(
                () -> session.at("bng-3").allocate(),
                () -> session.at("bng-3").allocate().releaseGateway(),
                () -> {
                    session.at("bng-3").allocate();
                    s.pause(TTL_SECONDS);
                },
                () -> session.on(OTHER_ADDRESS).allocate());
        s.pause(1);
        RadiusSession radius = pool.radiusSession();
        radius.bng = BNG_2;
        s.usually(radius::logIn);
        s.maybe(() -> {
            radius.start();
            s.pause(TTL_SECONDS);
        });
        session.assumeLostGrant(s.oneOf(List.of(50, 1)));
        session.renewedAtSeconds += s.oneOf(List.of(1, 0));
        pool.loseWrites();
        s.usually(radius::update);
        s.maybeOneOf(() -> radius.ofOtherUser().update(), radius::stop);
        session.reclaim();
    }

    /** A table has added the claim of bng-2 after the loss, so only the generations show which session is the later one. */
    private static void afterTable(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession session = pool.renewingSession();
        ApiSession listed = pool.syncingSession().at("bng-2");
        s.maybe(() -> session.at("bng-3").allocate());
        session.assumeLostGrant(s.oneOf(List.of(50, 21, 11)));
        listed.assumeLostGrant(s.oneOf(List.of(21, 0)));
        pool.loseWrites();
        new SyncingBng(pool, "bng-2").sendTable(listed);
        s.maybeOneOf(
                pool::endLearning,
                pool::beginLearning,
                () -> listed.at("bng-3").offer(),
                () -> listed.at("bng-3").renew());
        s.maybeOneOf(listed::releaseWithoutGeneration, listed::releaseGateway);
        session.reclaim();
    }

    /** Lost writes gave jane the address. Its restored lease is john's, and a session since the loss may have used it. */
    private static void lostLease(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession session = pool.renewingSession();
        ApiSession other = session.of(s.oneOf(List.of("john", "jane"))).at("bng-2");
        s.oneStepOf(other::allocate, other::offer, () -> {});
        s.pause(1);
        session.assumeLostGrant(s.oneOf(List.of(50, 1)));
        s.maybe(() -> session.renewedAtSeconds = 0, () -> session.type = AllocType.PERMANENT);
        pool.beginLearning();
        pool.endLearning();
        s.pauseMillis(1, 0);
        s.maybeOneOf(
                other::renew,
                () -> other.allocate().releaseGateway(),
                () -> session.at("bng-2").allocate().releaseGateway(),
                other::releaseGateway);
        s.pause(1);
        session.reclaim();
    }
}
