package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.LineComponent.CIRCUIT;
import static io.nexus.statemachine.compat.LineComponent.MAC;
import static io.nexus.statemachine.compat.LineComponent.PORT_ID;
import static io.nexus.statemachine.compat.RadiusSession.BNG_2;
import static io.nexus.statemachine.compat.RadiusSession.SECOND_LINE;
import static io.nexus.statemachine.compat.Scenario.POOL;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DismissCollisions;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LossCause;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for a pool that has lost writes: how long it learns from reports, and which leases a {@link Reclaim} replaces. */
final class LearningScenarios {
    private static final int BUSY_LEASES = 64;

    private LearningScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("vouch-after-loss", LearningScenarios::vouchAfterLoss),
                        Scenario.logs("watch-without-radius", LearningScenarios::watchWithoutRadius),
                        Scenario.logs("learn-from-few-reports", LearningScenarios::learnFromFewReports),
                        Scenario.logs("learn-shorter-interval", LearningScenarios::learnShorterInterval),
                        Scenario.logs("pause-of-busy-bng", LearningScenarios::pauseOfBusyBng),
                        Scenario.logs("reauthentication-after-loss", LearningScenarios::reauthenticationAfterLoss),
                        Scenario.logs("reclaim-of-taken-address", LearningScenarios::reclaimOfTakenAddress),
                        Scenario.logs("reclaim-of-declined-address", LearningScenarios::reclaimOfDeclinedAddress),
                        Scenario.logs("redial-during-recovery", LearningScenarios::redialDuringRecovery),
                        Scenario.logs("return-after-loss", LearningScenarios::returnAfterLoss),
                        Scenario.logs("orphan-of-learned-session", LearningScenarios::orphanOfLearnedSession))
                .flatMap(Function.identity());
    }

    private static void beginLearning(Scenario s) {
        s.script().accept(new LearningCommand.Begin(POOL, 1, 0, 0, 0));
    }

    /** A pool gains addresses after a loss, which an operator has reported or a Class attribute has proved. */
    private static void vouchAfterLoss(Scenario s) {
        s.script().accept(new LearningCommand.Begin(POOL, 1, 0, 0, 0, LossCause.OPERATOR));
        RadiusSession session = s.session(MAC);
        session.allocate();
        s.pause(10);
        s.script()
                .accept(new LearningCommand.CheckLease(
                        POOL,
                        2,
                        s.oneOf(List.of(99, 0)),
                        s.oneOf(List.of(1, 2)),
                        s.script().nowMillis()));
        session.pool = POOL + 1;
        s.script()
                .accept(new SyncCommand.OpenPoolAwaiting(
                        new PoolEntry(PoolSpecs.pool("q", "10.0.0.0/24"), session.pool, SegmentWorkload.SEGMENT),
                        List.of(),
                        true));
        session.logIn();
        for (int minute = 0; minute < 4; minute++) {
            s.pause(60);
            session.update();
        }
        s.maybe(() -> s.script().accept(new LearningCommand.End(POOL + 1, false)));
        session.holder = Identity.of("billed");
        session.allocate();
    }

    /** The pool waits an hour for a RADIUS packet, or a day if it has rows. */
    private static void watchWithoutRadius(Scenario s) {
        RadiusSession client = s.session();
        s.maybe(() -> {
            client.allocate();
            s.maybe(client::release);
        });
        beginLearning(s);
        for (int seconds : new int[] {3_599, 1, 82_799, 1, 7 * 86_400 + 599, 1}) {
            s.tickAfter(seconds);
        }
    }

    /** The BNG's reports span one interval, and then stop. */
    private static void learnFromFewReports(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.logIn();
        session.start();
        s.pause(10);
        beginLearning(s);
        s.pause(50, 91);
        session.update();
        s.pause(60, 59, 89, 90);
        session.update();
        s.tickAfter(s.oneOf(List.of(60, 91)));
        s.tickAfter(1);
        s.tickAfter(30);
    }

    /** The restored leases suggest an interval of five minutes, but the BNG reports every minute. */
    private static void learnShorterInterval(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.leaseSeconds = 900;
        session.logIn();
        s.usually(session::start);
        s.pause(10);
        s.script().accept(new LearningCommand.Begin(POOL, 1, s.millis(0, 400), 0, 0));
        s.usually(() -> session.leaseSeconds = 180);
        for (int minute = 0; minute < 7; minute++) {
            s.pause(60);
            session.update();
        }
    }

    /** A BNG with many leases pauses for over half an interval, so reports may be lost. */
    private static void pauseOfBusyBng(Scenario s) {
        RadiusSession session = s.session();
        session.pool = POOL + 1;
        s.script()
                .accept(new Command.OpenPool(
                        new PoolEntry(PoolSpecs.pool("q", "10.0.0.0/24"), session.pool, SegmentWorkload.SEGMENT)));
        s.script().acceptMany(s.oneOf(List.of(BUSY_LEASES + 1, BUSY_LEASES)), i -> {
            session.holder = Identity.of("u" + i);
            session.addresses = List.of(PoolSpecs.prefix("10.0.0." + (10 + i)));
            return session.report(false, false);
        });
        s.script().accept(new LearningCommand.Begin(session.pool, 1, 0, 0, 0));
        for (int seconds : s.oneOf(List.of(List.of(10, 30, 31, 40, 31), List.of(80, 80, 31, 31)))) {
            s.pause(seconds);
            session.update();
        }
    }

    /** Only a running session may log in to a lease that no report has verified. */
    private static void reauthenticationAfterLoss(Scenario s) {
        RadiusSession session = s.session(PORT_ID);
        s.maybe(() -> session.set(MAC, 1), () -> session.set(CIRCUIT, 1));
        s.oneOf(List.<Runnable>of(session::allocate, session::logIn)).run();
        s.usually(() -> session.namesAddresses = false);
        s.usually(() -> {
            session.echoesClass = true;
            session.login = 2;
        });
        session.start();
        s.pause(10);
        beginLearning(s);
        s.maybe(() -> session.set(PORT_ID, 2));
        session.logIn();
    }

    private static void reclaimOfTakenAddress(Scenario s) {
        RadiusSession holder = s.session();
        s.maybe(() -> holder.holder = new Identity("jane", new byte[] {0, 2}, 0));
        holder.acquire(holder.allocation(s.oneOf(List.of(AllocType.SESSION, AllocType.PERMANENT))));
        long renewedAt = s.script().nowMillis() / 1_000;
        RadiusSession caller = holder.ofOtherUser();
        caller.requested = holder.addresses.get(0);
        s.pause(10);
        beginLearning(s);
        s.pause(1);
        s.script()
                .apply(new Reclaim(
                        caller.allocation(AllocType.SESSION),
                        0,
                        s.oneOf(List.of(0L, renewedAt - 1, renewedAt, renewedAt + 10, renewedAt + 11))));
        List<Envelope> first = s.script().lastCommands();
        holder.requested = caller.requested;
        s.script().apply(new Reclaim(holder.allocation(AllocType.SESSION), 0, renewedAt));
        holder.release();
        s.script().repeat(first);
    }

    /** Only a quarantine that began after the loss refuses the reclaim. */
    private static void reclaimOfDeclinedAddress(Scenario s) {
        RadiusSession holder = s.session();
        holder.allocate();
        beginLearning(s);
        s.pause(1, 0);
        s.script().accept(new Command.Decline(POOL, holder.holder, null, 0, ""));
        s.pause(86_399, 86_400);
        RadiusSession caller = holder.ofOtherUser();
        caller.requested = holder.addresses.get(0);
        s.script().apply(new Reclaim(caller.allocation(AllocType.SESSION), 0, 0));
    }

    /** An API holder gets its suspect address back if its lease outlasted the loss. */
    private static void returnAfterLoss(Scenario s) {
        RadiusSession client = s.session();
        s.script().accept(HighestLevels.setLimits(3_600_000, 0, false));
        client.acquire(new ImportAllocation(client.allocation(AllocType.SESSION), s.oneOf(List.of(false, true))));
        s.pause(179, 180);
        beginLearning(s);
        s.pause(2);
        s.script().applyDue();
        s.maybe(() -> client.useIaid(1), () -> s.script().accept(new LearningCommand.End(POOL, true)), () -> {
            RadiusSession other = client.ofOtherUser();
            other.logIn();
            s.script().accept(new LearningCommand.End(POOL, false));
            other.logIn();
            other.release();
        });
        client.allocate();
    }

    /** A replica returns with a lease whose session the pool has learned under another identity. Any other lease is a collision. */
    private static void orphanOfLearnedSession(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.useIaid(SECOND_LINE);
        s.maybe(() -> session.id = "");
        s.oneOf(List.<Runnable>of(session::logIn, session::allocate)).run();
        PoolBackup backup = new PoolBackup(s.script(), Scenario.POOL_ENTRY);
        session.pool = POOL + 1;
        s.script()
                .accept(new Command.OpenPool(
                        new PoolEntry(Scenario.POOL_ENTRY.spec(), session.pool, SegmentWorkload.SEGMENT)));
        s.maybe(() -> session.id = "s2", () -> session.bng = BNG_2, () -> session.holder = Identity.of("john"));
        s.pause(10);
        session.update();
        s.script().acceptMany(2, i -> new Command.AdoptOrphans(0, backup.orphans(session.pool), false));
        s.script().accept(new DismissCollisions(session.pool, session.unit + 1));
        s.script().acceptMany(2, i -> new DismissCollisions(session.pool, session.unit));
    }

    /** A rebuilt segment distrusts its leases even before it is told to learn. */
    private static void redialDuringRecovery(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.logIn();
        s.maybe(() -> session.featureLevel = FeatureLevel.LEVEL_2);
        new PoolBackup(s.script(), Scenario.POOL_ENTRY)
                .recover(POOL, session.next(s.oneOf(List.of("s2", "s1")))::logIn);
    }
}
