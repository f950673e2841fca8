package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.ScenarioPool.ADDRESS;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s in which a subscriber's new session replaces the claim of an earlier one, which may still run. */
final class ReplacedClaimScenarios {
    private ReplacedClaimScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("release-after-redial", ReplacedClaimScenarios::releaseAfterRedial),
                        Scenario.logs("listed-on-excluded-address", ReplacedClaimScenarios::listedOnExcludedAddress),
                        Scenario.logs(
                                "conflict-on-excluded-address", ReplacedClaimScenarios::conflictOnExcludedAddress),
                        Scenario.logs("late-start-after-move-to-api", ReplacedClaimScenarios::lateStartAfterMoveToApi),
                        Scenario.logs("report-after-move-to-api", ReplacedClaimScenarios::reportAfterMoveToApi))
                .flatMap(Function.identity());
    }

    /** Jane redials at her first BNG. A release without a gateway id may then be that of her earlier session, so it is no proof. */
    private static void releaseAfterRedial(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession jane = pool.renewingSession().allocate();
        ApiSession elsewhere = jane.at("bng-2");
        s.pause(1);
        s.maybeOneOf(
                jane::releaseWithBngRole,
                () -> jane.allocate().releaseWithBngRole(),
                () -> jane.allocate().allocate().releaseByOperator(),
                () -> {
                    jane.copy().allocate();
                    jane.releaseWithBngRole();
                    jane.generation = jane.at("").offer().confirm().generation;
                },
                elsewhere::allocate,
                () -> elsewhere.allocate().release(),
                () -> elsewhere.renew().release(),
                () -> {
                    jane.allocate().releaseWithBngRole();
                    jane.at("").allocate();
                },
                () -> {
                    elsewhere.allocate().release();
                    jane.at("").allocate();
                });
        s.pause(1);
        s.oneStepOf(jane::allocate, () -> jane.offer().confirm(), jane::confirm, jane::renew, jane::reclaim, () -> {
            jane.generation = 0;
            jane.renew();
        });
        jane.releaseWithBngRole();
        jane.of("john").allocate();
    }

    /** A standby has the displaced claim of an earlier session, and takes the running one over after its address was excluded. */
    private static void listedOnExcludedAddress(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng standby = new SyncingBng(pool, "bng-1");
        SyncingBng failed = new SyncingBng(pool, "bng-2");
        ApiSession earlier = pool.syncingSession();
        s.usually(() -> standby.sendTable(earlier.allocate()));
        ApiSession running = earlier.at("bng-2").allocate();
        failed.sendTable(running);
        pool.exclude(ADDRESS);
        s.usually(failed::sendTable);
        failed.sendTable();
        s.maybeOneOf(standby::sendTable, () -> failed.sendTable(running.of("john")));
        standby.process++;
        s.pause(40);
        standby.sendTable(running.at("bng-1"));
        standby.call();
    }

    /** A later session keeps the order to end if another subscriber uses the excluded address. */
    private static void conflictOnExcludedAddress(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        ApiSession john = pool.syncingSession().of("john").at("bng-2").allocate();
        ApiSession jane = john.of("jane").at("bng-1");
        bng.sendTable(jane);
        pool.exclude(ADDRESS);
        s.maybe(john::release);
        jane.generation += 2;
        bng.sendTable(jane);
    }

    /** The network delivers a copy of a session's login, and then its Start, after its Stop and Jane's move to the API. */
    private static void lateStartAfterMoveToApi(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession withoutStop = pool.radiusSession();
        withoutStop.logIn();
        withoutStop.start();
        s.pause(1);
        RadiusSession stopped = withoutStop.next("s2");
        stopped.logIn();
        s.usually(stopped::stop);
        s.pause(1);
        ApiSession running = pool.syncingSession().at("bng-2").allocate();
        s.pause(1, 30);
        stopped.logIn();
        stopped.start();
        new SyncingBng(pool, "bng-2").sendTable(running);
    }

    /** A RADIUS session has stayed behind when Jane moved to the API. Its report does not confirm a later login. */
    private static void reportAfterMoveToApi(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession earlier = pool.radiusSession();
        s.maybe(earlier::logIn);
        earlier.start();
        s.pause(30);
        ApiSession running = pool.syncingSession().at("bng-2");
        running.allocate();
        s.maybe(earlier::stop);
        s.pause(30);
        RadiusSession later = earlier.next("s2");
        later.logIn();
        s.pause(1);
        RadiusSession reporting = s.oneOf(List.of(earlier, later, later.next("s3")));
        s.oneStepOf(reporting::update, reporting::start);
        new SyncingBng(pool, "bng-2").sendTable(running);
    }
}
