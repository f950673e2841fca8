package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.ScenarioPool.OTHER_ADDRESS;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.TableToken;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The {@link Scenario}s for the calls of a BNG that synchronizes: its tokens, its pages, its processes and its silence. */
final class SyncCallScenarios {
    private SyncCallScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("table-token", SyncCallScenarios::tableToken),
                        Scenario.logs("table-pages", SyncCallScenarios::tablePages),
                        Scenario.logs("table-at-end-of-loss", SyncCallScenarios::tableAtEndOfLoss),
                        Scenario.logs("rival-process", SyncCallScenarios::rivalProcess),
                        Scenario.logs("due-table", SyncCallScenarios::dueTable),
                        Scenario.logs("first-sync-call", SyncCallScenarios::firstCall),
                        Scenario.logs("silent-syncing-bng", SyncCallScenarios::silentBng),
                        Scenario.logs("request-after-last-call", SyncCallScenarios::requestAfterLastCall))
                .flatMap(Function.identity());
    }

    /** An empty table ends the BNG's claim only if the segment takes its token, which is valid for ten minutes. */
    private static void tableToken(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        pool.setLimits(3_600, 0);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        ApiSession session = pool.syncingSession().allocate();
        s.maybe(bng::sendTable);
        s.maybe(() -> new PoolBackup(s.script(), Scenario.POOL_ENTRY).recover(Scenario.POOL, bng::call));
        session.allocate();
        bng.beginTable();
        TableToken real = bng.token;
        s.maybeOneOf(
                () -> bng.token = new TableToken(real.epoch() + 1, real.incarnation(), real.seq(), real.atMillis()),
                () -> bng.token = new TableToken(real.epoch(), real.incarnation() + 1, real.seq(), real.atMillis()),
                () -> bng.token = new TableToken(real.epoch(), real.incarnation(), real.seq() + 1, real.atMillis()),
                () -> bng.token = new TableToken(real.epoch(), real.incarnation(), real.seq() + 2, real.atMillis()),
                () -> bng.token = new TableToken(real.epoch(), real.incarnation(), 0, real.atMillis()),
                () -> bng.token = new TableToken(real.epoch(), real.incarnation(), real.seq(), real.atMillis() + 1));
        s.maybe(() -> bng.sendPage(0, false));
        s.pauseMillis(0, 600_000, 600_001, 605_000);
        bng.sendPage(s.oneOf(List.of(0, 1)), true);
    }

    /** A table has three pages, which may be missing, repeated or changed, and which may speak for different pools. */
    private static void tablePages(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        ApiSession jane = pool.syncingSession().allocate();
        ApiSession john = jane.of("john").on(OTHER_ADDRESS).allocate();
        jane.of("joan").on(PoolSpecs.prefix("10.0.0.52")).allocate();
        bng.furtherPools = s.oneOf(List.of(List.of(Scenario.POOL), List.of(), List.of(99)));
        s.maybe(() -> s.script().accept(new Command.SealPool(Scenario.POOL)));
        s.pause(1);
        bng.beginTable();
        s.usually(() -> bng.sendPage(0, false, jane));
        s.maybeOneOf(
                () -> bng.furtherPools = List.of(),
                () -> bng.furtherPools = List.of(Scenario.POOL),
                () -> bng.pending = List.of("joan".hashCode()),
                () -> bng.table++,
                () -> bng.sendPage(3, false),
                () -> bng.sendPage(2, false, john),
                pool::loseWrites);
        s.usually(() -> bng.sendPage(1, false, john));
        s.maybe(() -> bng.digest++);
        s.maybe(() -> bng.sendPage(1, false));
        bng.pending = List.of();
        s.pause(1);
        bng.sendPage(2, true);
        s.maybe(() -> bng.sendPage(2, true));
    }

    /** A table speaks for a pool only if its token is from after the millisecond in which the pool's loss ended. */
    private static void tableAtEndOfLoss(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        ApiSession session = pool.syncingSession().allocate();
        session.of("john").on(OTHER_ADDRESS).allocate();
        session.disconnect();
        bng.call();
        s.pause(1);
        s.maybe(() -> bng.sendTable(session));
        pool.beginLearning();
        s.usually(pool::endLearning);
        s.pauseMillis(0, 1);
        bng.beginTable();
        s.pause(1, 0);
        s.oneStepOf(() -> bng.finishTable(session), bng::answer);
        s.maybeOneOf(
                () -> s.script().apply(new SyncCommand.Waive(pool.instance(), "bng-1")),
                () -> s.script().apply(new SyncCommand.Waive(99, "bng-1")));
        s.pause(30);
        bng.call();
    }

    /** While two processes call under one gateway id, neither's table or answer may end the claims of the other. */
    private static void rivalProcess(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        ApiSession session = pool.syncingSession().allocate();
        s.oneStepOf(() -> bng.sendTable(session), bng::call);
        s.oneStepOf(session::releaseByOperator, session::releaseWithoutGeneration);
        s.pause(1);
        bng.alternateWithOtherProcess(s.oneOf(List.of(2, 1)));
        s.pauseMillis(1_000, 0, 29_999, 30_000, 30_001);
        bng.beginTable();
        s.maybe(() -> bng.alternateWithOtherProcess(1));
        s.oneStepOf(bng::answer, bng::finishTable, () -> bng.sendPage(0, false), () -> bng.sendPage(1, true));
        s.pause(1);
        s.maybe(() -> s.script().apply(new SyncCommand.RequestTable("bng-1", 0)));
        bng.call();
    }

    /** A BNG has sent its table. An outage, a restart, an operator, a pool that learns or the passing of 15 minutes makes the next one due. */
    private static void dueTable(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        bng.tenant = 5;
        ApiSession session = pool.syncingSession().allocate();
        session.disconnect();
        s.script().accept(new LearningCommand.Begin(Scenario.POOL, 1, 0, 0, 0));
        s.pause(1);
        bng.sendTable(session);
        s.pauseMillis(30_000, 30_001, 0);
        s.maybeOneOf(
                () -> bng.process++,
                () -> bng.tenant++,
                () -> bng.furtherPools = List.of(Scenario.POOL),
                () -> s.script().apply(new SyncCommand.RequestTable("bng-1", 0)),
                () -> s.script().apply(new SyncCommand.RequestTable("bng-1", 5)),
                () -> s.script().apply(new SyncCommand.RequestTable("bng-1", 6)),
                () -> s.script().apply(new SyncCommand.RequestTable("bng-2", 5)),
                () -> IntStream.range(0, 30).forEach(i -> {
                    bng.call();
                    s.pause(30);
                }));
        bng.call();
    }

    /** The BNG's first call takes the deadlines from the claims that it has had as a BNG that renews. */
    private static void firstCall(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession session = pool.renewingSession();
        s.oneStepOf(session::allocate, session::offer, () -> session.importLease(true));
        LeaseChanges.maybeOne(s, pool, session);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        bng.beginTable();
        s.oneStepOf(() -> bng.finishTable(session), bng::finishTable);
    }

    /** The claims of a silent BNG lapse after {@code silent_bng_max}, but not before the BNG has had time to call after an outage. */
    private static void silentBng(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        pool.setLimits(s.oneOf(List.of(60, 10)), s.oneOf(List.of(0, 35)));
        ApiSession session = pool.syncingSession().allocate();
        new SyncingBng(pool, "bng-1").sendTable(session);
        s.maybeOneOf(
                () -> session.at("bng-2").allocate(),
                () -> session.at("bng-2").renew(),
                session::releaseWithoutGeneration,
                session::offer,
                () -> LeaseChanges.moveToRadius(pool));
        s.tickAfter(s.oneOf(List.of(35, 5, 100)));
        s.tickAfter(25);
        s.tickAfter(5);
        s.tickAfter(5);
    }

    /** For 15 minutes after its last call, a BNG gets leases without a deadline, unless the segment has dropped its row. */
    private static void requestAfterLastCall(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        pool.setLimits(s.oneOf(List.of(3_600, 900, 60)), 0);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        bng.beginTable();
        s.maybe(() -> bng.sendPage(0, false));
        s.pauseMillis(900_000, 899_999, 600_000, 605_000);
        pool.renewingSession().allocate();
    }
}
