package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.LineComponent.MAC;
import static io.nexus.statemachine.compat.RadiusSession.BNG_2;

import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.command.PoolRanges;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.SentNames;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.model.Thresholds;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for comparing one address with the session listing of a RADIUS BNG. */
final class ListingScenarios {
    private ListingScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("listed-address", ListingScenarios::listedAddress),
                        Scenario.logs("stop-during-listing", ListingScenarios::stopDuringListing),
                        Scenario.logs("missing-address", ListingScenarios::missingAddress),
                        Scenario.logs("missing-recent-session", ListingScenarios::missingRecentSession),
                        Scenario.logs("missing-suspect-address", ListingScenarios::missingSuspectAddress),
                        Scenario.logs("missing-at-namesake", ListingScenarios::missingAtNamesake),
                        Scenario.logs("replaced-session", ListingScenarios::replacedSession),
                        Scenario.logs("idle-bng", ListingScenarios::idleBng),
                        Scenario.logs("listing-token", ListingScenarios::listingToken))
                .flatMap(Function.identity());
    }

    /** Gives the address one of the leases that a listing can meet. The default is that of the started session. */
    private static void someLease(Scenario s, ScenarioPool pool, RadiusSession session) {
        ApiSession api = pool.renewingSession();
        s.oneStepOf(
                () -> {
                    session.logIn();
                    session.start();
                },
                session::logIn,
                () -> session.logIn(session.allocation(AllocType.PERMANENT)),
                () -> LeaseChanges.moveToRadius(pool),
                api::allocate,
                () -> api.at("").allocate(),
                () -> api.at("bng-2").allocate(),
                () -> api.importLease(true),
                () -> api.at("192.0.2.1").importLease(true),
                () -> api.at("bng-2").importLease(true),
                () -> {
                    api.type = AllocType.PERMANENT;
                    api.importLease(true);
                },
                () -> {});
    }

    /** The listing shows the address under the holder's name, another name or none. */
    private static void listedAddress(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession session = pool.radiusSession();
        Listing listing = new Listing(pool);
        s.maybe(() -> session.sentNames = new SentNames("", "john"));
        someLease(s, pool, session);
        s.pause(1);
        s.maybeOneOf(
                session::release,
                () -> session.restartBng(false),
                () -> session.ofOtherUser().update(),
                () -> pool.renewingSession().decline(),
                pool::loseWrites,
                pool::reportWidePrefix,
                listing::mark,
                () -> {
                    listing.subscriber = "john";
                    listing.mark();
                });
        listing.subscriber = s.oneOf(List.of("jane", "john", "", "00:00:00:00:00:01"));
        s.pause(1);
        listing.begin();
        listing.apply(Action.COMPARE, Action.PROTECT, Action.COMPARE);
    }

    /** The listed session stops after the listing began. The address needs no mark if that Stop is proof. */
    private static void stopDuringListing(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession session = pool.radiusSession();
        Listing listing = new Listing(pool);
        s.maybe(() -> session.bng = BNG_2, () -> listing.subscriber = "john", () -> listing.label = "192.0.2.1");
        session.logIn();
        session.echoesClass = s.oneOf(List.of(true, false));
        s.pause(1);
        s.oneStepOf(session::stop, session::release, () -> session.restartBng(false));
        s.maybeOneOf(
                pool::beginLearning,
                pool::beginShrink,
                pool::releaseSuspects,
                () -> session.ofOtherUser().update());
        s.pause(1);
        listing.ageMillis = s.oneOf(List.of(1_001, 1_000));
        listing.mark();
    }

    /** The listing lacks an address that has a lease. */
    private static void missingAddress(Scenario s) {
        PoolTerms terms = new PoolTerms(
                AllocPolicy.ROTATE,
                s.oneOf(List.of(HoldPolicy.STRICT, HoldPolicy.SOFT)),
                3_600,
                0,
                60,
                60,
                0,
                86_400,
                false,
                Thresholds.NONE);
        ScenarioPool pool = ScenarioPool.open(s, PoolSpecs.pool("q", "10.0.0.48/29", "default", 32, 600, terms));
        RadiusSession session = pool.radiusSession();
        Listing listing = new Listing(pool);
        someLease(s, pool, session);
        s.pause(1);
        s.maybeOneOf(
                session::update,
                () -> session.ofOtherUser().update(),
                () -> LeaseChanges.moveToRadius(pool),
                () -> pool.renewingSession().at("bng-3").allocate(),
                () -> pool.renewingSession().at("bng-3").allocate().releaseGateway(),
                () -> pool.renewingSession().at("bng-3").allocate().disconnect(),
                pool::loseWrites,
                listing::mark,
                () -> Listing.ofOtherBng(pool).mark());
        s.pause(125, 0, 1);
        listing.begin();
        listing.apply(Action.SCAN, Action.END_MISSING);
    }

    /** The listing lacks a session that may have begun after it. A login may take two minutes to appear in a listing. */
    private static void missingRecentSession(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession session = pool.radiusSession();
        Listing listing = new Listing(pool);
        s.usually(session::logIn);
        s.maybe(() -> session.namesAddresses = false);
        s.pause(30, 31);
        s.usually(session::start);
        s.maybeOneOf(pool::beginLearning, () -> pool.stepClock(1));
        s.pauseMillis(90_001, 90_000, 0, 60_000);
        listing.begin();
        s.pause(1, 0);
        s.maybeOneOf(session::update, session::start, () -> session.restartBng(false));
        listing.ageMillis = s.oneOf(List.of(0, 1));
        listing.apply(Action.SCAN, Action.END_MISSING);
    }

    /** The listing lacks a suspect address, so an inferred end at this BNG becomes a probable one. */
    private static void missingSuspectAddress(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession session = pool.radiusSession();
        ApiSession api = pool.renewingSession().at("bng-3");
        Listing listing = new Listing(pool);
        s.maybeOneOf(api::allocate, () -> LeaseChanges.moveToRadius(pool), () -> session.bng = BNG_2);
        s.pause(1);
        s.usually(session::logIn);
        s.maybe(() -> Listing.ofOtherBng(pool).mark());
        s.pause(1);
        s.oneStepOf(() -> session.restartBng(false), session::release, api::releaseGateway, () -> {
            session.namesAddresses = false;
            session.stop();
        });
        s.maybeOneOf(listing::mark, () -> Listing.ofOtherBng(pool).mark());
        s.pause(121);
        listing.begin();
        listing.apply(Action.SCAN, Action.END_MISSING);
    }

    /** A later session reports the listed address at the same BNG, and the Stop of the earlier one is missing. */
    private static void replacedSession(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession earlier = pool.radiusSession();
        Listing listing = new Listing(pool);
        earlier.logIn();
        s.maybe(() -> earlier.namesAddresses = false);
        earlier.start();
        s.pause(10, 0, 90, 91);
        RadiusSession later = earlier.next("s2");
        later.namesAddresses = true;
        s.maybeOneOf(
                () -> later.holder = Identity.of("john"),
                () -> later.parentId = "s1",
                () -> later.set(MAC, 2),
                () -> later.takesOver = true);
        s.usually(later::logIn);
        later.start();
        s.maybeOneOf(earlier::update, pool::loseWrites, () -> earlier.restartBng(false));
        s.pause(10, 0, 81, 91);
        s.maybe(later::update);
        listing.begin();
        listing.apply(Action.COMPARE, Action.END_REPLACED);
    }

    /** The listing's label may also mean another router. */
    private static void missingAtNamesake(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession session = pool.radiusSession();
        Listing listing = new Listing(pool);
        someLease(s, pool, session);
        s.maybeOneOf(session::update, listing::mark);
        s.pause(400, 130);
        listing.begin();
        listing.apply(Action.END_MARKS);
        listing.apply(Action.SCAN_WAITING);
    }

    /** A BNG without a session in the pool is opted in there, and keeps its tables when it begins to use the pool. */
    private static void idleBng(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        Listing listing = new Listing(pool);
        s.maybeOneOf(listing::optIn, listing::mark, () -> pool.radiusSession().logIn());
        listing.countInSegment(true);
        listing.fail();
        s.maybeOneOf(pool::loseWrites, pool::seal, () -> listing.apply(Action.OPT_OUT));
        s.pause(10, 0, 130, 700_000);
        listing.countInSegment(s.oneOf(List.of(true, false)));
        s.usually(() -> pool.radiusSession().logIn());
        listing.fail();
        listing.countInSegment(true);
        s.script().apply(new SyncCommand.BeginRelease("bng-1", 0, PoolRanges.listing(List.of(pool.instance(), 99))));
    }

    /** A token is valid for an hour, and a listing from before the end of a loss ends nothing. */
    private static void listingToken(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        Listing listing = new Listing(pool);
        s.usually(() -> pool.radiusSession().logIn());
        pool.loseWrites();
        listing.begin();
        TableToken real = listing.token;
        listing.ageMillis = s.oneOf(List.of(999, 1_000));
        s.maybeOneOf(
                () -> listing.label = "bng-2",
                () -> listing.address = PoolSpecs.prefix("10.0.0.48"),
                () -> listing.address = PoolSpecs.prefix("10.0.0.1"),
                () -> listing.token = new TableToken(real.epoch(), real.incarnation(), real.seq() + 2, real.atMillis()),
                () -> s.pauseMillis(3_600_000, 3_600_001),
                () -> new PoolBackup(s.script(), Scenario.POOL_ENTRY)
                        .recover(Scenario.POOL, () -> listing.apply(Action.SCAN)),
                pool::seal);
        listing.apply(Action.PROTECT, Action.STOP_AWAITING);
        s.script().apply(new ListingStep(Action.BEGIN, 99, listing.label, listing.bng, real, 0, 0, List.of(), 0));
    }
}
