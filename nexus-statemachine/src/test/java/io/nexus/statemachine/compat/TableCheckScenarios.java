package io.nexus.statemachine.compat;

import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.UnplacedSessions;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The {@link Scenario}s for the checks of feature level 5: second denials, namesakes, gained addresses and turns. */
final class TableCheckScenarios {
    private static final Prefix OUTSIDE = PoolSpecs.prefix("10.0.0.58");

    private TableCheckScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("second-denial", TableCheckScenarios::secondDenial),
                        Scenario.logs("namesake", TableCheckScenarios::namesake),
                        Scenario.logs("gained-addresses", TableCheckScenarios::gainedAddresses),
                        Scenario.logs("gained-addresses-awaited", TableCheckScenarios::awaitedBngs),
                        Scenario.logs("changed-scope", TableCheckScenarios::changedScope),
                        Scenario.logs("pool-enters-scope", TableCheckScenarios::poolEntersScope),
                        Scenario.logs("release-with-later-token", TableCheckScenarios::laterToken),
                        Scenario.logs("table-turns", TableCheckScenarios::turns),
                        Scenario.logs("back-from-standby", TableCheckScenarios::backFromStandby))
                .flatMap(Function.identity());
    }

    /** A table lacks three sessions. The next one frees their addresses if it was read later and lacks them too. */
    private static void secondDenial(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        bng.sendTable();
        ApiSession jane = pool.syncingSession().allocate();
        jane.of("john").on(ScenarioPool.OTHER_ADDRESS).allocate();
        s.usually(() -> jane.of("joan").on(PoolSpecs.prefix("10.0.0.52")).allocate());
        s.maybe(pool::loseWrites);
        bng.sendTable();
        s.maybeOneOf(() -> bng.sendTable(jane), () -> bng.answer(jane));
        s.usually(bng::beginTable);
        s.oneStepOf(bng::answer, bng::finishTable);
        s.pause(0, 35);
        jane.of("newcomer").at("bng-2").allocate();
    }

    /** A caller with another scope has the BNG's id. It may use the pool itself, and the BNG may fall silent. */
    private static void namesake(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        SyncingBng other = new SyncingBng(pool, "bng-1");
        other.tenant = 5;
        ApiSession jane = pool.syncingSession().allocate();
        s.maybe(pool::loseWrites);
        s.usually(() -> bng.sendTable(jane));
        s.usually(() -> bng.sendTable(jane));
        s.usually(() -> other.sendTable(jane.of("john").on(ScenarioPool.OTHER_ADDRESS)));
        s.pauseMillis(0, 29_999, 30_000);
        other.sendTable();
        s.maybe(() -> pool.script().apply(new SyncCommand.Waive(pool.instance(), "bng-1")));
        s.maybe(() -> other.sendTable());
        bng.call();
    }

    /** A pool grows over an address that a BNG has listed as unplaced. */
    private static void gainedAddresses(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        ApiSession john = pool.syncingSession().of("john").on(OUTSIDE);
        String space = s.oneOf(List.of(PoolSpec.DEFAULT_SPACE, "other"));
        SyncCommand.Outside outside = new SyncCommand.Outside(
                new UnplacedSessions(1, 1, List.of(new UnplacedSessions.Range(space, OUTSIDE))),
                Map.of(pool.instance(), 0));
        bng.outside = outside;
        s.oneStepOf(bng::sendTable, bng::call);
        bng.outside = SyncCommand.Outside.NONE;
        pool.grow(
                "10.0.0.48/28",
                s.oneOf(List.of(List.of(), List.of(new SyncCommand.Lister("bng-7", 5, List.of(OUTSIDE))))));
        s.pauseMillis(1, 0);
        s.maybeOneOf(
                () -> bng.sendTable(john),
                bng::sendTable,
                () -> {
                    bng.outside = outside;
                    bng.sendTable();
                },
                () -> s.script().apply(new SyncCommand.Waive(pool.instance(), "bng-1")),
                () -> pool.expireAfter(ScenarioPool.SILENCE_SECONDS + 10),
                pool::seal);
        s.maybe(bng::sendTable);
        john.of("newcomer")
                .at("bng-2")
                .on(s.oneOf(List.of(PoolSpecs.prefix("10.0.0.59"), ScenarioPool.ADDRESS)))
                .allocate();
    }

    /** A pool grows twice for one BNG or for two. A table then comes from the awaited scope, or from another one with the same id. */
    private static void awaitedBngs(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng awaited = new SyncingBng(pool, "bng-1");
        SyncingBng other = new SyncingBng(pool, "bng-1");
        other.tenant = 5;
        ApiSession john = pool.syncingSession().of("john").on(OUTSIDE);
        pool.grow("10.0.0.48/28", List.of(new SyncCommand.Lister("bng-1", 0, List.of(OUTSIDE, ScenarioPool.ADDRESS))));
        s.maybe(() -> pool.grow(
                "10.0.0.32/27",
                List.of(new SyncCommand.Lister(
                        s.oneOf(List.of("bng-1", "bng-2")), 0, List.of(PoolSpecs.prefix("10.0.0.40"))))));
        s.usually(other::call);
        s.pauseMillis(30_000, 29_999);
        s.maybeOneOf(awaited::call, john::releaseGateway, john.at("bng-2")::releaseGateway);
        s.usually(() -> other.sendTable(john));
        ApiSession newcomer = john.of("newcomer").at("bng-3").on(PoolSpecs.prefix("10.0.0.59"));
        s.maybe(() -> newcomer.namesAddress = false);
        s.oneStepOf(newcomer::allocate, () -> newcomer.importLease(true), john::allocate);
    }

    /** The BNG has got a key with another scope, and the operator tells the pool to forget the silent scope. */
    private static void changedScope(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        ApiSession jane = pool.syncingSession().allocate();
        bng.sendTable(jane);
        s.pause(40, 1);
        bng.tenant = 5;
        jane.tenant = 5;
        s.usually(() -> bng.sendTable(jane));
        s.maybe(jane.of("john").on(ScenarioPool.OTHER_ADDRESS)::allocate);
        s.usually(() -> s.script().apply(new SyncCommand.Waive(pool.instance(), "bng-1")));
        bng.sendTable();
        bng.sendTable();
    }

    /** A standby lists a session while its calls do not reach the pool. The failed BNG then denies that session. */
    private static void poolEntersScope(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng failed = new SyncingBng(pool, "bng-1");
        SyncingBng standby = new SyncingBng(pool, "bng-2");
        ApiSession jane = pool.syncingSession().allocate();
        standby.reachesPool = false;
        standby.outside = new SyncCommand.Outside(
                new UnplacedSessions(
                        1, 1, List.of(new UnplacedSessions.Range(PoolSpec.DEFAULT_SPACE, ScenarioPool.ADDRESS))),
                Map.of());
        standby.sendTable();
        standby.reachesPool = true;
        standby.outside = SyncCommand.Outside.NONE;
        standby.call();
        failed.sendTable();
        failed.sendTable();
        s.maybeOneOf(() -> standby.sendTable(jane), standby::sendTable, () -> s.pause(60, 59));
        failed.sendTable();
        jane.of("newcomer").at("bng-3").allocate();
    }

    /** A release quotes the token of its grant or a later one, and may name its address. */
    private static void laterToken(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        ApiSession jane = pool.syncingSession().allocate();
        jane.quotesToken = true;
        s.usually(jane::assumeLostToken);
        s.usually(() -> jane.namesAddress = false);
        jane.release();
    }

    /** Four BNGs are sending their tables when a fifth calls. After a minute, the silent ones lose their rows. */
    private static void turns(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        List<SyncingBng> bngs = IntStream.range(0, 4)
                .mapToObj(i -> new SyncingBng(pool, "bng-" + i))
                .toList();
        bngs.forEach(SyncingBng::beginTable);
        s.maybe(bngs.get(0)::finishTable);
        s.pauseMillis(0, 1_999, 2_000, 65_000);
        s.maybe(() -> bngs.forEach(bng -> bng.sendPage(0, false)));
        new SyncingBng(pool, "bng-4").call();
    }

    /** A BNG lists a session that its standby has taken over, in a table from before or after the takeover. */
    private static void backFromStandby(Scenario s) {
        ScenarioPool pool = ScenarioPool.open(s);
        SyncingBng bng = new SyncingBng(pool, "bng-1");
        ApiSession jane = pool.syncingSession().allocate();
        bng.beginTable();
        new SyncingBng(pool, "bng-2").sendTable(jane.at("bng-2"));
        s.usually(bng::beginTable);
        bng.finishTable(jane);
    }
}
