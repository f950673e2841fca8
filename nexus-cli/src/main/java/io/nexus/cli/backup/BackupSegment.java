package io.nexus.cli.backup;

import io.nexus.crdt.RowChange;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BindingKeys;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.CutoffsRow.Cutoff;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.IdleOptInsRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads one segment of a backup, pool by pool. A BNG release is applied lazily, so a backup may hold allocations that
 * one has already ended. This class reports those as released at the committed time. Not thread-safe; blocks on disk.
 */
final class BackupSegment {
    private final BackupChain backup;
    private final int segment;
    private final Map<Integer, PoolSummary> summaries = new TreeMap<>();
    private boolean hasBindings;

    /** A summary of one pool instance in the segment. */
    static final class PoolSummary {
        private final PoolEntry entry;
        private final long historyFromMillis;
        private final long backupMillis;
        private CountersRow counters = new CountersRow(0, 0, 0, 0, 0);
        private CutoffsRow cutoffs = CutoffsRow.NONE;
        private final Set<Long> reserved = new HashSet<>();
        private int avoidedLosses;
        private long addressRowCount;
        private long historyRowCount;

        private PoolSummary(PoolRow row, Manifest manifest) {
            Manifest.SegmentPart part = manifest.part(row.entry().segment());
            this.backupMillis = part == null ? 0 : Instant.parse(part.clock()).toEpochMilli();
            this.entry = row.entry();
            this.historyFromMillis = row.historyFromMillis();
        }

        /** Returns the summary of a pool that is in the catalogue but not yet in its segment. */
        static PoolSummary empty(PoolEntry entry, Manifest manifest) {
            return new PoolSummary(new PoolRow(entry, false, 0), manifest);
        }

        /** Returns the latest pool definition that the segment had applied. */
        PoolEntry entry() {
            return entry;
        }

        /** Returns the log time up to which the backup has the writes of the pool. */
        long backupMillis() {
            return backupMillis;
        }

        CountersRow counters() {
            return counters;
        }

        /** Returns the time before which history may be missing despite the retention time, or 0 if none is. */
        long historyFromMillis() {
            return historyFromMillis;
        }

        /** Returns the approximate number of allocation, hold, reservation and block rows. */
        long addressRowCount() {
            return addressRowCount;
        }

        /** See {@link LearningRow#avoidedLosses}. */
        int avoidedLosses() {
            return avoidedLosses;
        }

        long historyRowCount() {
            return historyRowCount;
        }
    }

    /** Receives the rows of a segment. */
    @FunctionalInterface
    interface RowConsumer {
        /**
         * Receives one row.
         *
         * @param instance the instance number of the row's pool or pool group
         */
        void accept(int instance, RowChange row) throws IOException;
    }

    private BackupSegment(BackupChain backup, int segment) {
        this.backup = backup;
        this.segment = segment;
    }

    /** Scans the segment once to summarize its pools. */
    static BackupSegment of(BackupChain backup, int segment) throws IOException {
        BackupSegment result = new BackupSegment(backup, segment);
        result.forEachRow(result::summarize);
        return result;
    }

    private interface Visitor {
        void row(byte kind, byte[] key, byte[] value) throws IOException;
    }

    private void forEachRow(Visitor visitor) throws IOException {
        try (BackupChain.Rows rows = backup.rows(segment)) {
            for (RowChange row = rows.next(); row != null; row = rows.next()) {
                visitor.row(RowKeys.kind(row.key()), row.key(), Objects.requireNonNull(row.value()));
            }
        }
    }

    private void summarize(byte kind, byte[] key, byte[] value) {
        switch (kind) {
            case RowKeys.POOL ->
                summaries.put(RowKeys.instance(key), new PoolSummary(PoolRow.decode(value), backup.manifest()));
            case RowKeys.COUNTERS -> summaryOf(key).counters = CountersRow.decode(value);
            case RowKeys.LEARNING ->
                summaryOf(key).avoidedLosses = LearningRow.decode(value).avoidedLosses();
            case RowKeys.CUTOFFS -> summaryOf(key).cutoffs = CutoffsRow.decode(value);
            case RowKeys.ALLOCATION, RowKeys.BLOCK, RowKeys.OPT_IN -> summaryOf(key).addressRowCount++;
            case RowKeys.HISTORY, RowKeys.HISTORY_NOTE, RowKeys.PAST_RESERVATION -> summaryOf(key).historyRowCount++;
            case RowKeys.RESERVATION -> {
                summaryOf(key).addressRowCount++;
                summaryOf(key).reserved.add(RowKeys.unit(key));
            }
            case RowKeys.IDLE_OPT_INS -> asOptInRows(value).forEach(row -> summaryOf(row.key()).addressRowCount++);
            case RowKeys.GROUP_BINDING -> hasBindings = true;
            default -> {} // Other rows belong to the source cluster's log and are not restored.
        }
    }

