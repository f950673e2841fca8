package io.nexus.statemachine.audit;

import io.nexus.crdt.Digest;
import io.nexus.statemachine.audit.Violation.Kind;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.codec.RestartCodec;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import io.nexus.statemachine.rows.BlockRow;
import io.nexus.statemachine.rows.BlockSummaryRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.ClockRow;
import io.nexus.statemachine.rows.CollisionRow;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import io.nexus.statemachine.rows.HistoryNoteRow;
import io.nexus.statemachine.rows.IdleOptInsRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RecentRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.ReuseWaitRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.rows.TableFailureRow;
import io.nexus.statemachine.rows.TablePageRow;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.IndexRule;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Checks a segment's rows against each other in key order. Not thread-safe. */
final class RowAudit {
    private static final byte[] NO_BYTES = {};

    private final int segment;
    private final StoreSnapshot snapshot;
    private final IndexRule rule;
    private final Findings findings;
    private final HistoryAudit history;
    private final Map<Integer, AuditedPool> pools = new TreeMap<>();
    private Digest expectedIndex = Digest.ZERO;
    private long lastRecent;

    RowAudit(StoreSnapshot snapshot, IndexRule rule, IntConsumer throttle, Findings findings) {
        this.segment = snapshot.position().stream();
        this.snapshot = snapshot;
        this.rule = rule;
        this.findings = findings;
        this.history = new HistoryAudit(new UnitCursor(snapshot, throttle), findings);
    }

    void row(byte[] key, byte[] value) {
        rule.subscriberHash(key, value).ifPresent(hash -> expectedIndex = expectedIndex.plus(digest(hash, key)));
        try {
            checkRow(key, value);
        } catch (MalformedBytesException | IllegalArgumentException e) {
            findings.add(
                    Kind.ROW, "%s cannot be read: %s", HexFormat.of().formatHex(key), String.valueOf(e.getMessage()));
        }
    }

    /** Row kinds not listed here have no cross-row invariants. */
    private void checkRow(byte[] key, byte[] value) {
        switch (RowKeys.kind(key)) {
            case RowKeys.POOL -> pool(key, PoolRow.decode(value));
            case RowKeys.COUNTERS -> {
                AuditedPool pool = poolOf(key);
                if (pool != null) {
                    pool.counters(CountersRow.decode(value));
                }
            }
            case RowKeys.ALLOCATION -> {
                AuditedPool pool = poolOf(key);
                UnitRow row = UnitRow.decode(value);
                if (pool != null) {
                    pool.unit(RowKeys.unit(key), row, findings);
                }
            }
            case RowKeys.RECENT -> {
                RecentRow.decode(value);
                findings.check(
                        RowKeys.seq(key) > lastRecent,
                        Kind.ROW,
                        "change set %d has two deduplication rows",
                        lastRecent);
                lastRecent = RowKeys.seq(key);
            }
            case RowKeys.BLOCK -> {
                AuditedPool pool = poolOf(key);
                if (pool != null) {
                    pool.blocks().block(RowKeys.unit(key), BlockRow.decode(value), findings);
                }
            }
            case RowKeys.BLOCK_SUMMARY -> {
                AuditedPool pool = poolOf(key);
                if (pool != null) {
                    pool.blocks().summary(BlockSummaryRow.decode(value));
                }
            }
            case RowKeys.SYNC -> SyncRow.decode(value);
            case RowKeys.TABLE_PAGE -> TablePageRow.decode(value);
            case RowKeys.AWAITED_TABLES -> AwaitedTablesRow.decode(value);
            case RowKeys.OPT_IN -> OptInRow.decode(value);
            case RowKeys.TABLE_FAILURE -> TableFailureRow.decode(value);
            case RowKeys.IDLE_OPT_INS -> IdleOptInsRow.decode(value);
            case RowKeys.REUSE_WAIT -> ReuseWaitRow.decode(value);
            case RowKeys.LEARNING -> LearningRow.decode(value);
            case RowKeys.BNG -> BngRow.decode(value);
            case RowKeys.EXPIRY_GUARD -> ExpiryGuardRow.decode(value);
            case RowKeys.HISTORY_NOTE -> HistoryNoteRow.decode(value);
            case RowKeys.COLLISION -> CollisionRow.decode(value);
            case RowKeys.RESTARTS -> RestartCodec.decodeRow(value);
            case RowKeys.CLOCK -> ClockRow.decode(value);
            case RowKeys.HISTORY -> history.row(poolOf(key), key, value);
            case RowKeys.RESERVATION -> reservation(key, ReservationRow.decode(value));
            case RowKeys.PAST_RESERVATION -> {
                byte[] current = snapshot.get(RowKeys.reservation(RowKeys.instance(key), RowKeys.unit(key)));
                ReservationRow row = current == null ? null : ReservationRow.decode(current);
                history.reservation(poolOf(key), key, ReservationRow.decode(value), row);
            }
            default -> {}
        }
    }

