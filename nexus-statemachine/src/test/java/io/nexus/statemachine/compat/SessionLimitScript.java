package io.nexus.statemachine.compat;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DismissCollisions;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.FailoverCommand;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.command.ReleaseUnused;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.StaticOrigin;
import io.nexus.statemachine.rows.BngPaths;
import io.nexus.statemachine.rows.FailoverSigns;
import io.nexus.statemachine.rows.HistoryNoteRow;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/** Reaches the limits of the session rules, which need more leases or sessions than a seeded workload creates. */
final class SessionLimitScript {
    private static final int POOL = 1;
    private static final int LARGE_POOL = 2;
    private static final int FULL_POOL = 3;
    private static final int LINES_MAX = 4_096;
    private static final int RELAY_LEASES_MAX = 32;
    private static final int RESTART_UNITS_PER_BATCH = 1_024;
    private static final int QUEUED_RESTARTS_MAX = 1_024;
    private static final int RELEASED_ROWS_PER_BATCH = 4_096;

    private final CommandScript script;

    SessionLimitScript(CommandScript script) {
        this.script = script;
    }

    /** Reports more sessions than a row lists: the line's own, other lines', and stopped links of a bundle. */
    void runFullSessionList() {
        open(POOL, "10.0.0.0/24");
        for (String kind : List.of("own", "foreign", "stopped")) {
            RadiusSession first = connect(kind);
            for (int i = 0; i < LeaseUsage.SESSIONS_MAX + 3; i++) {
                script.advanceClock(1_000);
                RadiusSession further = first.copy();
                further.id = kind + i;
                further.holder = kind.equals("foreign") || i == 0 ? Identity.of("other") : first.holder;
                further.parentId = kind.equals("stopped") ? "bundle" : "";
                further.start();
                if (kind.equals("stopped")) {
                    further.stop();
                }
            }
        }
        relayForMinutes(2);
        connect("restart").restartBng(false);
        relayForMinutes(6);
    }

    /** A pool ignores relayed heartbeats until the BNG has few enough leases in it. */
    void runRelayLimit() {
        open(POOL, "10.0.0.0/24");
        logInMany(RELAY_LEASES_MAX);
        RadiusSession surplus = connect("surplus");
        relayForMinutes(5);
        surplus.stop();
        relayForMinutes(5);
    }

    /** An Accounting-On ends more sessions than one log entry may change. */
    void runLargeRestart() {
        open(POOL, "10.0.0.0/21");
        logInMany(RESTART_UNITS_PER_BATCH + 3);
        script.advanceClock(20_000);
        long now = script.nowMillis();
        LongFunction<Command> from =
                unit -> new SessionCommand.EndBngSessions(POOL, RadiusSession.BNG_1, false, now, unit, now, false);
        script.acceptMany(2, i -> from.apply(0));
        script.accept(from.apply(1L << Integer.SIZE));
        script.accept(from.apply(RESTART_UNITS_PER_BATCH + 3));
        script.accept(from.apply(0));
        script.acceptMany(2, i -> new ExpiryCommand.DoubtRestart(POOL, RadiusSession.BNG_1));
        script.acceptMany(2, i -> new ExpiryCommand.ReleaseSuspects(POOL, false));
    }

    void runFullRestartQueue() {
        open(POOL, "10.0.0.0/24");
        logInMany(70);
        long before = script.nowMillis() - 1;
        script.acceptMany(
                QUEUED_RESTARTS_MAX + 1,
                i -> new ExpiryCommand.QueueRestart(
                        new SessionCommand.EndBngSessions(POOL, RadiusSession.BNG_1, false, before - i, 0, 0, false),
                        1));
        connect("newcomer");
        script.acceptMany(2, i -> new ExpiryCommand.ContinueRestarts(2 * RESTART_UNITS_PER_BATCH));
    }

    /** The reports of a BNG arrive at more nodes than its row lists. */
    void runManyPaths() {
        open(POOL, "10.0.0.0/24");
        RadiusSession session = connect("jane");
        for (int i = 0; i < BngPaths.PATHS_MAX + 3; i++) {
            script.advanceClock(60_000);
            session.path = "n" + i;
            session.update();
        }
    }

    /** More subscribers leave a BNG than its row lists. A login and a report of the BNG each end its failure. */
    void runFailover() {
        open(POOL, "10.0.0.0/24");
        Bng bng = RadiusSession.BNG_1;
        RadiusSession witness = connect("witness");
        for (int round = 0; round < 4; round++) {
            RadiusSession router = session("router" + round);
            router.set(LineComponent.MAC, round + 1);
            router.logIn();
            router.start();
            script.advanceClock(10_000);
            script.acceptMany(
                    FailoverSigns.DEPARTURES_MAX + 2, i -> new FailoverCommand.NoteDeparture(POOL, bng, i / 2L * i));
            script.accept(new FailoverCommand.NoteRefusal(POOL, bng));
            script.accept(new FailoverCommand.MarkFailed(POOL, bng, 0));
            script.accept(new FailoverCommand.MarkFailed(POOL, bng, script.nowMillis()));
            switch (round) {
                case 0 -> witness.logIn();
                case 1 -> witness.start();
                case 2 -> script.accept(new FailoverCommand.MarkWorking(POOL, bng));
                default -> script.accept(new FailoverCommand.MarkWorking(POOL, RadiusSession.BNG_2));
            }
            RadiusSession moved = router.next("moved" + round);
            moved.bng = RadiusSession.BNG_2;
            moved.logIn();
        }
    }