    private PoolSummary summaryOf(byte[] key) {
        PoolSummary summary = summaries.get(RowKeys.instance(key));
        if (summary == null) {
            throw new BackupException("Segment " + segment + " of the backup has rows of an unknown pool.");
        }
        return summary;
    }

    /** Returns the pool summaries by instance number. */
    Map<Integer, PoolSummary> summaries() {
        return summaries;
    }

    /** Visits the allocations, holds, reservations, blocks and opted-in BNGs. Every call yields the same rows in the same order. */
    void forEachAddressRow(RowConsumer consumer) throws IOException {
        forEachRow((kind, key, value) -> {
            if (kind == RowKeys.ALLOCATION) {
                PoolSummary summary = summaryOf(key);
                Cutoff release = pendingRelease(summary, value);
                FormerRow holdRow = release == null
                        ? null
                        : ReleasePolicy.released(
                                summary.entry.spec().terms(),
                                AllocationRow.decode(value),
                                summary.reserved.contains(RowKeys.unit(key)),
                                release);
                if (release == null || holdRow != null) {
                    consumer.accept(
                            RowKeys.instance(key), new RowChange(key, holdRow == null ? value : holdRow.encode()));
                }
            } else if (kind == RowKeys.RESERVATION || kind == RowKeys.BLOCK || kind == RowKeys.OPT_IN) {
                consumer.accept(RowKeys.instance(key), new RowChange(key, value));
            } else if (kind == RowKeys.IDLE_OPT_INS) {
                for (RowChange row : asOptInRows(value)) {
                    consumer.accept(RowKeys.instance(row.key()), row);
                }
            }
        });
    }

    /** A restore may put the pools into other segments, so each pool gets its own row for a BNG that has not used it. */
    private List<RowChange> asOptInRows(byte[] idleOptIns) {
        IdleOptInsRow row = IdleOptInsRow.decode(idleOptIns);
        return row.groups().stream()
                .flatMap(group -> group.pools().stream()
                        .filter(summaries::containsKey)
                        .mapToObj(instance -> new RowChange(
                                RowKeys.optIn(instance, row.label()),
                                group.optIn().encode())))
                .toList();
    }

    /** Visits the history of allocations and reservations. Every call yields the same rows in the same order. */
    @SuppressWarnings("ReferenceEquality") // NONE stands for a pool without the row.
    void forEachHistoryRow(RowConsumer consumer) throws IOException {
        if (summaries.values().stream()
                .allMatch(summary -> summary.historyRowCount == 0 && summary.cutoffs == CutoffsRow.NONE)) {
            return;
        }
        forEachRow((kind, key, value) -> {
            if (kind == RowKeys.HISTORY || kind == RowKeys.HISTORY_NOTE || kind == RowKeys.PAST_RESERVATION) {
                consumer.accept(RowKeys.instance(key), new RowChange(key, value));
                return;
            }
            Cutoff release = kind == RowKeys.ALLOCATION ? pendingRelease(summaryOf(key), value) : null;
            AllocationRow row = release == null ? null : AllocationRow.decode(value);
            if (release != null && row != null && row.attachedAtMillis() < release.clockMillis()) {
                int instance = RowKeys.instance(key);
                HistoryRow ended = HistoryRow.of(row, EndReason.GATEWAY_RELEASED, release.clockMillis());
                byte[] historyKey = RowKeys.history(instance, RowKeys.unit(key), release.clockMillis());
                consumer.accept(instance, new RowChange(historyKey, ended.encode()));
            }
        });
    }

    /** Returns the BNG release that ended this allocation without updating its row, or null if there is none. */
    private static @Nullable Cutoff pendingRelease(PoolSummary summary, byte[] value) {
        return summary.cutoffs.isHeld(value) || !UnitRow.isAllocation(value)
                ? null
                : summary.cutoffs.of(AllocationRow.decode(value));
    }

    /** Visits the bindings of the pool groups whose home is this segment. */
    void forEachBinding(RowConsumer consumer) throws IOException {
        if (hasBindings) {
            forEachRow((kind, key, value) -> {
                if (kind == RowKeys.GROUP_BINDING && BindingKeys.isBinding(key)) {
                    consumer.accept(BindingKeys.group(key), new RowChange(key, value));
                }
            });
        }
    }
}
