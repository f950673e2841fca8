package io.nexus.cli.backup;

import io.nexus.crdt.RowChange;
import io.nexus.statemachine.allocator.Remains;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.CutoffsRow.Cutoff;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SeatKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads one segment of a backup, pool by pool. A BNG release is applied lazily, so a backup may hold allocations that
 * one has already ended. This class reports those as released at the committed time. Not thread-safe; blocks on disk.
 */
final class BackedSegment {
    private final BackupChain backup;
    private final int segment;
    private final Map<Integer, Share> shares = new TreeMap<>();
    private boolean hasSeats;

    /** A summary of one pool instance in the segment. */
    static final class Share {
        private final PoolEntry entry;
        private final long historyFromMillis;
        private CountersRow counters = new CountersRow(0, 0, 0, 0, 0);
        private CutoffsRow cutoffs = CutoffsRow.NONE;
        private final Set<Long> reserved = new HashSet<>();
        private long holdings;
        private long history;

        private Share(PoolRow row) {
            this.entry = row.entry();
            this.historyFromMillis = row.historyFromMillis();
        }

        /** Returns the summary of a pool that is in the catalogue but not yet in its segment. */
        static Share empty(PoolEntry entry) {
            return new Share(new PoolRow(entry, false));
        }

        /** Returns the latest pool definition that the segment had applied. */
        PoolEntry entry() {
            return entry;
        }

        CountersRow counters() {
            return counters;
        }

        /** Returns the time before which history may be missing despite the retention time, or 0 if none is. */
        long historyFromMillis() {
            return historyFromMillis;
        }

        /** Returns the approximate number of allocation, hold and reservation rows. */
        long holdings() {
            return holdings;
        }

        long history() {
            return history;
        }
    }

    /** Receives the rows of a segment. */
    @FunctionalInterface
    interface RowTaker {
        /**
         * Receives one row.
         *
         * @param of the instance number of the row's pool or pool group
         */
        void take(int of, RowChange row) throws IOException;
    }

    private BackedSegment(BackupChain backup, int segment) {
        this.backup = backup;
        this.segment = segment;
    }

    /** Scans the segment once to summarize its pools. */
    static BackedSegment of(BackupChain backup, int segment) throws IOException {
        BackedSegment found = new BackedSegment(backup, segment);
        found.each(found::look);
        return found;
    }

    private interface Visitor {
        void row(byte kind, byte[] key, byte[] value) throws IOException;
    }

    private void each(Visitor visitor) throws IOException {
        try (BackupChain.Rows rows = backup.rows(segment)) {
            for (RowChange row = rows.next(); row != null; row = rows.next()) {
                visitor.row(RowKeys.kind(row.key()), row.key(), Objects.requireNonNull(row.value()));
            }
        }
    }

    private void look(byte kind, byte[] key, byte[] value) {
        switch (kind) {
            case RowKeys.POOL -> shares.put(RowKeys.instance(key), new Share(PoolRow.decode(value)));
            case RowKeys.COUNTERS -> share(key).counters = CountersRow.decode(value);
            case RowKeys.CUTOFFS -> share(key).cutoffs = CutoffsRow.decode(value);
            case RowKeys.ALLOCATION -> share(key).holdings++;
            case RowKeys.HISTORY, RowKeys.PAST_RESERVATION -> share(key).history++;
            case RowKeys.RESERVATION -> {
                share(key).holdings++;
                share(key).reserved.add(RowKeys.unit(key));
            }
            case RowKeys.SEAT -> hasSeats = true;
            default -> {} // Other rows belong to the source cluster's log and are not restored.
        }
    }

    private Share share(byte[] key) {
        Share share = shares.get(RowKeys.instance(key));
        if (share == null) {
            throw new BackupFailure("Segment " + segment + " of the backup has rows of an unknown pool.");
        }
        return share;
    }

    /** Returns the pool summaries by instance number. */
    Map<Integer, Share> shares() {
        return shares;
    }

    /** Visits the allocations, holds and reservations. Every call yields the same rows in the same order. */
    void holdings(RowTaker taker) throws IOException {
        each((kind, key, value) -> {
            if (kind == RowKeys.ALLOCATION) {
                Share share = share(key);
                Cutoff end = end(share, value);
                FormerRow left = end == null
                        ? null
                        : Remains.released(
                                share.entry.spec().terms(),
                                AllocationRow.decode(value),
                                share.reserved.contains(RowKeys.unit(key)),
                                end);
                if (end == null || left != null) {
                    taker.take(RowKeys.instance(key), new RowChange(key, left == null ? value : left.encode()));
                }
            } else if (kind == RowKeys.RESERVATION) {
                taker.take(RowKeys.instance(key), new RowChange(key, value));
            }
        });
    }

    /** Visits the history of allocations and reservations. Every call yields the same rows in the same order. */
    void history(RowTaker taker) throws IOException {
        if (shares.values().stream().allMatch(share -> share.history == 0 && share.cutoffs == CutoffsRow.NONE)) {
            return;
        }
        each((kind, key, value) -> {
            if (kind == RowKeys.HISTORY || kind == RowKeys.PAST_RESERVATION) {
                taker.take(RowKeys.instance(key), new RowChange(key, value));
                return;
            }
            Cutoff end = kind == RowKeys.ALLOCATION ? end(share(key), value) : null;
            AllocationRow row = end == null ? null : AllocationRow.decode(value);
            if (end != null && row != null && row.attachedAtMillis() < end.clockMillis()) {
                int instance = RowKeys.instance(key);
                HistoryRow ended = HistoryRow.of(row, EndReason.GATEWAY_RELEASED, end.clockMillis());
                byte[] name = RowKeys.history(instance, RowKeys.unit(key), end.clockMillis());
                taker.take(instance, new RowChange(name, ended.encode()));
            }
        });
    }

    /** Returns the BNG release that ended this allocation without updating its row, or null if there is none. */
    private static @Nullable Cutoff end(Share share, byte[] value) {
        return share.cutoffs.isHeld(value) || !UnitRow.isAllocation(value)
                ? null
                : share.cutoffs.of(AllocationRow.decode(value));
    }

    /** Visits the bindings of the pool groups whose home is this segment. */
    void claims(RowTaker taker) throws IOException {
        if (hasSeats) {
            each((kind, key, value) -> {
                if (kind == RowKeys.SEAT && SeatKeys.isSeat(key)) {
                    taker.take(SeatKeys.group(key), new RowChange(key, value));
                }
            });
        }
    }
}
