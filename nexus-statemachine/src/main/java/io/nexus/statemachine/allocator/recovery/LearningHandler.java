package io.nexus.statemachine.allocator.recovery;

import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.session.LoginRules;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.SegmentState;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.LossCause;
import io.nexus.statemachine.rows.LearningRow;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entry point to learning for all pools of a segment. It applies the learning commands, and lets time pass. {@link LearningPhases}
 * has the phases, and each kind of evidence has its class: {@link ReportEvidence}, {@link RenewalEvidence} and {@link TableEvidence}.
 * Lives for one batch.
 */
public record LearningHandler(SegmentState state, BatchTransaction transaction) {
    public ReportEvidence reports(PoolState pool) {
        return new ReportEvidence(phases(pool));
    }

    public RenewalEvidence renewals(PoolState pool) {
        return new RenewalEvidence(phases(pool));
    }

    public TableEvidence tables(PoolState pool) {
        return new TableEvidence(phases(pool));
    }

    public Outcome apply(LearningCommand command, @Nullable PoolState pool) {
        if (pool == null || pool.isSealed()) {
            return pool == null ? Rejections.unknownPool(command.instance()) : Outcome.Accepted.UNCHANGED;
        }
        LearningPhases phases = phases(pool);
        LearningRow before = phases.row();
        if (command instanceof LearningCommand.Begin begin) {
            phases.begin(begin);
        } else if (command instanceof LearningCommand.CheckLease lease) {
            ForgottenLeases forgotten = new ForgottenLeases(transaction);
            if (!phases.isBeingRepaired() && forgotten.isForgotten(pool, lease)) {
                long lostSince = forgotten.lostSinceMillis(lease.grantedMillis());
                phases.begin(
                        new LearningCommand.Begin(pool.instance(), phases.now(), 0, 0, lostSince, LossCause.CLASS));
            }
        } else {
            Outcome.Rejected incomplete = state.recovery.rejectionForPool(pool.instance());
            if (incomplete != null) {
                return incomplete;
            } else if (((LearningCommand.End) command).isComplete()) {
                phases.finish();
            } else if (pool.lostWrites().collectsEvidence()) {
                phases.resume();
            }
        }
        return before.equals(phases.row()) ? Outcome.Accepted.UNCHANGED : Outcome.Accepted.CHANGED;
    }

    /** Applies a step of a restore or recovery. Its rows are as old as the others of their pools, so those begin to learn again. */
    public Outcome addingOldRows(Supplier<Outcome> step, IntPredicate concerns) {
        List<PoolState> incomplete = filter(
                pools(),
                pool -> concerns.test(pool.instance())
                        && pool.lostWrites().collectsEvidence()
                        && phases(pool).isBeingRepaired());
        Outcome outcome = step.get();
        incomplete.forEach(
                pool -> phases(pool).beginAgain(pool.lostWrites().row().loss().waitMillis()));
        return outcome;
    }

    /** Ends the phases whose time has come. Only the first batch of each second looks, and the leader ticks each minute. */
    public void advance(long previousMillis) {
        if (previousMillis / 1_000 != transaction.clockMillis() / 1_000) {
            for (PoolState pool : pools()) {
                reports(pool).onTimePassed(previousMillis);
                phases(pool).advance();
            }
        }
    }

    public void finishIfSealed(@Nullable PoolState pool) {
        if (pool != null && pool.isSealed()) {
            phases(pool).finish();
        }
    }

    /** True if lost writes may have given the lease's address away. A rebuilt segment takes logins before Begin reaches it. */
    public boolean distrusts(UnitState lease, LoginRules rules) {
        LostWrites lost = lease.pool().lostWrites();
        return (lost.isLearning() && lost.isUnverified(lease.row()))
                || transaction.tables().areAwaitedAfterLoss(lease.pool()) // the report that verified it may be a replay
                || (rules.awaitsRecovery() && phases(lease.pool()).isBeingRepaired());
    }

    /** Returns the time up to which the pool may have lost reports with its writes; 0 if it has lost none. */
    public long lostUntilMillis(PoolState pool) {
        return phases(pool).isBeingRepaired()
                ? transaction.clockMillis()
                : pool.lostWrites().endedMillis();
    }

    private LearningPhases phases(PoolState pool) {
        return new LearningPhases(state, transaction, pool);
    }

    private List<PoolState> pools() {
        return state.poolsWithLosses.stream().map(state.pools::get).toList();
    }
}
