package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.LineComponent.MAC;
import static io.nexus.statemachine.compat.RadiusSession.BNG_2;
import static io.nexus.statemachine.compat.Scenario.POOL;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DismissCollisions;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.StaticOrigin;
import io.nexus.statemachine.model.Thresholds;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for {@linkplain StaticOrigin static addresses}. */
final class StaticScenarios {
    private StaticScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("end-of-imported-address", s -> changeImportedAddress(s, false)),
                        Scenario.logs("move-of-imported-address", s -> changeImportedAddress(s, true)),
                        Scenario.logs("move-of-leased-address", StaticScenarios::moveOfLeasedAddress),
                        Scenario.logs("repeated-takeover", StaticScenarios::repeatedTakeover),
                        Scenario.logs("import-under-variant-name", StaticScenarios::importUnderVariantName),
                        Scenario.logs("lapse", StaticScenarios::lapse),
                        Scenario.logs("surplus", StaticScenarios::surplus),
                        Scenario.logs("static-collision", StaticScenarios::collision),
                        Scenario.logs("takeover-of-session", s -> takeover(s, true)),
                        Scenario.logs("takeover-of-login", s -> takeover(s, false)))
                .flatMap(Function.identity());
    }

    private static RadiusSession staticSession(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.requested = session.addresses.get(0);
        return session;
    }

    private static void changeImportedAddress(Scenario s, boolean isMove) {
        RadiusSession session = staticSession(s);
        long since = s.script().nowMillis();
        s.script().accept(HighestLevels.setLimits(60_000, 0, false));
        s.script().accept(new StaticCommand.Add(POOL, session.requested, "jane", StaticOrigin.FILE_ALLOCATION));
        s.usually(() -> session.bng = Bng.named(""));
        session.acquire(new ImportAllocation(session.allocation(AllocType.PERMANENT), s.oneOf(List.of(false, true))));
        s.maybe(session::start, () -> {
            session.set(MAC, 2);
            session.ofOtherUser().start();
        });
        for (int seconds : s.oneOf(List.of(List.of(59), List.of(60), List.of(80, 80, 80)))) {
            s.tickAfter(seconds);
        }
        s.script()
                .accept(
                        isMove
                                ? new StaticCommand.Move(POOL, session.requested, "jane", "joe")
                                : new StaticCommand.End(
                                        POOL, session.requested, "jane", since, StaticCommand.Cause.REPLY));
    }

    /** A variant of the name inherits the lease, unless it has a lease of its own. */
    private static void moveOfLeasedAddress(Scenario s) {
        RadiusSession session = staticSession(s);
        s.script().accept(HighestLevels.setLimits(60_000, 0, false));
        s.maybe(() -> session.holder = new Identity("jane", new byte[] {0, 2}, 0));
        session.logIn(s.oneOf(List.of(
                session.allocation(AllocType.SESSION),
                new Command.Offer(POOL, session.holder, session.mac(), session.requested, 30, session.attachment()))));
        List<Envelope> login = s.script().lastCommands();
        RadiusSession successor = s.session();
        successor.holder = Identity.of(s.oneOf(List.of("jane@isp", "john")));
        s.maybe(() -> {
            successor.allocate();
            s.maybe(successor::release);
        });
        for (int seconds : s.oneOf(List.of(List.of(1), List.of(90, 90), List.of(90, 90, 60)))) {
            s.tickAfter(seconds);
        }
        s.script().accept(new StaticCommand.Move(POOL, session.requested, "jane", successor.holder.subscriber()));
        s.script().repeat(login);
    }

    /** A reservation from a reply lapses 90 days and an hour after its recorded use. */
    private static void lapse(Scenario s) {
        RadiusSession session = staticSession(s);
        long since = s.script().nowMillis();
        s.maybe(() -> s.script().accept(new StaticCommand.Add(POOL, session.requested, "jane", StaticOrigin.FILE)));
        session.logIn();
        s.pause(3_599, 3_600);
        s.usually(session::stop);
        s.pause(90 * 86_400 + 1, 90 * 86_400);
        s.script().accept(new StaticCommand.End(POOL, session.requested, "jane", since, StaticCommand.Cause.LAPSE));
    }

    /** Replies have reserved all three addresses of a pool, which takes the newest back for a newcomer. */
    private static void surplus(Scenario s) {
        int pool = POOL + 1;
        PoolTerms terms = new PoolTerms(
                AllocPolicy.LOWEST,
                HoldPolicy.SOFT,
                60,
                s.oneOf(List.of(30, 0)),
                86_400,
                15,
                0,
                0,
                false,
                Thresholds.NONE);
        PoolEntry entry = new PoolEntry(
                PoolSpecs.pool("q", "10.0.1.4-10.0.1.6", "default", 32, 180, terms), pool, SegmentWorkload.SEGMENT);
        s.script().accept(new Command.OpenPool(entry));
        s.script()
                .acceptMany(
                        2,
                        i -> new StaticCommand.Add(
                                pool, PoolSpecs.prefix("10.0.1." + (4 + 2 * i)), "u" + i, StaticOrigin.REPLY));
        s.pause(1, 0);
        RadiusSession session = s.session(MAC);
        session.pool = pool;
        session.requested = PoolSpecs.prefix("10.0.1.5");
        session.logIn();
        s.maybe(() -> session.namesAddresses = false);
        s.usually(session::stop);
        s.maybe(() -> s.script()
                .accept(new Command.OpenPool(entry.changed(entry.spec().excluding(session.requested)))));
        s.maybe(() -> {
            RadiusSession wide = session.next("wide");
            wide.holder = Identity.of("u0");
            wide.addresses = List.of(PoolSpecs.prefix("10.0.1.4"), PoolSpecs.prefix("10.0.1.4/31"));
            wide.start();
        });
        s.pause(3_630, 3_629, 1);
        session.requested = null;
        session.ofOtherUser().logIn();
    }

    /** A recovery has found a second holder of the address. */
    private static void collision(Scenario s) {
        RadiusSession session = staticSession(s);
        session.ofOtherUser().allocate();
        PoolBackup backup = new PoolBackup(s.script(), Scenario.POOL_ENTRY);
        session.pool = POOL + 1;
        s.script()
                .accept(new Command.OpenPool(
                        new PoolEntry(Scenario.POOL_ENTRY.spec(), session.pool, SegmentWorkload.SEGMENT)));
        s.usually(() ->
                s.script().accept(new StaticCommand.Add(session.pool, session.requested, "jane", StaticOrigin.FILE)));
        session.logIn();
        s.script().accept(new Command.AdoptOrphans(0, backup.orphans(session.pool), false));
        s.usually(session::stop);
        s.maybe(() -> s.script().accept(new DismissCollisions(session.pool, DismissCollisions.ALL_UNITS)));
        s.script().accept(new StaticCommand.Move(session.pool, session.requested, "jane", "joe"));
        s.script()
                .accept(new StaticCommand.End(
                        session.pool, session.requested, "jane", s.script().nowMillis(), StaticCommand.Cause.REPLY));
    }

    /** A second line takes the address from a silent one, which then reports after all. */
    private static void takeover(Scenario s, boolean hasStarted) {
        RadiusSession first = staticSession(s);
        first.takesOver = hasStarted;
        first.circuit = "c1";
        first.logIn();
        if (hasStarted) {
            s.pause(60);
            s.oneOf(List.<Runnable>of(first::update, first::start)).run();
            s.maybe(() -> s.script().accept(HighestLevels.setLimits(600_000, 0, true)));
            s.tickAfter(61);
        }
        s.pause(30, 29);
        RadiusSession second = first.next("s2");
        second.set(MAC, 2);
        second.circuit = "c2";
        s.maybe(() -> second.bng = BNG_2);
        second.logIn();
        s.oneOf(List.<Runnable>of(second::start, second::rollBack)).run();
        s.pause(5);
        s.maybe(() -> first.namesAddresses = false);
        s.usually(first::update);
        s.pause(5);
        s.maybe(second::stop, second::release, () -> second.restartBng(false));
        second.next("s3").logIn();
        first.requested = null;
        first.next("s4").logIn();
    }

    /** The second line logs in twice and starts once. A restart of its BNG then drops the first of those logins. */
    private static void repeatedTakeover(Scenario s) {
        RadiusSession first = staticSession(s);
        first.logIn();
        s.pause(30);
        RadiusSession second = first.next("s2");
        second.set(MAC, 2);
        second.bng = BNG_2;
        second.logIn();
        s.maybe(second::start);
        s.pause(20);
        RadiusSession third = second.next("s3");
        third.logIn();
        s.usually(third::start);
        s.maybe(first::update);
        second.delayMillis = 5_000;
        s.oneOf(List.of(second, first)).restartBng(false);
    }

    /** The files of one import spell a user name in two ways. */
    private static void importUnderVariantName(Scenario s) {
        RadiusSession session = staticSession(s);
        s.script()
                .accept(new StaticCommand.Add(
                        POOL,
                        session.requested,
                        "jane@isp",
                        s.oneOf(List.of(StaticOrigin.FILE_ALLOCATION, StaticOrigin.FILE))));
        Command.Allocate allocate = session.allocation(s.oneOf(List.of(AllocType.PERMANENT, AllocType.SESSION)));
        s.script()
                .apply(s.oneOf(List.of(
                        new ImportAllocation(allocate, false),
                        new ImportAllocation(allocate, true),
                        session.loginCommand(allocate))));
    }
}
