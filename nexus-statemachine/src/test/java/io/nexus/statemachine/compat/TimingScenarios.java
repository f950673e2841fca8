package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.LineComponent.MAC;
import static io.nexus.statemachine.compat.RadiusSession.BNG_1;
import static io.nexus.statemachine.compat.RadiusSession.BNG_2;
import static io.nexus.statemachine.compat.Scenario.POOL;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for the rules that compare times, with values on both sides of each threshold. */
final class TimingScenarios {
    private TimingScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("stop-before-login", TimingScenarios::stopBeforeLogin),
                        Scenario.logs("stop-before-unclaimed-login", TimingScenarios::stopBeforeUnclaimedLogin),
                        Scenario.logs("stop-before-update", TimingScenarios::stopBeforeUpdate),
                        Scenario.logs("reused-session-id", TimingScenarios::reusedSessionId),
                        Scenario.logs("report-after-release", TimingScenarios::reportAfterRelease),
                        Scenario.logs("superseded-lease", TimingScenarios::supersededLease),
                        Scenario.logs("overlapping-sessions", TimingScenarios::overlappingSessions),
                        Scenario.logs("clock-offset", TimingScenarios::clockOffset),
                        Scenario.logs("late-accounting-on", TimingScenarios::lateAccountingOn),
                        Scenario.logs("restart-with-unrecorded-session", TimingScenarios::restartWithUnrecordedSession),
                        Scenario.logs("missed-reports", TimingScenarios::missedReports),
                        Scenario.logs("recurring-wait", TimingScenarios::recurringWait),
                        Scenario.logs("overdue-at-upgrade", TimingScenarios::overdueAtUpgrade),
                        Scenario.logs("parent-of-service", TimingScenarios::parentOfService))
                .flatMap(Function.identity());
    }

    private static void stopBeforeLogin(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.logIn();
        s.maybe(session::release);
        session.beganAtMillis -= s.oneOf(List.of(2_001, 2_000));
        session.clockOffsetMillis = s.oneOf(List.of(30_000, 30_001, -2_000, -2_001));
        session.delayMillis = s.oneOf(List.of(0, 1_000, 1_001));
        session.stop();
    }

    /** The line redials and reuses its session id, so the second Start claims no login. */
    private static void stopBeforeUnclaimedLogin(Scenario s) {
        RadiusSession first = s.session(MAC);
        first.loginHasId = false;
        first.hasTimestamp = false;
        first.logIn();
        first.start();
        s.pause(20);
        RadiusSession second = first.next(first.id);
        second.logIn();
        s.usually(second::start);
        s.pause(2);
        first.delayMillis = s.oneOf(List.of(3_001, 3_000));
        first.stop();
    }

    /** The Stop was held up, or the BNG's clock was set back during the session. */
    private static void stopBeforeUpdate(Scenario s) {
        RadiusSession session = s.session(MAC);
        s.usually(session::logIn);
        s.pause(120);
        session.update();
        session.clockOffsetMillis = s.millis(-33, -32);
        session.beganAtMillis += s.millis(29, 30, -30);
        session.delayMillis = s.millis(0, 30, 31);
        session.stop();
    }

    private static void reusedSessionId(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.logIn();
        session.stop();
        s.pause(6, 5);
        session.next(session.id).update();
    }

    /** The new lease lasts until the session's next report is expected, but that extension ends at two days. */
    private static void reportAfterRelease(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.logIn();
        s.pause(1);
        s.script().accept(new Command.Release(POOL, session.holder, null, 0, ""));
        s.pause(600, 200_000);
        s.maybe(() -> session.leaseSeconds = 200_000);
        session.update();
    }

    /** A session reports again after the session of a redial has reported the same address. */
    private static void overlappingSessions(Scenario s) {
        RadiusSession first = s.session(MAC);
        first.logIn();
        first.start();
        s.pause(60);
        RadiusSession second = first.next("s2");
        second.logIn();
        s.pause(60, 10);
        s.maybe(() -> second.parentId = "bundle");
        second.update();
        s.pause(10);
        first.delayMillis = s.millis(10, 21, 22, 41, 42);
        s.maybe(() -> first.beganAtMillis = s.script().nowMillis() - first.delayMillis);
        first.update();
    }

    /** The session authenticates again, and its next report shows another clock. */
    private static void clockOffset(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.logIn();
        s.usually(session::start);
        s.pause(10);
        session.logIn();
        s.pause(29, 30);
        session.clockOffsetMillis = 900_000;
        s.oneOf(List.<Runnable>of(session::start, session::update)).run();
    }

    private static void lateAccountingOn(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.logIn();
        s.pause(13, 15, 16);
        int thirtyDays = 30 * 86_400;
        session.clockOffsetMillis = -s.millis(12, 11, thirtyDays + 2, thirtyDays + 3);
        session.restartBng(false);
    }

    /** A lease from the API may have a session that its row does not record. */
    private static void restartWithUnrecordedSession(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.bng = s.oneOf(List.of(BNG_1, BNG_2));
        session.acquire(session.allocation(AllocType.SESSION));
        session.bng = BNG_1;
        session.logIn();
        s.maybe(session::rollBack, () -> {
            RadiusSession other = session.ofOtherUser();
            other.set(MAC, 2);
            other.start();
        });
        s.pause(1);
        session.restartBng(false);
    }

    /** A session falls silent while its BNG is heard. Its lease time is longer than that of the BNG's other session. */
    private static void missedReports(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.leaseSeconds = s.oneOf(List.of(360, 180));
        session.logIn();
        RadiusSession neighbour = session.ofOtherUser();
        neighbour.leaseSeconds = 180;
        neighbour.logIn();
        neighbour.start();
        Command heartbeat =
                new ExpiryCommand.RelayHeartbeat(POOL, BNG_1, new Heartbeat(0, 60_000, false, false), session.path);
        s.pause(90, 91);
        for (int i = 0; i < 3; i++) {
            s.script().accept(heartbeat);
            s.pause(80);
        }
        s.pause(0, -1);
        s.script().accept(heartbeat);
        s.pause(40);
        s.script().accept(new Command.Expire(POOL, new long[] {session.unit}));
    }

    /** The BNG's own interval shows again soon after its row was written. */
    private static void recurringWait(Scenario s) {
        s.session(MAC).logIn();
        s.script().accept(new ExpiryCommand.RelayHeartbeat(POOL, BNG_1, new Heartbeat(0, 300_000, true, false), null));
        s.pause(5, 4);
        s.script().accept(new ExpiryCommand.RelayHeartbeat(POOL, BNG_1, new Heartbeat(0, 60_000, false, false), null));
        s.pause(0, 1);
        s.script().accept(new ExpiryCommand.RelayHeartbeat(POOL, BNG_1, new Heartbeat(0, 300_000, true, false), null));
    }

    /** A recovery or a restore brings back a lease whose holder has another address by now, which starts a quarantine. */
    private static void supersededLease(Scenario s) {
        RadiusSession session = s.session(MAC);
        s.maybe(() -> session.featureLevel = FeatureLevel.LEVEL_1);
        s.oneOf(List.<Runnable>of(session::logIn, () -> session.acquire(session.allocation(AllocType.SESSION))))
                .run();
        PoolBackup backup = new PoolBackup(s.script(), Scenario.POOL_ENTRY);
        s.pause(60, 200);

        session.pool = POOL + 1;
        s.script()
                .accept(new Command.OpenPool(
                        new PoolEntry(Scenario.POOL_ENTRY.spec(), session.pool, SegmentWorkload.SEGMENT)));
        session.requested = PoolSpecs.prefix("10.0.0.50");
        session.logIn();
        s.oneOf(List.<Runnable>of(
                        () -> backup.recover(session.pool, session::update),
                        () -> backup.restore(session.pool, session::update)))
                .run();
    }

    /** A lease has passed its deadline when the first command above feature level 1 arrives. */
    private static void overdueAtUpgrade(Scenario s) {
        RadiusSession client = s.session();
        client.acquire(client.allocation(AllocType.SESSION));
        s.pause(184, 185, 186);
        s.script().accept(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(HighestLevels.EXPIRY, false)));
        s.script().applyDue();
    }

    /** A service has extended its silent parent, so the BNG must be heard almost until the new deadline. */
    private static void parentOfService(Scenario s) {
        RadiusSession parent = s.session(MAC);
        parent.logIn();
        RadiusSession service = parent.next("service");
        service.parentId = parent.id;
        Command heartbeat =
                new ExpiryCommand.RelayHeartbeat(POOL, BNG_1, new Heartbeat(0, 60_000, false, false), parent.path);
        for (int minute = 1; minute <= 4; minute++) {
            s.pause(60);
            s.script().accept(heartbeat);
            if (minute == 2) {
                service.start();
                service.stop();
            }
        }
        s.pause(30, 29);
        s.script().accept(heartbeat);
        s.pause(31);
        s.script().accept(new Command.Expire(POOL, new long[] {parent.unit}));
    }
}
