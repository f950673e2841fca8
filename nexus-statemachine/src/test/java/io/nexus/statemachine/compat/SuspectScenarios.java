package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.LineComponent.CIRCUIT;
import static io.nexus.statemachine.compat.LineComponent.MAC;
import static io.nexus.statemachine.compat.LineComponent.PORT_ID;
import static io.nexus.statemachine.compat.LineComponent.REMOTE;
import static io.nexus.statemachine.compat.RadiusSession.BNG_1;
import static io.nexus.statemachine.compat.RadiusSession.BNG_2;
import static io.nexus.statemachine.compat.RadiusSession.SECOND_LINE;
import static io.nexus.statemachine.compat.Scenario.POOL;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.SessionReport;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for <em>suspect addresses</em>, whose leases have ended although a session may still use them. */
final class SuspectScenarios {
    private SuspectScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("queued-restart", SuspectScenarios::queuedRestart),
                        Scenario.logs("session-at-former-bng", s -> sessionAtFormerBng(s, true)),
                        Scenario.logs("late-start-at-former-bng", s -> sessionAtFormerBng(s, false)),
                        Scenario.logs("session-with-other-remote-id", SuspectScenarios::sessionWithOtherRemoteId),
                        Scenario.logs("redial-into-full-pool", s -> redialIntoFullPool(s, "s2")),
                        Scenario.logs("reused-id-in-full-pool", s -> redialIntoFullPool(s, "s1")),
                        Scenario.logs("silent-path", SuspectScenarios::silentPath),
                        Scenario.logs("use-without-lease", SuspectScenarios::useWithoutLease),
                        Scenario.logs("missed-start", SuspectScenarios::missedStart),
                        Scenario.logs("shrink-with-suspects", SuspectScenarios::shrinkWithSuspects))
                .flatMap(Function.identity());
    }

    /** A report disproves a restart while the segment still ends the BNG's sessions. */
    private static void queuedRestart(Scenario s) {
        RadiusSession first = s.session(MAC);
        first.logIn();
        RadiusSession other = s.session();
        s.script().acceptMany(8, i -> {
            other.holder = Identity.of("u" + i);
            return other.loginCommand(other.allocation(AllocType.SESSION));
        });
        s.pause(20);
        s.maybe(() -> s.script().accept(new ExpiryCommand.QueueRestart(first.bngRestart(true, false), 1)));
        s.script().accept(new ExpiryCommand.QueueRestart(first.bngRestart(false, false), 2));
        s.pause(5);
        first.delayMillis = s.millis(0, 7, 9);
        s.usually(first::update);
        s.maybe(
                () -> s.script().accept(new ExpiryCommand.DoubtRestart(POOL, s.oneOf(List.of(BNG_1, BNG_2)))),
                () -> new PoolBackup(s.script(), Scenario.POOL_ENTRY).recover(POOL, other::logIn));
        other.logIn();
        s.script().acceptMany(2, i -> new ExpiryCommand.ContinueRestarts(1));
        s.script().applyDue();
    }

    /** The line has moved to a BNG that restarts, and the lease still lists an overdue session at the former BNG. */
    private static void sessionAtFormerBng(Scenario s, boolean hasLoggedIn) {
        RadiusSession former = s.session(MAC, CIRCUIT);
        RadiusSession moved = former.next("s2");
        moved.bng = BNG_2;
        if (hasLoggedIn) {
            former.logIn();
            s.maybe(former::start);
            s.pause(10, 0);
            moved.logIn();
        } else {
            moved.login = s.oneOf(List.of(2, 1, 0));
            moved.logIn();
            former.addresses = moved.addresses;
            former.echoClass(s.oneOf(List.of(1, 0)));
            s.pause(10);
            s.oneOf(List.<Runnable>of(former::start, former::update)).run();
        }
        s.maybe(() -> moved.namesAddresses = false);
        s.pause(180, 169);
        s.usually(moved::update);
        s.pause(20, 1);
        moved.restartBng(false);
    }

    /** A session without an address may be the line's, so it keeps the address in doubt. */
    private static void sessionWithOtherRemoteId(Scenario s) {
        s.script().accept(HighestLevels.setLimits(120_000, 0, false));
        RadiusSession first = s.session(MAC, CIRCUIT, REMOTE);
        s.maybe(() -> first.set(MAC, 0), () -> first.set(CIRCUIT, 0));
        first.logIn();
        s.pause(1);
        s.usually(() -> first.restartBng(false));
        s.pause(61, 60);
        RadiusSession further = first.next("s2");
        further.namesAddresses = false;
        s.usually(() -> further.set(REMOTE, 2));
        s.maybe(() -> further.bng = BNG_2, () -> further.namesOthers = true, () -> further.delayMillis = 200_000);
        s.oneOf(List.<Runnable>of(further::update, further::stop)).run();
        first.stop();
    }

    /** A node was out of touch soon after the login, so it may have acknowledged the Start of a further session. */
    private static void missedStart(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.logIn();
        s.pause(420, 421);
        for (int i = 0; i < 2; i++) {
            session.update();
            s.pause(90);
        }
        s.script().accept(HighestLevels.setLimits(600_000, 0, true));
        s.pause(10);
        s.usually(() -> s.script().accept(HighestLevels.setLimits(600_000, 0, false)));
        s.pause(80);
        session.update();
        s.tickAfter(80);
        s.pause(19, 20);
        s.maybe(() -> session.flags = Set.of(SessionReport.Flag.HAS_TAGGED_LEASE));
        session.stop();
    }

    /** A shrink and a deletion wait for the suspect addresses, unless a release has made them so. */
    private static void shrinkWithSuspects(Scenario s) {
        RadiusSession outside = s.session(MAC);
        outside.start();
        outside.ofOtherUser().logIn();
        s.pause(1);
        s.maybe(outside::release);
        outside.restartBng(false);
        PoolEntry shrinking =
                Scenario.POOL_ENTRY.changed(Scenario.POOL_ENTRY.spec().shrinkingTo(PoolSpecs.prefix("10.0.0.0/27")));
        s.script().accept(new Command.OpenPool(shrinking));
        s.usually(() -> s.script().accept(new ExpiryCommand.ReleaseSuspects(POOL, s.oneOf(List.of(true, false)))));
        s.maybe(() -> s.script()
                .apply(new Command.OpenPool(shrinking.changed(shrinking.spec().shrunk()))));
        s.script().apply(new ShrinkPool(POOL, shrinking.revision()));
        s.script().apply(new Command.SealPool(POOL));
    }

    /** The only address is suspect and reserved for its line, and the login comes from another port. */
    private static void redialIntoFullPool(Scenario s, String sessionId) {
        RadiusSession first = s.session(PORT_ID, REMOTE);
        first.pool = POOL + 1;
        s.script()
                .accept(new Command.OpenPool(
                        new PoolEntry(PoolSpecs.pool("q", "10.0.1.4-10.0.1.4"), first.pool, SegmentWorkload.SEGMENT)));
        s.maybe(() -> first.set(MAC, 1), () -> first.set(CIRCUIT, 1), () -> first.useIaid(SECOND_LINE));
        first.logIn();
        s.pause(5);
        first.namesAddresses = false;
        s.oneOf(List.<Runnable>of(() -> s.script().accept(first.bngRestart(false, true)), first::stop))
                .run();
        s.pause(89, 90);
        RadiusSession redial = first.next(sessionId);
        redial.set(s.oneOf(List.of(PORT_ID, REMOTE, MAC)), 2);
        redial.logIn();
    }

    /** The BNG is heard, but for a while only at another node than the one that got the session's last report. */
    private static void silentPath(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.logIn();
        s.pause(60);
        session.update();
        for (int node :
                s.oneOf(List.of(List.of(1, 1, 1, 2), List.of(1, 1, 2, 2), List.of(2, 2, 2, 1), List.of(2, 2, 2, 2)))) {
            s.pause(60);
            session.path = "n" + node;
            session.relayHeartbeat();
        }
        s.script().accept(new Command.Expire(POOL, new long[] {session.unit}));
    }

    /** A Stop shows that the session used the address for longer than its lease lasted, which the history records. */
    private static void useWithoutLease(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.circuit = "c1";
        session.allocate();
        s.pause(60);
        session.release();
        s.script().advanceClock(s.oneOf(List.of(2_001, 2_000, 40_000)));
        session.clockOffsetMillis = s.oneOf(List.of(0, -32_000, -32_001));
        s.maybe(() -> session.circuit = "c2", () -> session.bng = BNG_2);
        session.stop();
        s.pause(5);
        session.stop();
    }
}
