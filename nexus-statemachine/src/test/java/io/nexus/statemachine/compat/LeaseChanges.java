package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.RadiusSession.BNG_2;
import static io.nexus.statemachine.compat.ScenarioPool.TTL_SECONDS;

/** The events that can change the claims on the lease of an {@link ApiSession} before a scenario's deciding command. */
final class LeaseChanges {
    private LeaseChanges() {}

    /** Applies at most one event, a second later. Each event is a deviation, and none tells the session of a new generation. */
    static void maybeOne(Scenario s, ScenarioPool pool, ApiSession session) {
        s.pause(1);
        s.maybeOneOf(
                () -> session.copy().allocate(),
                () -> session.copy().offer(),
                session::release,
                session::releaseWithoutGeneration,
                session::releaseByOperator,
                session::decline,
                session::disconnect,
                session::releaseGateway,
                () -> session.at("bng-2").offer(),
                () -> session.at("bng-2").allocate(),
                () -> session.at("bng-2").allocate().renew(),
                () -> session.at("bng-2").allocate().releaseWithoutGeneration(),
                () -> session.at("bng-2").renew(),
                () -> new SyncingBng(pool, "bng-1").sendTable(),
                () -> pool.expireAfter(TTL_SECONDS),
                () -> moveToRadius(pool),
                pool::loseWrites);
    }

    /** The subscriber logs in at bng-2, which uses RADIUS, and that session starts. */
    static RadiusSession moveToRadius(ScenarioPool pool) {
        RadiusSession radius = pool.radiusSession();
        radius.bng = BNG_2;
        radius.logIn();
        radius.start();
        return radius;
    }
}