    /** The clock is wrong more often than the clock row and the pool's history note can record. */
    void runManyClockSteps() {
        open(POOL, "10.0.0.0/24");
        session("jane").allocate();
        for (int i = 0; i < HistoryNoteRow.DOUBTS_MAX + 3; i++) {
            script.advanceClock(10_000);
            script.acceptMany(2, step -> new ExpiryCommand.SetClockOffset(step == 0 ? 5_000 : 0, 1_000));
            script.advanceClock(2_000);
            script.apply(new ExpiryCommand.SkipTime(script.nowMillis() - 1_000));
        }
        script.accept(new ExpiryCommand.RaiseLevel());
        script.applyDue();
    }

    /** Sessions and API calls use leases that a release of their BNG has ended, before the leader has rewritten the rows. */
    void runUnfinishedRelease() {
        open(POOL, "10.0.0.0/24");
        open(LARGE_POOL, "10.1.0.0/19");
        List<RadiusSession> sessions =
                IntStream.range(0, 6).mapToObj(i -> connect("u" + i)).toList();
        RadiusSession foreign = session("foreign");
        foreign.bng = RadiusSession.BNG_2;
        foreign.addresses = sessions.get(0).addresses;
        foreign.start();
        sessions.get(3).logIn();
        script.acceptMany(
                RELEASED_ROWS_PER_BATCH,
                i -> new RadiusSession(script, LARGE_POOL, "f" + i, "").allocation(AllocType.SESSION));
        script.advanceClock(1_000);
        open(FULL_POOL, "10.2.0.4-10.2.0.7");
        IntFunction<Command.Allocate> allocate =
                i -> new RadiusSession(script, FULL_POOL, "a" + i, "").allocation(AllocType.SESSION);
        script.acceptMany(3, allocate::apply);
        List<Command> releases = List.of(
                allocate.apply(3),
                new Command.ReleaseGateway(LARGE_POOL, "bng-1", 0, Command.ReleaseGateway.UNDIVIDED),
                new Command.ReleaseGateway(POOL, "bng-1", 0, Command.ReleaseGateway.UNDIVIDED),
                new Command.ReleaseGateway(FULL_POOL, "bng-1", 0, Command.ReleaseGateway.UNDIVIDED),
                allocate.apply(4),
                new Command.SealPool(FULL_POOL));
        script.applyMany(releases.size(), releases::get);
        script.apply(new Command.DryRun(allocate.apply(0)));
        script.apply(new Command.Reserve(FULL_POOL, PoolSpecs.prefix("10.2.0.5"), Claimant.subscriber("john")));
        script.applyMany(2, i -> allocate.apply(4 + i));

        sessions.get(0).logIn();
        sessions.get(1).update();
        sessions.get(2).stop();
        sessions.get(3).rollBack();
        sessions.get(4).restartBng(false);
        script.applyDue();
    }

    /** Feature level 1 limits the lines of one user name, and later levels do not. */
    void runLineLimit() {
        open(POOL, "10.0.0.0/19");
        RadiusSession session = session("shared");
        script.acceptMany(LINES_MAX - 1, i -> {
            session.useIaid(i + 1);
            return session.allocation(AllocType.SESSION);
        });
        for (int line = 1; line <= 3; line++) {
            session.featureLevel = line < 3 ? FeatureLevel.LEVEL_1 : HighestLevels.CLUSTER;
            session.set(LineComponent.MAC, line);
            session.useIaid(RadiusSession.SECOND_LINE + line);
            session.logIn();
        }
    }

    /** Sends each command for sessions, imports and repairs to a pool that does not exist, and then to one that is sealed. */
    void runMissingPool() {
        RadiusSession session = session("jane");
        for (int round = 0; round < 2; round++) {
            session.logIn();
            session.rollBack();
            session.start();
            session.restartBng(false);
            script.apply(new SessionCommand.FindBngs(POOL, session.bng));
            session.requested = PoolSpecs.prefix("10.0.0.50");
            Command.Allocate allocate = session.allocation(AllocType.SESSION);
            List.of(
                            new Reclaim(allocate, 0, 0),
                            new ImportAllocation(allocate, true),
                            new ReleaseUnused(new Command.Release(POOL, session.holder, null, 0, ""), 1),
                            new StaticCommand.Add(POOL, session.requested, "jane", StaticOrigin.FILE),
                            new LearningCommand.Begin(POOL, 1, 0, 0, 0),
                            new DismissCollisions(POOL, 0),
                            new ExpiryCommand.QueueRestart(session.bngRestart(false, false), 1),
                            new ExpiryCommand.DoubtRestart(POOL, session.bng),
                            new ExpiryCommand.ReleaseSuspects(POOL, false))
                    .forEach(script::apply);
            if (round == 0) {
                open(POOL, "10.0.0.0/24");
                script.accept(new Command.SealPool(POOL));
            }
        }
    }

    private void relayForMinutes(int minutes) {
        for (int minute = 0; minute < minutes; minute++) {
            script.advanceClock(60_000);
            script.accept(new ExpiryCommand.RelayHeartbeat(
                    POOL, RadiusSession.BNG_1, new Heartbeat(0, 60_000, false, false), "n1"));
            script.applyDue();
        }
    }

    private void logInMany(int count) {
        script.acceptMany(count, i -> {
            RadiusSession session = session("u" + i);
            return session.loginCommand(session.allocation(AllocType.SESSION));
        });
    }

    private RadiusSession connect(String name) {
        RadiusSession session = session(name);
        session.logIn();
        session.start();
        return session;
    }

    private RadiusSession session(String name) {
        return new RadiusSession(script, POOL, name, name);
    }

    private void open(int instance, String cidr) {
        script.accept(new Command.OpenPool(
                new PoolEntry(PoolSpecs.pool("p" + instance, cidr), instance, SegmentWorkload.SEGMENT)));
    }
}
