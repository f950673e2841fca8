package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.ScenarioPool.ADDRESS;
import static io.nexus.statemachine.compat.ScenarioPool.OTHER_ADDRESS;
import static io.nexus.statemachine.compat.ScenarioPool.TTL_SECONDS;

import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Thresholds;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The {@link Scenario}s for the subscriber whom the wait of an address names, and who alone may get that address.
 * {@link ReuseScenarios} has those for the tables that end a wait.
 */
final class WaitingAddressScenarios {
    private static final List<String> LISTED_NAMES = List.of("jane", "john", "joan", "jane@isp.example", "");

    private WaitingAddressScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("own-waiting-address", WaitingAddressScenarios::ownAddress),
                        Scenario.logs("waiting-address-in-block", WaitingAddressScenarios::addressInBlock),
                        Scenario.logs("listed-waiting-address", WaitingAddressScenarios::listedWithoutLease),
                        Scenario.logs("listed-waiting-lease", WaitingAddressScenarios::listedWithLease),
                        Scenario.logs("reported-waiting-address", WaitingAddressScenarios::leaseFromReport),
                        Scenario.logs("reported-anonymous-wait", WaitingAddressScenarios::leaseDuringAnonymousWait),
                        Scenario.logs("waiting-offer", WaitingAddressScenarios::offeredAddress))
                .flatMap(Function.identity());
    }

    /** Jane redials without asking for an address, in a pool with or without holds. The address that waits for her may be unavailable. */
    private static void ownAddress(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s, spec(s));
        optInWithOtherAddress(pool);
        RadiusSession jane = pool.radiusSession();
        s.oneStepOf(() -> pool.renewingSession().allocate().release(), () -> endedSession(pool));
        s.maybeOneOf(
                () -> pool.reserveFor("john"),
                () -> pool.exclude(ADDRESS),
                pool::reportWidePrefix,
                () -> jane.ofOtherUser().update(),
                () -> {
                    RadiusSession john = jane.ofOtherUser();
                    john.update();
                    john.stop();
                });
        RadiusSession next = s.oneOf(List.of(jane.next("s2"), jane.ofOtherUser()));
        next.requested = null;
        next.logIn();
    }

    /** The waiting address lies in a block of Jane's first BNG, and she redials there or at another BNG. */
    private static void addressInBlock(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s, PoolSpecs.withBlocks(PoolSpecs.withAllAddresses(spec(s)), 30));
        optInWithOtherAddress(pool);
        ApiSession first = pool.renewingSession();
        first.namesAddress = false;
        first.allocate().release();
        RadiusSession jane = pool.radiusSession();
        jane.requested = null;
        RadiusSession next = s.oneOf(List.of(jane.next("s2"), jane.ofOtherUser()));
        s.maybe(() -> next.bng = RadiusSession.BNG_2);
        next.logIn();
    }

    /** A table shows an address whose lease has ended, and may have been read before that end. */
    private static void listedWithoutLease(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        Listing listing = Listing.optedIn(pool);
        RadiusSession jane = endedSession(pool);
        s.maybe(pool::loseWrites);
        s.pause(1, 0);
        listing.subscriber = s.oneOf(LISTED_NAMES);
        listing.address = s.oneOf(List.of(ADDRESS, OTHER_ADDRESS));
        listing.mark();
        s.maybe(() -> {
            s.pause(200);
            listing.begin();
            listing.apply(Action.END_MISSING);
        });
        s.oneOf(List.of(jane.next("s2"), jane.ofOtherUser())).logIn();
    }

    /** A waiting address has a lease again, and a table shows it under the name of the holder, of the wait or of neither. */
    private static void listedWithLease(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        Listing listing = Listing.optedIn(pool);
        RadiusSession jane = endedSession(pool);
        RadiusSession next = jane.next("s2");
        s.oneStepOf(next::logIn, () -> jane.ofOtherUser().update(), pool.renewingSession()::offer, () -> {
            next.logIn(next.allocation(AllocType.PERMANENT));
        });
        s.maybe(pool::loseWrites);
        s.pause(1, 0);
        listing.subscriber = s.oneOf(LISTED_NAMES);
        listing.mark();
        s.pause(1);
        listing.mark();
        next.stop();
    }

    /** Only a report has given John the address that waits for Jane, so neither his login nor his reservation may get it. */
    private static void leaseFromReport(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        Listing.optedIn(pool);
        RadiusSession john = endedSession(pool).ofOtherUser();
        s.pause(1);
        s.maybe(() -> pool.reserveFor("john"));
        s.usually(john::update);
        s.maybe(() -> john.requested = null);
        s.oneStepOf(john::logIn, john.next("s3")::logIn, john::allocate, john::renew);
    }

    /** A table has shown the address without a name, so the wait names nobody. */
    private static void leaseDuringAnonymousWait(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        Listing listing = Listing.optedIn(pool);
        RadiusSession jane = pool.radiusSession();
        s.maybe(jane::logIn);
        jane.update();
        s.pause(1);
        listing.subscriber = "john";
        listing.mark();
        s.maybe(jane::stop, () -> pool.reserveFor("jane"), () -> jane.requested = null);
        s.oneStepOf(jane::logIn, jane.next("s2")::logIn, jane::allocate);
    }

    /** No BNG uses an address that was only offered, so the end of an offer begins no wait unless a login has made the offer. */
    private static void offeredAddress(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        optInWithOtherAddress(pool);
        ApiSession jane = pool.renewingSession();
        s.maybe(() -> jane.allocate().releaseWithoutGeneration());
        s.oneStepOf(
                jane::offer,
                pool.radiusSession()::logInWithOffer,
                () -> jane.offer().confirm());
        pool.expireAfter(s.oneOf(List.of(31, 400)));
        jane.of("john").allocate();
    }

    /** Returns a pool that usually has no holds, so that only the wait keeps an address for its last subscriber. */
    private static PoolSpec spec(Scenario s) {
        int holdSeconds = s.oneOf(List.of(0, 3_600));
        PoolTerms terms = new PoolTerms(
                AllocPolicy.ROTATE, HoldPolicy.SOFT, holdSeconds, 0, 86_400, 60, 0, 86_400, false, Thresholds.NONE);
        return PoolSpecs.pool("q", "10.0.0.48/29", PoolSpec.DEFAULT_SPACE, 32, TTL_SECONDS, terms);
    }

    /** The pool's addresses wait only for a BNG that uses the pool, which the mark of another address shows. */
    private static void optInWithOtherAddress(ScenarioPool pool) {
        Listing listing = Listing.optedIn(pool);
        listing.address = OTHER_ADDRESS;
        listing.subscriber = "joan";
        listing.mark();
    }

    private static RadiusSession endedSession(ScenarioPool pool) {
        RadiusSession jane = pool.radiusSession();
        jane.logIn();
        jane.start();
        pool.script().advanceClock(1_000);
        jane.stop();
        return jane;
    }
}
