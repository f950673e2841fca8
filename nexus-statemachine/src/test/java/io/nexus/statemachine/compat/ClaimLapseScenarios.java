package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.RadiusSession.BNG_1;
import static io.nexus.statemachine.compat.RadiusSession.BNG_2;
import static io.nexus.statemachine.compat.ScenarioPool.OTHER_ADDRESS;
import static io.nexus.statemachine.compat.ScenarioPool.TTL_SECONDS;

import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for how long a claim keeps its address suspect, and for who gets such an address in a full pool. */
final class ClaimLapseScenarios {
    private ClaimLapseScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("lapsing-claim", ClaimLapseScenarios::lapsingClaim),
                        Scenario.logs("claim-in-full-pool", ClaimLapseScenarios::claimInFullPool),
                        Scenario.logs("order-of-suspects", ClaimLapseScenarios::orderOfSuspects),
                        Scenario.logs("return-to-suspect-address", ClaimLapseScenarios::returnToSuspectAddress),
                        Scenario.logs("suspect-address-in-block", ClaimLapseScenarios::suspectInBlock))
                .flatMap(Function.identity());
    }

    /**
     * The claim ends without proof, while its BNG may go on calling for another subscriber. Each step is half a lease time, so
     * the expiries fall on the times at which the claim lapses and is settled.
     */
    private static void lapsingClaim(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        pool.setLimits(3 * TTL_SECONDS, s.oneOf(List.of(0, 180)));
        ApiSession session = pool.renewingSession();
        s.maybe(() -> session.type = AllocType.PERMANENT);
        ApiSession john = session.of("john").on(OTHER_ADDRESS).allocate();
        session.allocate();
        s.maybeOneOf(
                () -> session.allocate().release(),
                () -> session.at("bng-2").allocate().release(),
                () -> session.at("bng-2").allocate().decline(),
                session::releaseGateway,
                session::releaseByOperator,
                () -> new SyncingBng(pool, "bng-1").sendTable(john),
                () -> pool.stepClock(60));
        Set<Integer> silentSteps = s.oneOf(List.of(Set.of(), Set.of(2, 3, 4, 5, 6, 7, 8), Set.of(2, 3), Set.of(4, 5)));
        for (int step = 1; step <= 8; step++) {
            s.pause(TTL_SECONDS / 2);
            if (!silentSteps.contains(step)) {
                john.reclaim();
            }
            pool.expireAfter(0);
        }
    }

    /** The pool's only address is suspect because of a claim, and a newcomer asks for an address. */
    private static void claimInFullPool(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s, ScenarioPool.spec("10.0.0.50-10.0.0.50", TTL_SECONDS));
        ApiSession session =
                s.oneOf(List.of(pool.renewingSession(), pool.syncingSession())).allocate();
        s.oneStepOf(
                () -> session.at("bng-2").allocate().release(),
                () -> session.at("bng-2").allocate().releaseGateway(),
                () -> session.allocate().release(),
                session::releaseGateway,
                session::releaseByOperator);
        s.maybeOneOf(() -> pool.stepClock(60), () -> pool.reserveFor("joan"));
        s.pauseMillis(121_000, 120_999, 0, 180_000);
        ApiSession newcomer = newcomer(pool);
        RadiusSession login = pool.radiusSession().ofOtherUser();
        login.requested = null;
        s.maybe(() -> newcomer.isLastResort = false);
        s.oneStepOf(newcomer::offer, newcomer::allocate, login::logIn);
        s.maybeOneOf(newcomer::release, newcomer::confirm, session::reclaim);
    }

    /** Both addresses are suspect. A probable end goes before an inferred one, unless a live claim still keeps it. */
    private static void orderOfSuspects(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s, ScenarioPool.spec("10.0.0.50-10.0.0.51", TTL_SECONDS));
        RadiusSession radius = pool.radiusSession();
        radius.logIn();
        radius.start();
        ApiSession joan = pool.renewingSession().of("joan").on(OTHER_ADDRESS).at("bng-2");
        s.maybe(() -> joan.synchronizes = true);
        joan.allocate();
        s.pause(1);
        s.oneStepOf(
                () -> radius.restartBng(false),
                () -> s.script().apply(radius.bngRestart(false, true)),
                radius::release,
                radius::stop);
        s.pause(1);
        s.oneStepOf(
                () -> joan.allocate().release(),
                () -> joan.at("bng-3").allocate().release(),
                joan::releaseGateway);
        s.pause(1, 89, 90, 120);
        ApiSession newcomer = newcomer(pool);
        s.maybe(() -> newcomer.isLastResort = false, () -> newcomer.holder = Identity.of("jane"));
        newcomer.offer();
        s.oneStepOf(newcomer::confirm, () -> pool.expireAfter(30));
    }

    /** The holder of a suspect address asks for any address. It gets its own back unless somebody else may be using that. */
    private static void returnToSuspectAddress(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        pool.setLimits(86_400, 0);
        ApiSession session = pool.renewingSession();
        RadiusSession radius = pool.radiusSession();
        s.oneStepOf(session::allocate, () -> session.at("").allocate(), radius::logIn, () -> session.importLease(true));
        s.maybeOneOf(
                () -> session.of("john").at("bng-2").reclaim(),
                () -> new SyncingBng(pool, "bng-2").sendTable(session.of("john").at("bng-2")));
        s.maybe(() -> {
            s.pause(1, TTL_SECONDS - 1, TTL_SECONDS);
            pool.beginLearning();
            pool.endLearning();
        });
        s.oneStepOf(
                session::releaseByOperator,
                () -> pool.expireAfter(TTL_SECONDS + 60),
                session::releaseGateway,
                radius::stop);
        s.maybeOneOf(
                () -> new Listing(pool).mark(),
                pool::beginShrink,
                () -> pool.reserveFor("john"),
                () -> s.pause(3_600),
                () -> session.holder = new Identity("jane", new byte[0], 1));
        session.namesAddress = false;
        s.oneStepOf(session::allocate, () -> session.offer().release());
    }

    /** Among the addresses of probable ends, a BNG prefers one in its own blocks, because that needs no host route. */
    private static void suspectInBlock(Scenario s) {
        ScenarioPool pool =
                ScenarioPool.open(s, PoolSpecs.withBlocks(ScenarioPool.spec("10.0.0.48/29", TTL_SECONDS), 30));
        List<RadiusSession> sessions = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            RadiusSession session = pool.radiusSession().next("s" + i);
            session.holder = Identity.of("u" + i);
            session.bng = i < 3 ? BNG_1 : BNG_2;
            session.requested = null;
            if (session.logIn() instanceof Outcome.Accepted) {
                sessions.add(session);
            }
        }
        sessions.get(0).namesAddresses = s.oneOf(List.of(false, true));
        sessions.get(0).stop();
        s.pause(1);
        RadiusSession inBlock = sessions.get(3);
        inBlock.namesAddresses = false;
        s.oneStepOf(inBlock::stop, () -> inBlock.restartBng(false), () -> {
            Listing listing = Listing.ofOtherBng(pool);
            listing.address = inBlock.addresses.get(0);
            s.pause(121);
            listing.begin();
            listing.apply(Action.END_MISSING);
        });
        s.pause(0, 1);
        newcomer(pool).at(s.oneOf(List.of("bng-2", "bng-1", ""))).allocate();
    }

    private static ApiSession newcomer(ScenarioPool pool) {
        ApiSession john = pool.renewingSession().of("john").at("bng-3");
        john.namesAddress = false;
        john.isLastResort = true;
        return john;
    }
}
