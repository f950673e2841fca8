package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.ScenarioPool.OTHER_ADDRESS;
import static io.nexus.statemachine.compat.ScenarioPool.SILENCE_SECONDS;
import static io.nexus.statemachine.compat.ScenarioPool.TTL_SECONDS;

import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Thresholds;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for the release of a BNG on the API: whose claim it ends, and whether it proves that end. */
final class ClaimReleaseScenarios {
    /** A release may be under way for this long. */
    private static final int WINDOW_MILLIS = (int) DedupCommand.WINDOW_MILLIS_MAX;

    private ClaimReleaseScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("release-changed-lease", s -> changedLease(s, false)),
                        Scenario.logs("sync-release-changed-lease", s -> changedLease(s, true)),
                        Scenario.logs("release-after-repeat", ClaimReleaseScenarios::afterRepeat),
                        Scenario.logs("release-after-loss", s -> afterLoss(s, false)),
                        Scenario.logs("sync-release-after-loss", s -> afterLoss(s, true)),
                        Scenario.logs("late-release-after-loss", ClaimReleaseScenarios::lateAfterLoss),
                        Scenario.logs("release-listed-session", ClaimReleaseScenarios::listedSession),
                        Scenario.logs("release-without-claim", ClaimReleaseScenarios::withoutClaim),
                        Scenario.logs("release-with-bng-role", ClaimReleaseScenarios::withBngRole),
                        Scenario.logs("release-with-other-key", ClaimReleaseScenarios::withOtherKey),
                        Scenario.logs("release-through-group", ClaimReleaseScenarios::throughGroup),
                        Scenario.logs("release-to-successor", ClaimReleaseScenarios::toSuccessor),
                        Scenario.logs("release-by-billing", ClaimReleaseScenarios::byBilling),
                        Scenario.logs("release-suspect-address", ClaimReleaseScenarios::suspectAddress))
                .flatMap(Function.identity());
    }

    /** Billing states the generation that it got before its subscriber's sessions. */
    private static void byBilling(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession session = pool.renewingSession();
        ApiSession billing = session.at("");
        s.oneStepOf(billing::allocate, () -> pool.radiusSession().logIn());
        session.allocate().release();
        s.maybeOneOf(session::allocate, () -> LeaseChanges.moveToRadius(pool), session::renew);
        billing.generation = s.oneOf(List.of(billing.generation, 50));
        billing.release();
    }

    /** A release with the role {@code bng} may have another scope than the BNG, whose key may be bound to its id. */
    private static void withOtherKey(Scenario s) {
        ApiSession session = ScenarioPool.open(s).renewingSession();
        s.maybe(() -> session.hasBoundKey = true);
        session.allocate();
        s.maybe(() -> session.tenant = 5);
        session.releaseWithBngRole();
    }

    /** The token of a release through a pool group is that of the latest response, an earlier one or a later one. */
    private static void throughGroup(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession session = pool.renewingSession();
        s.maybe(() -> session.type = AllocType.PERMANENT);
        session.allocate();
        s.pause(1);
        s.maybeOneOf(session::renew, () -> session.copy().renew(), session::assumeLostToken);
        s.maybe(() -> pool.expireAfter(TTL_SECONDS));
        session.releaseThroughGroup();
        s.oneStepOf(session::reclaim, () -> session.of("john").allocate());
    }

    private static void changedLease(Scenario s, boolean synchronizes) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession session = pool.renewingSession();
        session.synchronizes = synchronizes;
        s.oneStepOf(session::allocate, session::offer);
        LeaseChanges.maybeOne(s, pool, session);
        s.maybe(() -> session.copy().offer());
        session.generation = s.oneOf(List.of(session.generation, 0, 50));
        s.maybe(() -> session.quotesToken = true, () -> session.ageMillis = 500);
        s.oneStepOf(
                session::release,
                session::decline,
                () -> session.at("").release(),
                () -> session.at("").decline());
    }

    /** The BNG got the same generation twice, so the token or the age of the release has to show which session it ends. */
    private static void afterRepeat(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s, 3_600);
        ApiSession first =
                s.oneOf(List.of(pool.renewingSession(), pool.syncingSession())).allocate();
        s.pause(1);
        ApiSession second = first.copy().allocate();
        ApiSession released = s.oneOf(List.of(second, first));
        s.maybe(() -> released.quotesToken = true, () -> released.generation = 0);
        s.pauseMillis(1_000, WINDOW_MILLIS - 1, WINDOW_MILLIS);
        released.ageMillis = s.oneOf(List.of(0, 1_000, 1_001));
        released.release();
    }

    /** Lost writes may have repeated a grant, so a release soon after the loss is no proof. */
    private static void afterLoss(Scenario s, boolean synchronizes) {
        ScenarioPool pool = ScenarioPool.open(s, 3_600);
        pool.setLimits(86_400, 0);
        ApiSession session = pool.renewingSession();
        session.synchronizes = synchronizes;
        session.quotesToken = true;
        ApiSession restored = session.of("john").on(OTHER_ADDRESS).allocate();
        s.pause(1);
        s.oneStepOf(pool::beginLearning, pool::restore);
        s.oneStepOf(pool::endLearning, pool::endDistrust);
        s.pauseMillis(0, 1, 3_600_000 + WINDOW_MILLIS - 1, 3_600_000 + WINDOW_MILLIS);
        session.allocate();
        s.maybeOneOf(session::allocate, session::offer);
        s.pauseMillis(WINDOW_MILLIS, WINDOW_MILLIS - 1, 0);
        for (ApiSession each : List.of(session, restored)) {
            each.ageMillis = s.oneOf(List.of(0, 1));
            each.release();
        }
    }

    /** The release of a session arrives after lost writes, and perhaps after the subscriber's redial. */
    private static void lateAfterLoss(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s, s.oneOf(List.of(3_600, 0)));
        ApiSession ended = pool.renewingSession().allocate();
        s.usually(() -> ended.quotesToken = true);
        s.oneStepOf(pool::loseWrites, pool::restore);
        s.oneStepOf(pool::endLearning, pool::endDistrust);
        s.pauseMillis(0, WINDOW_MILLIS, 3_000_000);
        ApiSession running = ended.copy();
        s.oneStepOf(running::allocate, () -> ended.ageMillis = 1_001, running::disconnect, ended::allocate);
        s.maybe(ended::assumeLostToken);
        ended.release();
        s.oneStepOf(running.of("john")::allocate, running::reclaim);
    }

    /** A table has added the claim, which therefore has no position in the log, and may have no generation. */
    private static void listedSession(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession session = pool.syncingSession();
        session.assumeLostGrant(s.oneOf(List.of(7, 0)));
        new SyncingBng(pool, "bng-1").sendTable(session);
        s.pause(1);
        session.generation = s.oneOf(List.of(7, 1, 0));
        session.ageMillis = s.oneOf(List.of(0, 1_000, 1_001));
        session.release();
    }

    /** The lease stores no claim of the caller. It may be the caller's own, or one that billing has provisioned. */
    private static void withoutClaim(Scenario s) {
        int ttlSeconds = s.oneOf(List.of(TTL_SECONDS, 0));
        ScenarioPool pool =
                new ScenarioPool(s.script(), Scenario.POOL + 1, ScenarioPool.spec("10.0.0.48/29", ttlSeconds));
        ApiSession session = pool.renewingSession();
        ApiSession creator = session.at(s.oneOf(List.of("", "bng-1", "bng-2")));
        s.maybe(() -> creator.type = AllocType.PERMANENT);
        s.oneStepOf(creator::allocateAtLevel3, () -> creator.importLease(true), () -> creator.importLease(false));
        s.pause(1);
        s.maybe(session::allocateAtLevel3);
        pool.setLimits(SILENCE_SECONDS, 0);
        s.maybeOneOf(
                pool::loseWrites,
                session::renew,
                session::allocate,
                () -> session.at("bng-2").allocate().release());
        session.generation = s.oneOf(List.of(creator.generation, 50));
        s.oneStepOf(
                session::release,
                session::releaseByOperator,
                session::releaseGateway,
                () -> pool.expireAfter(2 * TTL_SECONDS));
    }

    /** The release has no gateway id, so only its role and its generation can show which BNG has sent it. */
    private static void withBngRole(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s, s.oneOf(List.of(TTL_SECONDS, 0)));
        ApiSession session = pool.renewingSession();
        ApiSession other = session.at("bng-2");
        s.maybeOneOf(
                () -> session.synchronizes = true,
                () -> session.at("").allocate(),
                () -> pool.radiusSession().logIn());
        s.oneStepOf(session::allocate, session::offer, () -> session.importLease(true));
        s.pause(1);
        s.maybeOneOf(
                session::allocate,
                other::offer,
                () -> other.offer().release(),
                () -> session.at("bng-2").renew(),
                pool::loseWrites,
                () -> pool.expireAfter(TTL_SECONDS));
        s.maybe(() -> session.generation = 0, () -> session.ageMillis = 2_000);
        s.oneStepOf(session::releaseWithBngRole, session::releaseByOperator);
        s.oneStepOf(
                () -> session.of("john").allocate().releaseWithBngRole(),
                session::releaseWithBngRole,
                session::reclaim,
                () -> pool.expireAfter(3 * TTL_SECONDS));
    }

    /** The owner releases a lease that an earlier session, a RADIUS session or an offer at another BNG may take over. */
    private static void toSuccessor(Scenario s) {
        PoolTerms terms = new PoolTerms(
                AllocPolicy.ROTATE,
                s.oneOf(List.of(HoldPolicy.SOFT, HoldPolicy.STRICT)),
                3_600,
                0,
                60,
                60,
                0,
                86_400,
                false,
                Thresholds.NONE);
        ScenarioPool pool =
                ScenarioPool.open(s, PoolSpecs.pool("q", "10.0.0.48/29", "default", 32, TTL_SECONDS, terms));
        ApiSession owner = pool.renewingSession();
        ApiSession earlier = pool.syncingSession().at("bng-2");
        s.maybeOneOf(
                earlier::allocate,
                () -> LeaseChanges.moveToRadius(pool),
                () -> pool.radiusSession().logIn(),
                () -> owner.at("").allocate());
        s.pause(1);
        s.oneStepOf(owner::allocate, owner::offer, owner::renew);
        s.maybeOneOf(earlier::releaseWithoutGeneration, earlier::renew, owner::allocate);
        ApiSession offered = owner.at("bng-3");
        s.usually(offered::offer);
        s.pause(1, 30);
        s.oneStepOf(owner::release, owner::decline, offered::release);
        s.oneStepOf(
                offered::confirm,
                owner::renew,
                offered::renew,
                () -> owner.at("").renew());
    }

    /** Two IAIDs of one subscriber have suspect addresses. The release of one must leave the other suspect. */
    private static void suspectAddress(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession session = pool.renewingSession().allocate();
        ApiSession sibling = session.on(OTHER_ADDRESS);
        sibling.holder = new Identity("jane", new byte[] {1, 2, 3}, 1);
        sibling.allocate();
        s.maybeOneOf(
                () -> session.at("bng-2").allocate(),
                () -> session.at("bng-2").allocate().release(),
                () -> LeaseChanges.moveToRadius(pool).restartBng(false));
        pool.expireAfter(TTL_SECONDS);
        s.maybe(sibling::reclaim);
        s.pause(5);
        session.namesAddress = false;
        s.maybeOneOf(() -> session.namesAddress = true, () -> {
            session.namesAddress = true;
            session.address = OTHER_ADDRESS;
        });
        session.generation = s.oneOf(List.of(0, session.generation, 50));
        session.at(s.oneOf(List.of("bng-1", "", "bng-2"))).release();
    }
}
