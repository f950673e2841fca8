package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.LineComponent.MAC;
import static io.nexus.statemachine.compat.ScenarioPool.TTL_SECONDS;

import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.rows.LearningRow;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for the rules of feature level 5 that protect the leases which lost writes have granted. */
final class LostLeaseScenarios {
    private LostLeaseScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("wait-for-lost-leases", LostLeaseScenarios::waitForLostLeases),
                        Scenario.logs("table-during-wait-for-lost-leases", LostLeaseScenarios::tableDuringWait),
                        Scenario.logs("half-full-learning-row", LostLeaseScenarios::halfFullRow),
                        Scenario.logs("postponed-lease", LostLeaseScenarios::postponedLease),
                        Scenario.logs("table-after-later-reclaim", LostLeaseScenarios::tableAfterLaterReclaim),
                        Scenario.logs("table-after-longer-wait", LostLeaseScenarios::tableAfterLongerWait),
                        Scenario.logs("restored-permanent-lease", LostLeaseScenarios::restoredPermanentLease))
                .flatMap(Function.identity());
    }

    /** The pool stops awaiting a BNG that renews, but waits for its lost leases. A RADIUS BNG then appears. */
    private static void waitForLostLeases(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s, 600);
        loseWritesOfRenewingBng(s, pool);
        s.maybeOneOf(() -> s.tickAfter(100), pool::loseWrites, () -> s.tickAfter(600));
        s.usually(pool.radiusSession()::logIn);
        s.maybe(pool.radiusSession()::logIn);
        s.tickAfter(80);
        pool.renewingSession().of("john").allocate();
    }

    /** The complete table of a RADIUS BNG does not shorten the wait for the lost leases of another BNG. */
    private static void tableDuringWait(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s, 600);
        RadiusSession john = pool.radiusSession().ofOtherUser();
        john.bng = RadiusSession.BNG_2;
        john.requested = ScenarioPool.OTHER_ADDRESS;
        john.leaseSeconds = s.oneOf(List.of(3_600, 180));
        john.logIn();
        john.start();
        loseWritesOfRenewingBng(s, pool);
        for (int reports = s.oneOf(List.of(4, 1, 0)); reports > 0; reports--) {
            s.pause(60);
            john.update();
        }
        Listing listing = Listing.ofOtherBng(pool);
        listing.begin();
        listing.apply(Action.STOP_AWAITING);
    }

    /** Newcomers may take half of the learning row, but the first one during a wait for lost leases may take any free place. */
    private static void halfFullRow(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s, 600);
        loseWritesOfRenewingBng(s, pool);
        s.tickAfter(100);
        s.script()
                .acceptMany(
                        LearningRow.BNGS_MAX / 2,
                        i -> new SyncCommand.Call("b" + i, 0, 1, List.of(pool.instance()), null, HighestLevels.SYNC));
        RadiusSession jane = pool.radiusSession();
        jane.logIn();
        jane.bng = RadiusSession.BNG_2;
        jane.logIn();
    }

    /** Lets the BNG release its only restored lease, so that the pool has no reason left to await that BNG's renewals. */
    private static void loseWritesOfRenewingBng(Scenario s, ScenarioPool pool) {
        ApiSession jane = pool.renewingSession().allocate();
        pool.loseWrites();
        jane.renew().release();
        s.tickAfter(2);
    }

    /** A clock step has postponed the expiry of a restored lease, which must still yield to the session that got its address. */
    private static void postponedLease(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession jane =
                pool.renewingSession().at(s.oneOf(List.of("bng-1", ""))).allocate();
        ApiSession john = jane.of("john").at("bng-2");
        s.pause(5);
        john.assumeLostGrant(jane.generation + 1);
        john.renewedAtSeconds += s.oneOf(List.of(2 * TTL_SECONDS, 0));
        pool.stepClock(s.oneOf(List.of(3 * TTL_SECONDS, 60)));
        s.usually(() -> pool.expireAfter(0));
        s.maybe(() -> pool.stepClock(3 * TTL_SECONDS));
        s.oneStepOf(pool::loseWrites, pool::restore);
        s.maybe(() -> pool.stepClock(3 * TTL_SECONDS));
        john.reclaim();
        s.oneStepOf(john::release, jane::renew);
    }

    /** In the lost writes, Jane has moved to a BNG that synchronizes, and back. That BNG still lists the session that stayed behind. */
    private static void tableAfterLaterReclaim(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession running = pool.renewingSession().allocate();
        ApiSession stale = pool.syncingSession().at("bng-2");
        s.maybe(running::allocate);
        s.pause(10);
        stale.assumeLostGrant(running.generation + 1);
        s.pause(10, 0);
        running.assumeLostGrant(running.generation + 2);
        s.pause(10);
        s.oneStepOf(pool::loseWrites, pool::restore);
        s.maybe(pool::loseWrites, () -> stale.renewedAtSeconds = 0);
        s.oneStepOf(running::reclaim, () -> {}, () -> {
            running.generation = 0;
            new SyncingBng(pool, "bng-1").sendTable(running);
        });
        new SyncingBng(pool, "bng-2").sendTable(stale);
        running.renew();
    }

    /** A table has dated the claim of a stale session, and that date falls into the lost period when the operator prolongs the wait. */
    private static void tableAfterLongerWait(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession stale = pool.syncingSession();
        ApiSession running = stale.at("bng-2");
        stale.assumeLostGrant(s.oneOf(List.of(0, 1)));
        s.pause(10);
        running.assumeLostGrant(s.oneOf(List.of(2, 50)));
        s.pause(10);
        pool.loseWrites();
        SyncingBng first = new SyncingBng(pool, "bng-1");
        SyncingBng second = new SyncingBng(pool, "bng-2");
        first.sendTable(stale);
        s.pause(1);
        s.usually(pool::prolongLearning);
        for (int round = 0; round < 3; round++) {
            second.sendTable(running);
            first.sendTable(stale);
            s.pause(30);
        }
    }

    /** Another line reports the address of a restored permanent lease, whose holder then begins a session. */
    private static void restoredPermanentLease(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession jane = pool.radiusSession();
        jane.acquire(jane.allocation(AllocType.PERMANENT));
        RadiusSession john = jane.ofOtherUser();
        john.set(MAC, 2);
        s.maybe(john::update, jane::logIn);
        pool.loseWrites();
        s.usually(john::update);
        s.maybeOneOf(pool::endLearning, pool::endDistrust);
        s.pause(1, 1_000);
        s.oneStepOf(jane.next("s2")::logIn, pool.renewingSession()::allocate);
    }
}
