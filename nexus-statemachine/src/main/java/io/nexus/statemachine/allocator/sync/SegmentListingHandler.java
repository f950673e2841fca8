package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.SegmentState;
import io.nexus.statemachine.allocator.state.SessionTables;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SegmentListingStep;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.TableFailureRow;
import java.util.List;

/** Applies a {@link SegmentListingStep}. It reads no stored row, so a pool in which the BNG has nothing costs very little. */
record SegmentListingHandler(SegmentState state, SessionTables tables) {
    /** Applies the step, given the token that a survey would return now. */
    Outcome apply(SegmentListingStep step, TableToken current) {
        if (step instanceof SegmentListingStep.NoteFailure note) {
            state.tableFailures.add(
                    new TableFailureRow(
                            note.label(),
                            note.instance(),
                            note.tenant(),
                            note.periodMillis(),
                            tables.transaction().clockMillis(),
                            note.reason()),
                    tables.rows());
            return Outcome.Accepted.CHANGED;
        }
        return step instanceof SegmentListingStep.Survey survey
                ? survey(survey, current)
                : countIdle((SegmentListingStep.CountIdle) step, current);
    }

    private Outcome survey(SegmentListingStep.Survey step, TableToken current) {
        List<PoolState> pools = open(step.pools());
        return new Outcome.Surveyed(
                current,
                filter(pools, pool -> hasSomething(pool, step.label())).stream()
                        .map(PoolState::instance)
                        .toList(),
                any(pools, pool -> tables.find(pool, step.label()) != null));
    }

    private Outcome countIdle(SegmentListingStep.CountIdle step, TableToken current) {
        if (!ListingHandler.isValid(step.token(), current)) {
            return ListingHandler.invalidToken();
        }
        long begunMillis = step.token().atMillis() - step.ageMillis();
        return tables.countIdle(
                        idle(step.shown(), step.label(), begunMillis),
                        idle(step.others(), step.label(), begunMillis),
                        step,
                        begunMillis)
                ? Outcome.Accepted.CHANGED
                : ListingHandler.tooManyBngs();
    }

    /** A listing says nothing about a pool whose restore or recovery has ended after it began. */
    private List<PoolState> idle(List<Integer> instances, String label, long begunMillis) {
        return filter(
                open(instances),
                pool -> state.recovery.rejectionForPool(pool.instance()) == null
                        && pool.lostWrites().followsRepair(begunMillis)
                        && !hasSomething(pool, label));
    }

    private List<PoolState> open(List<Integer> instances) {
        return filter(instances.stream().map(state.pools::get).toList(), pool -> pool != null && !pool.isSealed());
    }

    /** True if a scan of the pool may find an address of the BNG, or the pool waits for the BNG's tables or accounting. */
    private static boolean hasSomething(PoolState pool, String label) {
        OptInRow own = pool.optedIn().get(label);
        return (own != null && own.usesPool())
                || pool.bngs().knows(bng -> bng.isCalled(label))
                || !pool.gatewayIds().unitsOf(label).isEmpty()
                || pool.lostWrites().follows(bng -> bng.isCalled(label));
    }
}
