package io.nexus.statemachine.command;

import io.nexus.crdt.RowChange;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Restoration;
import java.util.List;

/** Commands that restore a backup. Each can safely be applied again, and none changes data newer than the backup. */
public sealed interface RestoreCommand extends Command.Extension {

    /* --------------- the pool's segment --------------- */

    /** Restore commands for a pool's segment. They return {@link Outcome.Restored}. */
    sealed interface OfSegment extends RestoreCommand {}

    /**
     * Starts the restore of a pool and returns its progress. If the segment does not know the instance, it opens the
     * pool, which makes no new allocations until {@link RestoreRows} sets its stage to SERVING.
     *
     * @param pool the pool's entry in this cluster
     * @param ended the pool was deleted before the backup was taken, so only its history is restored
     * @param backup the id of the backup
     * @param floor the pool's generation floor in the backup
     * @param cursor the unit at which the search for a free unit continues
     * @param crossed the utilization threshold that the pool had crossed
     * @param historyFromMillis the backup may lack history that ended before this time although the pool kept it; 0 if
     *     the history is complete
     */
    record BeginRestore(
            PoolEntry pool, boolean ended, long backup, int floor, long cursor, int crossed, long historyFromMillis)
            implements OfSegment {}

    /**
     * Restores rows of a pool, except those that newer data contradicts.
     *
     * @param first the number of the pool's rows in earlier commands
     * @param next the number of rows up to and including this command; it also counts rows that were left out because
     *     they do not fit the pool in this cluster
     * @param rows ALLOCATION, RESERVATION, BLOCK and history rows, keyed by the pool's instance in this cluster
     * @param then the pool's stage after these rows
     */
    record RestoreRows(int instance, long backup, long first, long next, List<RowChange> rows, Restoration.Stage then)
            implements OfSegment {
        // These values repeat the stored format of RowKeys and UnitRow, because the rows package depends on this one.
        // A stored format never changes, and SessionCodecTest checks the values against encoded rows.
        private static final int ALLOCATION_KEY_BYTES = 9;
        private static final byte ALLOCATION_KEY_KIND = 0x03;
        private static final byte OPT_IN_KEY_KIND = 0x0B;
        private static final byte BLOCK_KEY_KIND = 0x19;
        private static final byte HISTORY_NOTE_KEY_KIND = 0x1D;
        private static final int RESERVATION_KEY_KIND = 0x12;
        private static final int PAST_RESERVATION_KEY_KIND = 0x16;
        private static final int RESERVATION_VERSION_STATIC = 3;
        private static final int RESERVATION_VERSION_MANAGED = 4;
        private static final int ROW_VERSION_WITH_SESSIONS = 5;
        private static final int ROW_VERSION_WITH_DISPLACED = 7;
        private static final int ROW_VERSION_WITH_CLAIMS = 9;
        private static final int ROW_VERSION_WITH_CHOICE = 10;

        public RestoreRows {
            rows = List.copyOf(rows);
        }

        /** A replica of an earlier release cannot decode a block, a history note, or the later forms of a reservation or lease. */
        @Override
        public int requiredFeatureLevel() {
            int version = 0;
            boolean hasOptIn = false;
            boolean hasBlock = false;
            boolean hasNoteOrStatic = false;
            boolean hasManaged = false;
            for (RowChange row : rows) {
                byte[] key = row.key();
                byte[] value = row.value();
                hasOptIn |= key.length > 0 && key[0] == OPT_IN_KEY_KIND;
                boolean isReservation =
                        key.length > 0 && (key[0] == RESERVATION_KEY_KIND || key[0] == PAST_RESERVATION_KEY_KIND);
                int reservationVersion = isReservation && value != null && value.length > 0 ? value[0] : 0;
                boolean isStatic = reservationVersion == RESERVATION_VERSION_STATIC;
                hasManaged |= reservationVersion == RESERVATION_VERSION_MANAGED;
                hasNoteOrStatic |= isStatic || (key.length > 0 && key[0] == HISTORY_NOTE_KEY_KIND);
                hasBlock |= key.length > 0 && key[0] == BLOCK_KEY_KIND;
                boolean isAllocation = key.length == ALLOCATION_KEY_BYTES && key[0] == ALLOCATION_KEY_KIND;
                if (isAllocation && value != null && value.length > 0) {
                    version = Math.max(version, value[0]);
                }
            }
            if (hasManaged || version >= ROW_VERSION_WITH_CHOICE) {
                return FeatureLevel.LEVEL_6;
            }
            if (hasOptIn) {
                return FeatureLevel.LEVEL_5;
            }
            if (version == ROW_VERSION_WITH_CLAIMS) {
                return FeatureLevel.LEVEL_4;
            }
            if (hasNoteOrStatic || version >= ROW_VERSION_WITH_DISPLACED) {
                return FeatureLevel.LEVEL_3;
            }
            if (hasBlock || version > ROW_VERSION_WITH_SESSIONS) {
                return FeatureLevel.LEVEL_2;
            }
            return version == ROW_VERSION_WITH_SESSIONS ? FeatureLevel.LEVEL_1 : FeatureLevel.BASE;
        }
    }

    /* --------------- the catalogue --------------- */

    /** Restore commands for the meta group. */
    sealed interface OfCatalogue extends RestoreCommand {}

    /**
     * Adds a pool of a backup to the catalogue, assigns its instance and segment, and returns its entry. If a pool with
     * the same id exists, the command returns that pool.
     *
     * @param origin a number that identifies the cluster that the backup was taken from
     * @param pool the pool's entry in that cluster
     * @param ended the pool was deleted before the backup was taken, so it is not listed in the catalogue
     * @param nodes the nodes that may host a single-replica pool, as in {@link Command.CreatePool}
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

    /** Restores a pool group with its home segment and revision. A duplicate with an equal pool list is accepted. */
    record RestoreGroup(GroupEntry group) implements OfCatalogue {}

    /**
     * Restores an ISP configuration with its revision, unless that revision has been reached before. A duplicate with
     * an equal configuration is accepted.
     */
    record RestoreIsp(IspEntry isp) implements OfCatalogue {
        @Override
        public int requiredFeatureLevel() {
            return isp.spec().requiredFeatureLevel();
        }
    }

    /**
     * Marks the subscriber, session and device records of a backup as restored. The command returns
     * {@link Outcome.Accepted#UNCHANGED} if they were marked before.
     *
     * @param complete false only queries the mark
     */
    record NoteRecords(long backup, boolean complete) implements OfCatalogue {}
}
