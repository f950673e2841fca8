package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.LineComponent.MAC;
import static io.nexus.statemachine.compat.RadiusSession.BNG_2;
import static io.nexus.statemachine.compat.Scenario.POOL;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.SplitMarks;
import io.nexus.statemachine.model.StaticOrigin;
import io.nexus.statemachine.model.Thresholds;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link Scenario}s for rows that come from a backup, another replica or an import. */
final class RestoreScenarios {
    private static final int WEEK_SECONDS = 7 * 86_400;

    private RestoreScenarios() {}

    static Stream<CommandLog> logs() {
        return Stream.of(
                        Scenario.logs("backup-from-the-future", RestoreScenarios::backupFromTheFuture),
                        Scenario.logs("adopt-into-used-pool", s -> mergeIntoUsedPool(s, true)),
                        Scenario.logs("restore-into-used-pool", s -> mergeIntoUsedPool(s, false)),
                        Scenario.logs("restore-steps", RestoreScenarios::restoreSteps),
                        Scenario.logs("split-pool", RestoreScenarios::splitPool))
                .flatMap(Function.identity());
    }

    /** Returns a script for the same pool in another replica, whose log the fixture omits. */
    private static CommandScript otherReplica() {
        CommandScript other = new CommandScript(new Replica(SegmentWorkload.SEGMENT));
        other.accept(new Command.OpenPool(Scenario.POOL_ENTRY));
        return other;
    }

    /** The clock of the backup's cluster was ahead. The restore corrects times that are over a week in the future. */
    private static void backupFromTheFuture(Scenario s) {
        CommandScript source = otherReplica();
        RadiusSession session = new RadiusSession(source, POOL, "jane", "s1");
        session.set(MAC, 1);
        s.maybe(session::logIn);
        source.advanceClock(s.millis(WEEK_SECONDS + 1, WEEK_SECONDS, WEEK_SECONDS - 1));
        session.id = "s2";
        session.logIn(session.allocation(s.oneOf(List.of(AllocType.SESSION, AllocType.PERMANENT))));
        session.start();
        source.advanceClock(1_000);
        s.maybe(() ->
                s.oneOf(List.<Runnable>of(session::release, session::stop)).run());
        s.usually(() -> s.script().accept(HighestLevels.setLimits(600_000, 0, false)));
        new PoolBackup(source.rows(), s.script(), Scenario.POOL_ENTRY).restore(POOL + 1, () -> {});
    }

    /** The pool has allocated the lease's address, or another address to its holder. */
    private static void mergeIntoUsedPool(Scenario s, boolean isRecovery) {
        CommandScript source = otherReplica();
        RadiusSession local = s.session(MAC);
        local.requested = local.addresses.get(0);
        RadiusSession lost = new RadiusSession(source, POOL, "jane", "s1");
        lost.requested = local.requested;
        lost.set(MAC, s.oneOf(List.of(2, 1)));
        source.advanceClock(5_000);
        lost.acquire(lost.allocation(s.oneOf(List.of(AllocType.SESSION, AllocType.PERMANENT))));
        source.advanceClock(1_000);
        s.maybe(
                lost::release,
                () -> local.bng = BNG_2,
                () -> local.requested = null,
                () -> local.holder = Identity.of("john"));
        s.usually(() -> s.script().accept(HighestLevels.setLimits(600_000, 0, false)));
        local.allocate();
        s.maybe(local::release);
        PoolBackup backup = new PoolBackup(source.rows(), s.script(), Scenario.POOL_ENTRY);
        if (isRecovery) {
            backup.recover(POOL, () -> s.pause(10));
        } else {
            backup.restore(POOL, () -> s.pause(10));
        }
        local.release();
    }

    /** The steps of a restore arrive twice or out of order, between commands that must wait for it. */
    private static void restoreSteps(Scenario s) {
        RadiusSession session = s.session(MAC);
        session.pool = POOL + 1;
        PoolEntry entry = new PoolEntry(Scenario.POOL_ENTRY.spec(), session.pool, SegmentWorkload.SEGMENT, 0, true);
        s.script().accept(new LearningCommand.Begin(POOL, 1, 0, 0, 0));
        Command begin =
                new RestoreCommand.BeginRestore(entry, s.oneOf(List.of(false, true)), 1, 40, 1, 0, s.millis(0, 5));
        long first = s.oneOf(List.of(0, 1));
        Command rows = new RestoreCommand.RestoreRows(
                session.pool, s.oneOf(List.of(1, 2)), first, 2, List.of(), Restoration.Stage.SERVING);
        List<Command> steps = List.of(
                rows,
                begin,
                new ShrinkPool(session.pool, 0),
                new StaticCommand.Add(session.pool, session.addresses.get(0), "jane", StaticOrigin.FILE),
                new ExpiryCommand.QueueRestart(session.bngRestart(false, false), 1),
                rows,
                begin,
                rows);
        s.script().applyMany(steps.size(), steps::get);
    }

    /** While an import {@linkplain SplitMarks splits} a pool, only the import and accounting reports may name its addresses. */
    private static void splitPool(Scenario s) {
        PoolSpec plain = Scenario.POOL_ENTRY.spec();
        PoolTerms terms = new PoolTerms(
                AllocPolicy.LOWEST,
                HoldPolicy.SOFT,
                60,
                0,
                0,
                15,
                0,
                0,
                /* draining= */ s.oneOf(List.of(false, true)),
                Thresholds.NONE);
        PoolSpec closed = new PoolSpecBuilder(
                        "p",
                        "default",
                        plain.cidr(),
                        32,
                        null,
                        List.of(),
                        List.of(),
                        600,
                        Map.of(s.oneOf(List.of(SplitMarks.CLOSED_KEY, "site")), "p"))
                .terms(terms)
                .build()
                .withOptions(plain.options().withOnRequest(List.of(plain.addresses())));
        s.script().accept(new Command.OpenPool(Scenario.POOL_ENTRY.changed(closed)));
        RadiusSession session = s.session(MAC);
        s.usually(() -> session.requested = session.addresses.get(0));
        session.logIn();
        s.maybe(session::start);
        session.acquire(new ImportAllocation(session.allocation(AllocType.SESSION), true));
        s.script().apply(new Command.Reserve(POOL, session.addresses.get(0), Claimant.subscriber("jane")));
        s.pause(1);
        s.script().accept(new LearningCommand.Begin(POOL, 1, 60_000, 0, 0));
        s.script().apply(new Command.Decline(POOL, session.holder, null, 0, ""));
    }
}
