package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.ScenarioPool.OTHER_ADDRESS;
import static io.nexus.statemachine.compat.ScenarioPool.TTL_SECONDS;

import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Identity;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for one session that the table of a BNG lists, in a pool that has lost no writes. */
final class TableScenarios {
    private TableScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("listed-lease", TableScenarios::listedLease),
                        Scenario.logs("listed-after-move", TableScenarios::listedAfterMove),
                        Scenario.logs("listed-by-standby", TableScenarios::listedByStandby),
                        Scenario.logs("listed-beside-radius", TableScenarios::listedBesideRadius),
                        Scenario.logs("listed-without-lease", TableScenarios::listedWithoutLease),
                        Scenario.logs("listed-after-release", TableScenarios::listedAfterRelease),
                        Scenario.logs("listed-identity", TableScenarios::listedIdentity))
                .flatMap(Function.identity());
    }

    /** The lease changes before the BNG gets its token, or while the BNG reads its table. */
    private static void listedLease(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        ApiSession session = pool.syncingSession().allocate();
        LeaseChanges.maybeOne(s, pool, session);
        s.pause(1);
        bng.beginTable();
        LeaseChanges.maybeOne(s, pool, session);
        session.generation += s.oneOf(List.of(0, 2));
        s.oneStepOf(() -> bng.finishTable(session), () -> bng.answer(session), bng::answer);
    }

    /** The subscriber has moved to bng-2, whose session has yet to show that it came up. Both BNGs then list a session. */
    private static void listedAfterMove(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng first = new SyncingBng(pool, "bng-1");
        SyncingBng second = new SyncingBng(pool, "bng-2");
        ApiSession earlier = pool.syncingSession().allocate();
        ApiSession later = earlier.at("bng-2").allocate();
        s.pause(1);
        s.maybe(later::releaseWithoutGeneration, later::releaseGateway, second::sendTable, first::sendTable);
        s.maybeOneOf(
                later::renew,
                later::disconnect,
                later::offer,
                () -> later.at("bng-3").allocate(),
                pool::loseWrites);
        s.pause(1);
        earlier.generation = s.oneOf(List.of(earlier.generation, later.generation, 0));
        s.usually(() -> first.sendTable(earlier));
        later.generation = s.oneOf(List.of(later.generation, 1, 0));
        second.sendTable(later);
    }

    /** A BNG without a claim lists the session. Only the generation tells a standby from the BNG of an earlier session. */
    private static void listedByStandby(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng standby = new SyncingBng(pool, "bng-3");
        ApiSession session = s.oneOf(List.of(pool.syncingSession(), pool.renewingSession()));
        s.maybe(() -> session.gateway = "");
        session.allocate();
        s.maybe(standby::beginTable);
        LeaseChanges.maybeOne(s, pool, session);
        s.pause(1);
        if (standby.token == null) {
            standby.beginTable();
        }
        ApiSession listed = session.at("bng-3");
        listed.generation = s.oneOf(List.of(session.generation, session.generation + 2, 0));
        s.oneStepOf(() -> standby.finishTable(listed), () -> standby.answer(listed));
    }

    /** The subscriber has moved from RADIUS to the listing BNG, and the lease may have returned to the RADIUS session. */
    private static void listedBesideRadius(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession radius = LeaseChanges.moveToRadius(pool);
        s.pause(1);
        ApiSession session = pool.syncingSession().allocate();
        s.pause(1);
        s.maybeOneOf(session::releaseWithoutGeneration, session::releaseGateway, radius::logIn);
        s.maybeOneOf(radius::update, radius::stop, pool::loseWrites);
        s.pause(1);
        session.generation += s.oneOf(List.of(0, 2));
        new SyncingBng(pool, "bng-1").sendTable(session);
    }

    /** The subscriber has no lease of the listed address, and something may keep the table from creating one. */
    private static void listedWithoutLease(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s, s.oneOf(List.of(TTL_SECONDS, 0)));
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        ApiSession session = pool.syncingSession();
        ApiSession john = session.of("john");
        RadiusSession login = pool.radiusSession().ofOtherUser();
        s.maybeOneOf(
                john::allocate,
                john::offer,
                () -> john.allocate().release(),
                () -> john.allocate().releaseGateway(),
                () -> john.allocate().decline(),
                () -> session.allocate().decline(),
                login::logInWithOffer,
                () -> pool.reserveFor("john"),
                () -> pool.reserveFor("jane"),
                pool::reportWidePrefix,
                pool::useUpGenerations,
                () -> session.address = PoolSpecs.prefix("10.0.0.48"),
                () -> session.address = PoolSpecs.prefix("10.0.0.1"));
        ApiSession elsewhere = session.on(OTHER_ADDRESS).at("bng-2");
        s.maybeOneOf(
                elsewhere::allocate,
                () -> elsewhere.allocate().release(),
                () -> elsewhere.allocate().releaseGateway());
        session.assumeLostGrant(7);
        session.type = s.oneOf(Arrays.asList(null, AllocType.SESSION, AllocType.PERMANENT));
        s.pause(1);
        bng.sendTable(session);
        s.maybeOneOf(() -> bng.sendTable(session), () -> bng.sendTable(session, john));
    }

    /** A release follows the token, so the listed session may be the released one. */
    private static void listedAfterRelease(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        ApiSession session = pool.syncingSession().allocate();
        s.maybeOneOf(() -> session.at("bng-2").renew(), () -> session.copy().allocate(), session::releaseGateway);
        s.pause(1);
        s.maybeOneOf(session::release, session::releaseWithoutGeneration);
        s.pauseMillis(0, 1, 2);
        bng.beginTable();
        s.maybe(session::renew);
        s.oneStepOf(
                session::release,
                session::releaseByOperator,
                () -> session.at("bng-2").release());
        s.maybeOneOf(
                () -> session.of("john").allocate(), () -> session.at("bng-2").allocate(), pool::releaseSuspects);
        session.generation += s.oneOf(List.of(0, 2));
        bng.finishTable(session);
    }

    /** The table spells the subscriber differently than the lease does, or the entry is not valid. */
    private static void listedIdentity(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        ApiSession listed =
                pool.syncingSession().of("jane@isp.example").allocate().of("jane@ISP.example");
        s.maybeOneOf(
                () -> listed.holder = new Identity(listed.holder.subscriber(), new byte[0], 1),
                () -> listed.mac = new byte[] {1},
                () -> listed.gateway = "bng-2",
                () -> listed.address = OTHER_ADDRESS);
        s.maybe(() -> bng.pending = List.of("jane@isp.example".hashCode()), pool::seal);
        s.pause(1);
        bng.sendTable(listed);
    }
}