    private void pool(byte[] key, PoolRow row) {
        PoolEntry entry = row.entry();
        findings.check(
                entry.instance() == RowKeys.instance(key) && entry.segment() == segment,
                Kind.POOL,
                "pool %s of instance %d and segment %d is stored under instance %d of segment %d",
                entry.spec().id(),
                entry.instance(),
                entry.segment(),
                RowKeys.instance(key),
                segment);
        pools.put(RowKeys.instance(key), new AuditedPool(row));
    }

    private void reservation(byte[] key, ReservationRow row) {
        AuditedPool pool = poolOf(key);
        if (pool != null) {
            long unit = RowKeys.unit(key);
            byte[] unitRow = snapshot.get(RowKeys.allocation(RowKeys.instance(key), unit));
            pool.reservation(unit, row, unitRow == null ? null : UnitRow.decode(unitRow), findings);
        }
    }

    private @Nullable AuditedPool poolOf(byte[] key) {
        AuditedPool pool = pools.get(RowKeys.instance(key));
        if (pool == null) {
            findings.add(Kind.POOL, "row %s belongs to no pool", HexFormat.of().formatHex(key));
        }
        return pool;
    }

    /** Runs the checks that need all rows. Call after the last row. */
    void end() {
        Map<String, List<PoolEntry>> spaces = new TreeMap<>();
        for (AuditedPool pool : pools.values()) {
            pool.end(findings);
            if (!pool.isSealed()) {
                spaces.computeIfAbsent(pool.entry().spec().space(), space -> new ArrayList<>())
                        .add(pool.entry());
            }
        }
        spaces.values().forEach(this::checkOverlaps);
    }

    /** Ignores addresses that a shrinking pool gives up: another pool may get them before this segment is updated. */
    private void checkOverlaps(List<PoolEntry> space) {
        space.sort(Comparator.comparing(
                        (PoolEntry pool) -> pool.spec().stayingAddresses().first())
                .thenComparing(pool -> pool.spec().staying()));
        PoolEntry before = null;
        for (PoolEntry pool : space) {
            AddressRange addresses = pool.spec().stayingAddresses();
            if (before != null && before.spec().stayingAddresses().overlaps(addresses)) {
                findings.add(
                        Kind.OVERLAP,
                        "pools %s and %s of space %s overlap in %s",
                        before.spec().id(),
                        pool.spec().id(),
                        pool.spec().space(),
                        addresses.intersection(before.spec().stayingAddresses()));
            } else {
                before = pool; // advance only without an overlap, because the wider pool may contain further pools
            }
        }
    }

    /* --------------- results --------------- */

    Map<Integer, AuditedPool> pools() {
        return pools;
    }

    long historyRows() {
        return history.rows();
    }

    /** Returns the digest of the index entries that the rows require. */
    Digest expectedIndex() {
        return expectedIndex;
    }

    static Digest digest(long hash, byte[] key) {
        return Digest.of(
                ByteBuffer.allocate(Long.BYTES + key.length)
                        .putLong(hash)
                        .put(key)
                        .array(),
                NO_BYTES);
    }
}
