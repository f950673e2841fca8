package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.RadiusSession.BNG_2;
import static io.nexus.statemachine.compat.ScenarioPool.SILENCE_SECONDS;

import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.SessionReport.Flag;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for an accounting report about an address that a listing has marked. The report may settle the mark. */
final class MarkScenarios {
    private MarkScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("stop-of-marked-lease", s -> reportAfterMark(s, true, true)),
                        Scenario.logs("update-of-marked-lease", s -> reportAfterMark(s, true, false)),
                        Scenario.logs("stop-of-marked-address", s -> reportAfterMark(s, false, true)),
                        Scenario.logs("update-of-marked-address", s -> reportAfterMark(s, false, false)))
                .flatMap(Function.identity());
    }

    /** A mark is settled only by a report of its own BNG that shows the address, and that was sent after the listing. */
    private static void reportAfterMark(Scenario s, boolean hasLease, boolean isStop) {
        ScenarioPool pool = ScenarioPool.open(s);
        RadiusSession session = pool.radiusSession();
        Listing listing = new Listing(pool);
        if (hasLease) {
            session.logIn();
            s.usually(session::start);
        }
        s.pause(20);
        s.maybeOneOf(
                () -> listing.subscriber = "john",
                () -> listing.bng = Bng.named("192.0.2.1"),
                () -> listing.bng = BNG_2,
                pool::loseWrites,
                () -> session.ofOtherUser().update(),
                session::stop);
        listing.mark();
        s.pause(10, SILENCE_SECONDS);
        s.maybeOneOf(
                () -> session.namesAddresses = false,
                () -> session.id = "s2",
                () -> session.holder = Identity.of("john"),
                () -> session.featureLevel = FeatureLevel.LEVEL_1,
                () -> pool.reserveFor("john"));
        if (isStop) {
            s.maybeOneOf(
                    () -> session.flags = Set.of(Flag.SERVICE),
                    () -> session.parentId = "s0",
                    () -> session.parentId = session.id,
                    () -> session.delayMillis = 10_000,
                    () -> session.delayMillis = 10_001);
            session.clockOffsetMillis = s.oneOf(List.of(0, -10_000, -10_001, -60_000, 5_000, 5_001));
            session.stop();
        } else {
            session.delayMillis = s.oneOf(List.of(0, 15_000, 15_001, 200_000));
            session.clockOffsetMillis = s.oneOf(List.of(0, -15_000, -15_001, -60_000));
            session.update();
        }
    }
}
