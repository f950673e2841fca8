package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.LineComponent.CALLER;
import static io.nexus.statemachine.compat.LineComponent.CIRCUIT;
import static io.nexus.statemachine.compat.LineComponent.MAC;
import static io.nexus.statemachine.compat.LineComponent.NAS_PORT;
import static io.nexus.statemachine.compat.LineComponent.PORT_ID;
import static io.nexus.statemachine.compat.LineComponent.REMOTE;
import static io.nexus.statemachine.compat.RadiusSession.BNG_2;
import static io.nexus.statemachine.compat.Scenario.POOL;

import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.SentNames;
import io.nexus.statemachine.model.SessionReport;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s that tell a line from a similar one: a cloned device, a reused session id or a standby BNG. */
final class SimilarLineScenarios {
    private SimilarLineScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("id-reused-on-other-port", SimilarLineScenarios::idReusedOnOtherPort),
                        Scenario.logs("id-of-stray-report", SimilarLineScenarios::idOfStrayReport),
                        Scenario.logs("session-outlasts-login", SimilarLineScenarios::sessionOutlastsLogin),
                        Scenario.logs("ended-bundle", SimilarLineScenarios::endedBundle),
                        Scenario.logs("report-from-standby", SimilarLineScenarios::reportFromStandby),
                        Scenario.logs("false-restart-after-move", SimilarLineScenarios::falseRestartAfterMove),
                        Scenario.logs("rollback-of-move", SimilarLineScenarios::rollbackOfMove),
                        Scenario.logs("other-name-on-same-port", SimilarLineScenarios::otherNameOnSamePort))
                .flatMap(Function.identity());
    }

    /** The line has logged in under two ids, and the later id returns on another port. */
    private static void idReusedOnOtherPort(Scenario s) {
        RadiusSession first = s.session(MAC, PORT_ID);
        s.maybe(() -> first.set(CIRCUIT, 1));
        s.oneOf(List.<Runnable>of(first::logIn, first::start)).run();
        s.pause(5);
        RadiusSession second = first.next(s.oneOf(List.of("s2", "s1", "")));
        second.login = 2;
        second.logIn();
        second.set(s.oneOf(List.of(PORT_ID, REMOTE)), 2);
        second.logIn();
    }

    /** The lease knows the login's id only from a report without the address. */
    private static void idOfStrayReport(Scenario s) {
        RadiusSession first = s.session(CALLER, REMOTE);
        s.maybe(() -> first.set(MAC, 1), () -> first.set(CIRCUIT, 1), () -> first.parentId = "bundle");
        first.start();
        RadiusSession stray = first.next("s2");
        s.usually(() -> stray.namesAddresses = false);
        stray.update();
        stray.set(REMOTE, 2);
        stray.logIn();
    }

    /** A session reports on time after a later login, and then authenticates again while the pool accepts no redial. */
    private static void sessionOutlastsLogin(Scenario s) {
        RadiusSession first = s.session(s.oneOf(List.of(MAC, CIRCUIT, NAS_PORT)), REMOTE);
        first.requested = first.addresses.get(0);
        s.usually(first::logIn);
        first.start();
        s.pause(10);
        RadiusSession later = first.next("s2");
        later.logIn();
        s.usually(later::start);
        s.pause(50);
        s.usually(first::update);
        s.script().accept(new LearningCommand.Begin(POOL, 1, 0, 0, 0));
        s.maybe(() -> first.set(REMOTE, 2));
        first.logIn();
    }

    /** The lease still lists a stopped bundle of the line's former BNG, from which the line's MAC address logs in. */
    private static void endedBundle(Scenario s) {
        RadiusSession link = s.session(MAC);
        link.parentId = "bundle";
        link.links = s.oneOf(List.of(1, 2, 0));
        link.logIn();
        link.start();
        RadiusSession moved = s.session(MAC).next("s2");
        moved.addresses = link.addresses;
        moved.bng = BNG_2;
        moved.start();
        s.usually(link::stop);
        s.maybe(() -> link.featureLevel = FeatureLevel.LEVEL_2);
        link.next("s3").logIn();
    }

    /** Another BNG reports the line without the address. Only a standby does that without a login of its own. */
    private static void reportFromStandby(Scenario s) {
        RadiusSession session = s.session(s.oneOf(List.of(MAC, CIRCUIT)));
        session.logIn();
        session.bng = BNG_2;
        session.namesAddresses = false;
        session.flags = s.oneOf(List.of(
                Set.of(SessionReport.Flag.RESOLVED),
                Set.of(SessionReport.Flag.RESOLVED, SessionReport.Flag.HAS_LOGIN_AT_BNG)));
        s.maybe(() -> session.echoClass(2), () -> session.featureLevel = FeatureLevel.LEVEL_2);
        session.update();
    }

    /** A false Accounting-On leaves only the session at the former BNG, and the line goes on under a rewritten name. */
    private static void falseRestartAfterMove(Scenario s) {
        RadiusSession former = s.session(MAC, CIRCUIT);
        former.logIn();
        RadiusSession moved = former.next("s2");
        moved.bng = BNG_2;
        moved.logIn();
        s.pause(5);
        moved.restartBng(false);
        s.usually(() -> moved.holder = Identity.of("jane@isp"));
        s.maybe(() -> moved.set(MAC, 0), () -> moved.namesAddresses = false, () -> moved.bng = Bng.named("bng-3"));
        moved.update();
    }

    /** A rollback restores the line's port, unless another login or report may rely on the new one. */
    private static void rollbackOfMove(Scenario s) {
        RadiusSession first = s.session(MAC, CIRCUIT, NAS_PORT);
        first.logIn();
        first.start();
        s.pause(5, 0);
        RadiusSession moved = first.next("s2");
        moved.set(NAS_PORT, 2);
        s.usually(() -> moved.bng = BNG_2);
        moved.logIn();
        s.maybe(first::update, () -> first.next("s3").logIn(), moved::logIn);
        moved.rollBack();
    }

    /** A session under another name reports the address, and began before the lease or long after its login. */
    private static void otherNameOnSamePort(Scenario s) {
        RadiusSession first = s.session(CALLER);
        first.logIn();
        s.maybe(() -> first.sentNames = new SentNames("", "john"));
        s.usually(first::start);
        RadiusSession other = first.ofOtherUser();
        other.sentNames = SentNames.NONE;
        other.beganAtMillis += s.oneOf(List.of(-5_001, -5_000, 30_000, 30_001, 60_001));
        s.pause(70);
        s.maybe(() -> s.script().accept(new LearningCommand.Begin(POOL, 1, 0, 0, 0)));
        other.update();
    }
}
