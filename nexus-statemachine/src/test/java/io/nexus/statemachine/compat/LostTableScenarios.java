package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.RadiusSession.BNG_2;
import static io.nexus.statemachine.compat.RadiusSession.SECOND_LINE;
import static io.nexus.statemachine.compat.ScenarioPool.ADDRESS;
import static io.nexus.statemachine.compat.ScenarioPool.OTHER_ADDRESS;
import static io.nexus.statemachine.compat.ScenarioPool.TTL_SECONDS;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.StaticOrigin;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for one session that the table of a BNG lists after the pool has lost writes. */
final class LostTableScenarios {
    /** A table may state generations below this one. */
    private static final int GENERATION_MAX = 1 << 30;

    private LostTableScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("listed-restored-lease", LostTableScenarios::listedRestoredLease),
                        Scenario.logs("listed-lost-lease", LostTableScenarios::listedLostLease),
                        Scenario.logs("listed-with-recurring-generation", LostTableScenarios::recurringGeneration),
                        Scenario.logs("listed-with-higher-rival", LostTableScenarios::contestedByHigherGeneration),
                        Scenario.logs("listed-with-unreached-generation", LostTableScenarios::unreachedGeneration),
                        Scenario.logs("in-use-on-reserved-address", LostTableScenarios::onReservedAddress),
                        Scenario.logs("in-use-beside-radius-device", LostTableScenarios::besideRadiusDevice),
                        Scenario.logs("listed-beside-second-line", LostTableScenarios::besideSecondLine),
                        Scenario.logs("listed-after-radius-report", LostTableScenarios::afterRadiusReport))
                .flatMap(Function.identity());
    }

    /** The table verifies the subscriber's restored lease, or shows by a higher generation that a later grant was lost. */
    private static void listedRestoredLease(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s, s.oneOf(List.of(TTL_SECONDS, 0)));
        ApiSession session = pool.syncingSession();
        s.oneStepOf(
                session::allocate,
                session::offer,
                () -> session.at("").allocate(),
                () -> LeaseChanges.moveToRadius(pool));
        s.maybeOneOf(
                () -> session.at("bng-2").allocate(),
                () -> session.at("bng-2").renew(),
                session::disconnect,
                session::releaseGateway,
                session::releaseWithoutGeneration);
        s.oneStepOf(pool::loseWrites, pool::restore);
        s.maybeOneOf(pool::endDistrust, session::renew, () -> {
            pool.endLearning();
            session.at("bng-2").allocate();
        });
        session.generation = s.oneOf(List.of(session.generation, 0, 50, GENERATION_MAX - 1, GENERATION_MAX));
        s.maybe(() -> session.gateway = "bng-3");
        new SyncingBng(pool, session.gateway).sendTable(session);
    }

    /** Lost writes gave jane the address. The restored rows show john on that address, and jane on another. */
    private static void listedLostLease(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        ApiSession session = pool.syncingSession();
        ApiSession john = session.of("john");
        ApiSession elsewhere = session.on(OTHER_ADDRESS);
        s.maybe(() -> john.gateway = "bng-2", () -> elsewhere.gateway = "bng-2");
        s.oneStepOf(
                john::allocate,
                john::offer,
                () -> john.allocate().decline(),
                () -> john.allocate().releaseGateway(),
                () -> {});
        s.usually(elsewhere::allocate);
        s.pause(1, 0);
        pool.beginLearning();
        s.maybe(john::decline);
        s.pause(1);
        RadiusSession third = pool.radiusSession().next("third");
        third.holder = Identity.of("joan");
        s.maybeOneOf(john::renew, elsewhere::renew, john::decline, pool::endDistrust, third::update, () -> {
            john.renew();
            third.update();
            pool.loseWrites();
        });
        session.assumeLostGrant(s.oneOf(List.of(50, 1)));
        bng.beginTable();
        s.maybe(john::releaseWithoutGeneration);
        bng.finishTable(session);
        s.maybeOneOf(() -> bng.sendTable(john), () -> bng.sendTable(session, john));
    }

    /**
     * The restored pool grants the address to bng-2 with a generation that is not above that of the lost session at bng-1. The
     * times of the grants then have to show which session is the earlier one.
     */
    private static void recurringGeneration(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession lost = pool.syncingSession();
        ApiSession later = lost.at("bng-2").allocate();
        s.pause(1);
        pool.beginLearning();
        pool.endLearning();
        s.pauseMillis(1, 0);
        s.usually(later::allocate);
        s.pause(1);
        lost.assumeLostGrant(50);
        s.oneStepOf(() -> new SyncingBng(pool, "bng-1").sendTable(lost), () -> {
            lost.allocate();
            later.allocate();
        });
        s.maybeOneOf(pool::endDistrust, pool::loseWrites, later::allocate);
        later.generation = s.oneOf(List.of(later.generation, 0, 1));
        new SyncingBng(pool, "bng-2").sendTable(later);
    }

    /** The claim of bng-1 is contested, although its generation is not below the one that the owner lists. */
    private static void contestedByHigherGeneration(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession owner = pool.syncingSession().at("bng-2");
        pool.beginLearning();
        pool.endLearning();
        s.pauseMillis(1, 0);
        owner.allocate();
        ApiSession contested = owner.at("bng-1");
        s.maybe(() -> {
            contested.allocate();
            owner.allocate();
        });
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        bng.beginTable();
        s.maybe(owner::allocate);
        contested.generation = s.oneOf(List.of(50, owner.generation));
        bng.finishTable(contested);
        s.maybe(pool::endDistrust);
        new SyncingBng(pool, "bng-2").sendTable(owner);
    }

    /** A pool that knows of no lost writes has not reached the generation of a listed session. The subscriber then logs in again. */
    private static void unreachedGeneration(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession stale = pool.syncingSession();
        s.maybeOneOf(
                stale::offer,
                () -> stale.at("bng-3").allocate(),
                () -> stale.at("bng-3").allocate().releaseGateway(),
                () -> stale.on(OTHER_ADDRESS).allocate(),
                () -> stale.of("john").at("bng-3").allocate());
        s.pause(1);
        stale.assumeLostGrant(s.oneOf(List.of(5, 50, 1, GENERATION_MAX - 1, GENERATION_MAX)));
        s.oneStepOf(() -> new SyncingBng(pool, "bng-1").sendTable(stale), stale::reclaim);
        s.pause(1);
        ApiSession later = stale.at(s.oneOf(List.of("bng-2", "bng-1", "bng-3")));
        s.oneStepOf(later::allocate, () -> LeaseChanges.moveToRadius(pool));
        new SyncingBng(pool, later.gateway).sendTable(later);
    }

    /** The restored rows reserve jane's address for john. Her BNG lists or reclaims her session, and john asks for an address. */
    private static void onReservedAddress(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession session = pool.syncingSession();
        ApiSession john = session.of("john").at("bng-2");
        john.namesAddress = false;
        john.mac = Claim.octetsOf(2);
        s.oneStepOf(
                () -> pool.reserveFor("john"),
                () -> pool.script().apply(new Command.Reserve(pool.instance(), ADDRESS, Claimant.mac(john.mac))),
                () -> pool.script().apply(new StaticCommand.Add(pool.instance(), ADDRESS, "john", StaticOrigin.REPLY)));
        s.maybe(john::allocate);
        session.assumeLostGrant(50);
        pool.loseWrites();
        s.maybe(john::renew);
        s.oneStepOf(
                () -> new SyncingBng(pool, "bng-1").sendTable(session),
                session::reclaim,
                () -> session.at("").reclaim());
        s.maybe(pool::restore);
        pool.endLearning();
        john.allocate();
        s.maybe(() -> session.mac = Claim.octetsOf(3));
        s.oneStepOf(session::release, session::allocate, session::releaseByOperator);
    }

    /** A RADIUS session of jane's user name reports her address too. The MAC addresses show whether it is on her line. */
    private static void besideRadiusDevice(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession session = pool.syncingSession();
        s.maybeOneOf(
                () -> session.on(OTHER_ADDRESS).allocate(),
                () -> session.at("bng-3").allocate());
        RadiusSession radius = pool.radiusSession();
        radius.bng = BNG_2;
        s.maybe(() -> radius.line = AccessLine.UNKNOWN);
        s.pause(10);
        session.assumeLostGrant(50);
        session.mac = s.oneOf(List.of(Claim.octetsOf(2), session.mac, new byte[0]));
        s.maybe(() -> session.gateway = "bng-2");
        pool.loseWrites();
        s.usually(radius::update);
        s.maybe(() -> {
            s.pause(1);
            radius.logIn();
            radius.update();
        });
        s.oneStepOf(() -> new SyncingBng(pool, session.gateway).sendTable(session), session::reclaim);
        s.pause(1);
        radius.update();
    }

    /**
     * Lost writes moved jane between RADIUS and bng-1, and her RADIUS session takes the lease before bng-1 lists its session.
     * Only a RADIUS session that begins after that table ends the listed one.
     */
    private static void afterRadiusReport(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        ApiSession session = pool.syncingSession();
        RadiusSession radius = pool.radiusSession();
        radius.bng = BNG_2;
        s.pause(60);
        session.assumeLostGrant(50);
        pool.loseWrites();
        radius.update();
        s.pause(30);
        bng.sendTable(session);
        s.pause(60);
        s.maybeOneOf(
                () -> radius.beganAtMillis = s.script().nowMillis(), // the report has no session time
                radius::logIn,
                () -> {
                    RadiusSession later = radius.next("later");
                    later.logIn();
                    later.start();
                });
        radius.update();
        s.usually(radius::stop);
        s.pause(1);
        bng.sendTable(session);
    }

    /**
     * Lost writes gave jane a new address and then moved her from RADIUS to bng-1. Her RADIUS session reports that address first,
     * and gets it as a second line, because a restored lease has her plain identity. That is no conflict with the listed session.
     */
    private static void besideSecondLine(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        ApiSession session = pool.syncingSession();
        session.on(OTHER_ADDRESS).allocate();
        RadiusSession radius = pool.radiusSession();
        radius.bng = BNG_2;
        s.maybeOneOf(
                () -> radius.holder = Identity.of("john"), () -> session.holder = new Identity("jane", new byte[0], 1));
        s.pause(10);
        s.usually(pool::beginLearning);
        s.pause(1, 0);
        s.oneStepOf(
                radius::update,
                () -> {
                    pool.endLearning();
                    radius.useIaid(SECOND_LINE);
                    radius.logIn();
                },
                () -> {
                    ApiSession device = session.at("bng-2");
                    device.holder = new Identity("jane", new byte[] {1, 2, 3}, 1);
                    device.assumeLostGrant(3);
                    device.renewedAtSeconds--;
                    device.reclaim();
                });
        s.maybeOneOf(
                pool::endDistrust,
                pool::reportWidePrefix,
                () -> radius.ofOtherUser().update());
        s.pause(1);
        session.assumeLostGrant(50);
        bng.sendTable(session);
        s.maybeOneOf(session::releaseWithoutGeneration, bng::sendTable);
        s.usually(pool::endDistrust);
        s.pause(1);
        bng.sendTable(session);
    }
}
