package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.RadiusSession.BNG_1;
import static io.nexus.statemachine.compat.RadiusSession.BNG_2;
import static io.nexus.statemachine.compat.ScenarioPool.ADDRESS;
import static io.nexus.statemachine.compat.ScenarioPool.TTL_SECONDS;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Claims;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for granting a subscriber's existing lease to a BNG, which must keep the claims of the others. */
final class ClaimGrantScenarios {
    private ClaimGrantScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("grant-changed-lease", s -> changedLease(s, false)),
                        Scenario.logs("sync-grant-changed-lease", s -> changedLease(s, true)),
                        Scenario.logs("confirm-among-offers", ClaimGrantScenarios::confirmAmongOffers),
                        Scenario.logs("offer-of-claimed-address", ClaimGrantScenarios::offerOfClaimedAddress),
                        Scenario.logs("overtaken-request", ClaimGrantScenarios::overtakenRequest),
                        Scenario.logs("grant-to-other-device", ClaimGrantScenarios::otherDevice),
                        Scenario.logs("login-on-claimed-lease", ClaimGrantScenarios::loginOnClaimedLease),
                        Scenario.logs("many-claims", ClaimGrantScenarios::manyClaims))
                .flatMap(Function.identity());
    }

    private static void changedLease(Scenario s, boolean synchronizes) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession session = pool.renewingSession();
        session.synchronizes = synchronizes;
        session.allocate();
        LeaseChanges.maybeOne(s, pool, session);
        s.pause(1);
        session.generation = s.oneOf(List.of(session.generation, 0, session.generation + 2));
        ApiSession caller = session.at(s.oneOf(List.of("bng-1", "bng-2", "")));
        s.oneStepOf(
                caller::renew,
                caller::allocate,
                caller::confirm,
                () -> caller.offer().renew(),
                () -> caller.offer().confirm());
    }

    /** Several BNGs may have offered the address, and the confirmation may not say which of them has sent it. */
    private static void confirmAmongOffers(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s, s.oneOf(List.of(TTL_SECONDS, 0)));
        ApiSession first = pool.renewingSession();
        s.maybeOneOf(
                first::allocate,
                () -> first.allocate().allocate(),
                () -> first.allocate().releaseGateway(),
                () -> first.at("").offer());
        s.pause(31, 30);
        ApiSession second = first.at("bng-2");
        s.usually(second::offer);
        s.maybe(() -> first.copy().offer());
        s.pause(29, 30, 1);
        ApiSession caller = first.at(s.oneOf(List.of("", "bng-1", "bng-2")));
        s.oneStepOf(caller::confirm, caller::renew);
    }

    /** The lease has ended without proof and is offered again, while the earlier session may still be running. */
    private static void offerOfClaimedAddress(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession session =
                s.oneOf(List.of(pool.renewingSession(), pool.syncingSession())).allocate();
        s.oneStepOf(
                () -> pool.expireAfter(TTL_SECONDS),
                session::releaseGateway,
                () -> session.at("bng-2").renew().release(),
                () -> session.at("bng-2").renew().disconnect());
        session.at(s.oneOf(List.of("bng-2", "bng-1", ""))).offer();
        s.pause(1);
        s.maybe(() -> session.generation = 0);
        ApiSession caller = session.at(s.oneOf(List.of("bng-1", "")));
        s.oneStepOf(
                caller::renew,
                caller::confirm,
                caller::offer,
                caller::reclaim,
                () -> new SyncingBng(pool, "bng-1").sendTable(session));
    }

    /** A retry must not take the lease from a BNG that was granted it after the first attempt. */
    private static void overtakenRequest(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession late = pool.renewingSession();
        ApiSession newer = late.at(s.oneOf(List.of("bng-2", "bng-1"))).allocate();
        s.maybeOneOf(newer::releaseGateway, newer::disconnect);
        s.pause(1);
        late.ageMillis = s.oneOf(List.of(1_001, 1_000));
        s.oneStepOf(late::allocate, late::confirm);
    }

    /** A grant follows the subscriber's new device and circuit, unless the address is reserved for the earlier device. */
    private static void otherDevice(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession session = pool.renewingSession();
        session.circuit = "c1";
        s.maybeOneOf(
                () -> pool.reserveFor("jane"),
                () -> s.script().accept(new Command.Reserve(pool.instance(), ADDRESS, Claimant.mac(session.mac))));
        session.allocate();
        s.maybeOneOf(session::disconnect, () -> session.at("bng-2").renew());
        s.pause(1);
        ApiSession next = session.at(s.oneOf(List.of("bng-1", "bng-2")));
        next.mac = Claim.octetsOf(s.oneOf(List.of(2, 1, 0)));
        next.circuit = s.oneOf(List.of("", "c2"));
        s.oneStepOf(next::allocate, () -> next.offer().confirm(), next::renew);
    }

    /** RADIUS takes over the claim of a BNG that sends accounting, and a later login displaces the claims of other BNGs. */
    private static void loginOnClaimedLease(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession radius = pool.radiusSession();
        radius.bng = s.oneOf(List.of(BNG_2, BNG_1));
        s.maybe(() -> radius.loginHasId = false);
        s.maybeOneOf(radius::logIn, () -> {
            radius.logIn();
            radius.start();
        });
        s.pause(1, 0);
        ApiSession session =
                s.oneOf(List.of(pool.syncingSession(), pool.renewingSession())).allocate();
        s.maybe(() -> session.at("bng-2").renew());
        s.pause(1, 0);
        s.maybeOneOf(() -> radius.id = "s2", () -> radius.bng = Bng.named("bng-3"));
        s.usually(radius::logIn);
        s.pause(0, 1);
        radius.start();
        s.oneStepOf(radius::stop, session::release, session::renew);
    }

    /** A row holds {@link Claims#MAX} claims, and one of them stands for any further ones. */
    private static void manyClaims(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s, s.oneOf(List.of(TTL_SECONDS, 0)));
        ApiSession session = s.oneOf(List.of(pool.renewingSession(), pool.syncingSession()));
        boolean onlyOffers = s.oneOf(List.of(false, true));
        session.allocate();
        for (int i = 0; i <= Claims.MAX; i++) {
            s.pause(1);
            ApiSession next = session.at("edge-" + i);
            next.ttlSeconds = i == 0 ? s.oneOf(List.of(0, 60, 600)) : 0;
            if (onlyOffers) {
                next.offer();
            } else {
                next.allocate();
            }
        }
    }
}
