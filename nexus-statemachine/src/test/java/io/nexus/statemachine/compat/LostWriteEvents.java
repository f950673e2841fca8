package io.nexus.statemachine.compat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.DismissCollisions;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.model.AllocType;
import java.util.List;
import java.util.function.Consumer;

/**
 * Restores or recovers the pool from outdated rows. The pool then <em>learns</em> the lost leases from accounting reports, and
 * API callers {@linkplain Reclaim reclaim} theirs.
 */
final class LostWriteEvents implements EventSource {
    private final CommandScript script;
    private final Choices choose;
    private final WorkloadPool pool;
    private PoolBackup backup;
    private long backupMillis;
    private long lossMillis;

    LostWriteEvents(CommandScript script, Choices choose, WorkloadPool pool) {
        this.script = script;
        this.choose = choose;
        this.pool = pool;
        backUp();
        lossMillis = backupMillis;
    }

    @Override
    public void prepare(RadiusSession first) {
        if (!choose.oneIn(4)) {
            backUp();
        }
        script.advanceClock(choose.of(1_000, 30_000, 200_000));
        loseWrites(first);
    }

    @Override
    public List<Consumer<RadiusSession>> events() {
        return List.of(
                this::reclaim,
                this::reclaim,
                this::reclaim,
                this::loseWrites,
                this::collide,
                RadiusSession::relayHeartbeat,
                session -> backUp(),
                session -> beginLearning(),
                session -> pool.expireAll(),
                RadiusSession::allocate,
                RadiusSession::release,
                session -> script.apply(new LearningCommand.End(pool.instance(), choose.oneIn(3))),
                session -> script.apply(new DismissCollisions(
                        pool.instance(), choose.oneIn(2) ? DismissCollisions.ALL_UNITS : Math.max(0, session.unit))));
    }

    private void backUp() {
        backup = new PoolBackup(script, pool.entry());
        backupMillis = script.nowMillis();
    }

    private void loseWrites(RadiusSession session) {
        pool.replaceInstance();
        session.pool = pool.instance();
        Runnable meanwhile = () -> {
            beginLearning();
            script.advanceClock(choose.of(0, 1_000));
            choose.of(List.<Runnable>of(
                            session::update,
                            session::logIn,
                            () -> reclaim(session),
                            () -> script.apply(new LearningCommand.End(pool.instance(), false))))
                    .run();
        };
        if (choose.oneIn(2)) {
            backup.restore(pool.entry(), meanwhile);
        } else {
            pool.open(pool.entry());
            if (choose.oneIn(2)) {
                RadiusSession survivor = choose.oneIn(2) ? session.copy() : session.ofOtherUser();
                survivor.useIaid(choose.of(0, RadiusSession.SECOND_LINE));
                survivor.logIn();
            }
            backup.recover(pool.instance(), meanwhile);
        }
    }

    /** A replica returns after the recovery, with leases whose addresses may have other holders by now. */
    private void collide(RadiusSession session) {
        script.apply(new Command.AdoptOrphans(0, backup.orphans(session.pool), false));
    }

    private void beginLearning() {
        lossMillis = script.nowMillis();
        script.apply(new LearningCommand.Begin(
                pool.instance(),
                choose.below(2),
                choose.of(0, 0, 0, 30_000, 120_000),
                choose.of(0, 0, 1, 2, 5),
                choose.of(List.of(0L, backupMillis, lossMillis + 5_000))));
    }

    private void reclaim(RadiusSession session) {
        RadiusSession caller = choose.oneIn(3) ? session.ofOtherUser() : session.copy();
        caller.requested = choose.oneIn(3) ? pool.someAddress() : session.addresses.get(0);
        caller.bng = choose.oneIn(5) ? RadiusSession.BNG_2 : caller.bng;
        long renewedAt = choose.of(List.of(0L, backupMillis - 1_000, backupMillis, lossMillis, script.nowMillis()));
        AllocType type = choose.oneIn(4) ? AllocType.PERMANENT : AllocType.SESSION;
        Command reclaim = new Reclaim(caller.allocation(type), choose.of(0, 1, 7), renewedAt / 1_000);
        script.apply(choose.oneIn(4) ? new DedupCommand.Once(reclaim, 7) : reclaim);
    }
}
