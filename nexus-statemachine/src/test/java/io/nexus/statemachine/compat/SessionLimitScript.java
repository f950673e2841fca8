package io.nexus.statemachine.compat;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/** Reaches the limits of the session rules, which need more leases or sessions than a seeded workload creates. */
final class SessionLimitScript {
    private static final int POOL = 1;
    private static final int LARGE_POOL = 2;
    private static final int LINES_MAX = 4_096;
    private static final int RELAY_LEASES_MAX = 32;
    private static final int RESTART_UNITS_PER_BATCH = 1_024;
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
                unit -> new SessionCommand.EndBngSessions(POOL, RadiusSession.BNG_1, false, now, unit, now);
        script.acceptMany(2, i -> from.apply(0));
        script.accept(from.apply(1L << Integer.SIZE));
        script.accept(from.apply(RESTART_UNITS_PER_BATCH + 3));
    }

    /** Sessions use leases that a release of their BNG has ended, before the leader has rewritten the rows. */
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
        script.acceptMany(2, i -> new Command.ReleaseGateway(i == 0 ? LARGE_POOL : POOL, "bng-1"));

        sessions.get(0).logIn();
        sessions.get(1).update();
        sessions.get(2).stop();
        sessions.get(3).rollBack();
        sessions.get(4).restartBng(false);
        script.applyDue();
    }

    /** Feature level 1 limits the lines of one user name, and level 2 does not. */
    void runLineLimit() {
        open(POOL, "10.0.0.0/19");
        RadiusSession session = session("shared");
        script.acceptMany(LINES_MAX - 1, i -> {
            session.useIaid(i + 1);
            return session.allocation(AllocType.SESSION);
        });
        for (int line = 1; line <= 3; line++) {
            session.featureLevel = line < 3 ? FeatureLevel.LEVEL_1 : FeatureLevel.LEVEL_2;
            session.set(LineComponent.MAC, line);
            session.useIaid(RadiusSession.SECOND_LINE + line);
            session.logIn();
        }
    }

    /** Sends each session command to a pool that does not exist, and then to one that is sealed. */
    void runMissingPool() {
        RadiusSession session = session("jane");
        for (int round = 0; round < 2; round++) {
            session.logIn();
            session.rollBack();
            session.start();
            session.restartBng(false);
            script.apply(new SessionCommand.FindBngs(POOL, session.bng));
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
                    POOL, RadiusSession.BNG_1, new Heartbeat(0, 60_000, false, false)));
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
