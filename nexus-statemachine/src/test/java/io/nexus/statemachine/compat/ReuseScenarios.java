package io.nexus.statemachine.compat;

import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.LearningRow;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for addresses that wait for the tables of opted-in RADIUS BNGs. */
final class ReuseScenarios {
    private ReuseScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("reuse-after-tables", ReuseScenarios::reuseAfterTables),
                        Scenario.logs("tables-after-loss", ReuseScenarios::tablesAfterLoss),
                        Scenario.logs("tables-end", ReuseScenarios::tablesEnd),
                        Scenario.logs("skipped-tables", ReuseScenarios::skippedTables),
                        Scenario.logs("restored-opt-in", ReuseScenarios::restoredOptIn),
                        Scenario.logs("opt-in-limit", ReuseScenarios::optInLimit))
                .flatMap(Function.identity());
    }

    /** Jane's lease ends, and another user asks for her address after some tables. */
    private static void reuseAfterTables(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        Listing listing = Listing.optedIn(pool);
        RadiusSession jane = pool.radiusSession();
        jane.logIn();
        jane.start();
        s.maybe(listing::mark);
        jane.stop();
        s.pauseMillis(120_000, 119_999);
        s.maybeOneOf(listing::mark, () -> jane.ofOtherUser().update(), () -> pool.stepClock(60), () -> {
            listing.subscriber = "john";
            listing.mark();
        });
        listing.countTable();
        s.pauseMillis(1, 0);
        s.usually(listing::countTable);
        s.oneStepOf(() -> jane.ofOtherUser().logIn(), () -> jane.next("s2").logIn(), pool::seal);
    }

    /** A pool that has lost writes awaits two tables of each BNG, and distrusts an address that one shows without a name. */
    private static void tablesAfterLoss(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        Listing listing = Listing.optedIn(pool);
        s.maybe(() -> Listing.ofOtherBng(pool).optIn());
        RadiusSession jane = pool.radiusSession();
        jane.logIn();
        jane.start();
        s.oneStepOf(pool::beginLearning, pool::restore);
        s.pause(121, 10, 160);
        listing.subscriber = s.oneOf(List.of("", "jane", "john"));
        for (int table = 0; table < 2; table++) {
            s.usually(listing::mark);
            listing.begin();
            listing.apply(Action.STOP_AWAITING, Action.COUNT_TABLE);
            s.pause(1);
        }
        jane.next("s2").logIn();
    }

    /** The pool stops waiting for a BNG. */
    private static void tablesEnd(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        Listing listing = Listing.optedIn(pool);
        RadiusSession jane = pool.radiusSession();
        jane.logIn();
        jane.stop();
        s.oneStepOf(() -> listing.apply(Action.OPT_OUT), () -> pool.expireAfter(3_610), () -> {
            for (int skipped = 0; skipped < 3; skipped++) {
                s.pause(11, 1);
                listing.begin();
                listing.apply(Action.SKIP_TABLE);
            }
        });
        jane.ofOtherUser().logIn();
    }

    /** The BNG's listings lack the pool although a session keeps reporting, so the third one opts the BNG out. */
    private static void skippedTables(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        Listing listing = new Listing(pool);
        s.usually(listing::optIn);
        RadiusSession jane = pool.radiusSession();
        jane.logIn();
        for (int skipped = 0; skipped < 3; skipped++) {
            s.pause(11);
            s.usually(jane::update);
            listing.begin();
            listing.apply(Action.SKIP_TABLE);
        }
        jane.stop();
        s.maybe(listing::countTable);
        jane.ofOtherUser().logIn();
    }

    /** A backup keeps the opt-in of a BNG, whether or not that BNG has used the pool. */
    private static void restoredOptIn(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession jane = pool.radiusSession();
        s.maybe(jane::logIn);
        Listing listing = Listing.optedIn(pool);
        s.maybe(() -> {
            listing.bng = Bng.named(listing.label);
            listing.countTable();
        });
        s.maybe(jane::logIn, jane::stop);
        pool.restore();
        s.pause(1, 200);
        pool.renewingSession().of("john").at("bng-2").allocate();
    }

    /** A pool takes a limited number of opted-in BNGs, but still takes the tables of those that it has. */
    private static void optInLimit(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        Listing listing = Listing.optedIn(pool);
        listing.applyAsOtherBngs(LearningRow.BNGS_MAX, Action.COUNT_TABLE);
        s.pause(1);
        listing.countTable();
    }
}
