package io.nexus.statemachine.rows;

import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The part of a {@link SyncRow} with which a segment checks a BNG's tables against each other and against those of other
 * callers. Needs feature level 5.
 *
 * @param pools the instances of the pools that the BNG's last call has reached; nobody may modify them
 * @param askedAtMillis when the segment first asked for the table that it still awaits; 0 if it awaits none
 * @param denial the last change set in which a table or an answer has denied a session for the first time
 * @param previous the complete table before the last one; null if there is none
 */
public record TableChecks(
        RoaringBitmap pools,
        long askedAtMillis,
        Position denial,
        SyncRow.@Nullable Table previous,
        Shrinkage shrinkage) {
    public static final TableChecks NONE =
            new TableChecks(new RoaringBitmap(), 0, new Position(0, 0), null, Shrinkage.NONE);

    /** A change set of the segment. */
    public record Position(int incarnation, long seq) {}

    /**
     * The last table that lacked most of the sessions of a process which had not restarted.
     *
     * @param atMillis when that table was complete; 0 if there was none
     * @param removed the number of sessions that it lacked
     */
    public record Shrinkage(long atMillis, long removed) {
        public static final Shrinkage NONE = new Shrinkage(0, 0);
    }

    public TableChecks reaching(RoaringBitmap instances) {
        return new TableChecks(instances, askedAtMillis, denial, previous, shrinkage);
    }

    public TableChecks askedAt(long millis) {
        return new TableChecks(pools, millis, denial, previous, shrinkage);
    }

    public TableChecks deniedAt(Position position) {
        return new TableChecks(pools, askedAtMillis, position, previous, shrinkage);
    }

    public TableChecks after(SyncRow.@Nullable Table replaced, Shrinkage latest) {
        return new TableChecks(pools, askedAtMillis, denial, replaced, latest);
    }
}
