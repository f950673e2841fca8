package io.nexus.crdt;

import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Tracks the position and health of a receiver's replica and decides which positions may follow. Not thread-safe. */
final class ReplicaStatus {
    private static final int MAX_FAILED_REPAIRS = 3;

    private final Function<Step, @Nullable Branches> forkTableOf;
    private final Set<ReceiverRule> rules;
    private int repairsFailed;

    Position position;
    /** The replica is following an upstream without known gaps. */
    boolean live;
    /** The rows differ from what the log produced. */
    boolean suspect;
    /** The replica is past the fork point of an abandoned branch. */
    boolean superseded;

    ReplicaStatus(Position position, Function<Step, @Nullable Branches> forkTableOf, Set<ReceiverRule> rules) {
        this.position = position;
        this.forkTableOf = forkTableOf;
        this.rules = rules;
    }

    Cursor cursor() {
        return Cursor.at(position);
    }

    boolean needsRepair() {
        return suspect || superseded;
    }

    /** Records that a repair or full transfer brought the rows to this position. */
    void replaced(Position newPosition) {
        position = newPosition;
        suspect = false;
        superseded = false;
        repairsFailed = 0;
    }

    void repairFailed() {
        repairsFailed++;
    }

    /** Returns true if repairs have failed often enough that a full transfer is preferable. */
    boolean repairAttemptsExhausted() {
        return repairsFailed >= MAX_FAILED_REPAIRS;
    }

    /** Returns true if the change set starts a newer incarnation and the replica is at its fork point. */
    boolean startsNewIncarnation(Step step) {
        Position after = step.after();
        if (after.incarnation() <= position.incarnation() || after.seq() != position.seq() + 1) {
            return false;
        }
        Branches table = forkTableOf.apply(step);
        boolean leads = table != null && table.leads(cursor(), Cursor.at(after));
        return leads || !rules.contains(ReceiverRule.FORK_POINT);
    }

    /**
     * Returns true if the rows of the candidate position may replace the replica's rows.
     *
     * @param fromVoter whether the rows come from a voting replica
     */
    boolean mayBeReplacedBy(Position candidate, boolean fromVoter) {
        if (candidate.sameBranch(position)) {
            return !rules.contains(ReceiverRule.NEVER_BEHIND) || candidate.seq() >= position.seq();
        }
        return candidate.incarnation() > position.incarnation()
                || (candidate.incarnation() == position.incarnation() && fromVoter);
    }
}
