package io.nexus.statemachine.command;

import io.nexus.crdt.RowChange;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Restoration;
import java.util.List;

/** What brings a backup back. Each command may be decided again; what is newer than the backup is never changed. */
public sealed interface RestoreCommand extends Command.Further {

    /* --------------- the pool's segment --------------- */

    /** Answered with {@link Outcome.Restored}. */
    sealed interface OfSegment extends RestoreCommand {}

    /**
     * A pool is about to come back. An instance that the segment does not know is opened, and gives nothing new until
     * {@link RestoreRows} says that it serves. Answers how far it has come.
     *
     * @param pool as it is here
     * @param ended the pool was gone when the backup was made: only its history comes back
     * @param floor of causal lengths in the backup
     * @param cursor where the next free unit was sought
     * @param crossed the threshold that counted as crossed
     * @param historyFromMillis what ended before may be missing in the backup though the pool kept it; 0: nothing is
     */
    record BeginRestore(
            PoolEntry pool, boolean ended, long backup, int floor, long cursor, int crossed, long historyFromMillis)
            implements OfSegment {}

    /**
     * Enters rows of a pool where nothing newer contradicts them.
     *
     * @param first how many rows of the pool come before these
     * @param next how many there are with them: more, if some cannot be said in terms of the pool as it is here
     * @param rows ALLOCATION, RESERVATION and HISTORY rows, with keys of the instance here
     * @param then the stage after them
     */
    record RestoreRows(int instance, long backup, long first, long next, List<RowChange> rows, Restoration.Stage then)
            implements OfSegment {
        // These values repeat the stored format of RowKeys and UnitRow, because the rows package depends on this one.
        // A stored format never changes, and SessionCodecTest checks the values against encoded rows.
        private static final int ALLOCATION_KEY_BYTES = 9;
        private static final byte ALLOCATION_KEY_KIND = 0x03;
        private static final int ROW_VERSION_WITH_SESSIONS = 5;

        public RestoreRows {
            rows = List.copyOf(rows);
        }

        /** A replica of the first release cannot decode a lease with RADIUS sessions. */
        @Override
        public int requiredFeatureLevel() {
            for (RowChange row : rows) {
                byte[] key = row.key();
byte[] value = row.value();
boolean isAllocation = key.length == ALLOCATION_KEY_BYTES && key[0] == ALLOCATION_KEY_KIND;
if (isAllocation && value != null && value.length > 0 && value[0] >= ROW_VERSION_WITH_SESSIONS) {
                    return FeatureLevel.LEVEL_1;
                }
            }
            return FeatureLevel.BASE;
        }
    }

    /* --------------- the catalogue --------------- */

    /** What the meta group decides. */
    sealed interface OfCatalogue extends RestoreCommand {}

    /**
     * Enters a pool of a backup, with a number and a segment here, and answers its entry. If a pool of its id exists,
     * that one.
     *
     * @param origin the cluster that the backup is of, as a number
     * @param pool its entry there
     * @param ended it was gone when the backup was made, and never enters the catalogue
     * @param nodes on which a pool with one replica may come to live, as for {@link Command.CreatePool}
     */
    record PlacePool(long origin, PoolEntry pool, boolean ended, List<String> nodes) implements OfCatalogue {
        public PlacePool {
            nodes = List.copyOf(nodes);
        }

        @Override
        public int requiredFeatureLevel() {
            return pool.spec().requiredFeatureLevel();
        }
    }

    /** Enters a group with its home and revision. Accepted again with an equal list of pools. */
    record RestoreGroup(GroupEntry group) implements OfCatalogue {}

    /** Enters an ISP configuration with its revision, if none was as high yet. Accepted again with an equal one. */
    record RestoreIsp(IspEntry isp) implements OfCatalogue {
        @Override
        public int requiredFeatureLevel() {
            return isp.spec().requiredFeatureLevel();
        }
    }

    /**
     * Remembers that the records of a backup are back. Accepted as unchanged if they were before.
     *
     * @param complete false: only asks
     */
    record NoteRecords(long backup, boolean complete) implements OfCatalogue {}
}
