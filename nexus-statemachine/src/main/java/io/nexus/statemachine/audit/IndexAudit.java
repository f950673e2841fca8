package io.nexus.statemachine.audit;

import io.nexus.crdt.Digest;
import io.nexus.statemachine.audit.Violation.Kind;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.IndexRule;
import io.nexus.statemachine.storage.SegmentStore.IndexEntry;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntConsumer;

/**
 * Compares the subscriber index with the rows in both directions: first by digest, then entry by entry if the digests
 * differ. The index groups rows by subscriber, so this class also finds duplicate holders and exceeded limits. Not
 * thread-safe.
 */
final class IndexAudit {
    private static final int DAMAGED_MAX = 1_000;

    private final StoreSnapshot snapshot;
    private final IndexRule rule;
    private final IntConsumer throttle;
    private final Map<Integer, AuditedPool> pools;
    private final Findings findings;
    private final List<IndexEntry> damaged = new ArrayList<>();
    private final List<byte[]> keysOfCurrentHash = new ArrayList<>();
    private Digest sum = Digest.ZERO;
    private long entries;
    private long hash;

    IndexAudit(
            StoreSnapshot snapshot,
            IndexRule rule,
            IntConsumer throttle,
            Map<Integer, AuditedPool> pools,
            Findings findings) {
        this.snapshot = snapshot;
        this.rule = rule;
        this.throttle = throttle;
        this.pools = pools;
        this.findings = findings;
    }

    /**
     * Runs the comparison.
     *
     * @param expected the digest of the index entries that the rows require
     */
    void run(Digest expected) {
        snapshot.scanIndex(throttle, this::entry);
        endOfHash();
        if (!sum.equals(expected)) {
            snapshot.scanIndex(throttle, this::checkEntry);
            snapshot.recount(throttle, this::checkRow);
            findings.check(!damaged.isEmpty(), Kind.INDEX, "the subscriber index has duplicate entries");
        }
    }

    long entries() {
        return entries;
    }

    List<IndexEntry> damaged() {
        return damaged;
    }

    private void entry(long subscriberHash, byte[] key) {
        entries++;
        sum = sum.plus(RowAudit.digest(subscriberHash, key));
        if (subscriberHash != hash) {
            endOfHash();
            hash = subscriberHash;
        }
        keysOfCurrentHash.add(key);
    }

    /* --------------- holders --------------- */

    private void endOfHash() {
        if (keysOfCurrentHash.size() > 1) {
            checkHolders();
        }
        keysOfCurrentHash.clear();
    }

    private void checkHolders() {
        Map<Integer, Set<Identity>> holders = new HashMap<>();
        Map<Integer, Map<String, Integer>> held = new HashMap<>();
        for (byte[] key : keysOfCurrentHash) {
            byte[] value = snapshot.get(key);
            int instance = RowKeys.instance(key);
            AuditedPool pool = pools.get(instance);
            if (value == null || pool == null) {
                continue; // reported by the entry check or the row audit
            }
            try {
                UnitRow row = UnitRow.decode(value);
                findings.check(
                        row.suspicion() != null
                                || holders.computeIfAbsent(instance, i -> new HashSet<>())
                                        .add(row.holder()),
                        Kind.OWNER,
                        "%s holds %s and another unit of the same pool",
                        row.holder().subscriber(),
                        pool.describe(RowKeys.unit(key)));
                // An address that accounting shows in use gets a lease even beyond the limit.
                if (row instanceof AllocationRow lease && lease.usage().binding() == null) {
                    int count = held.computeIfAbsent(instance, i -> new HashMap<>())
                            .merge(row.holder().subscriber(), 1, Integer::sum);
                    findings.check(
                            pool.limit() == 0 || count != pool.limit() + 1,
                            Kind.LIMIT,
                            "%s exceeds the limit of %d allocations in pool %s",
                            row.holder().subscriber(),
                            pool.limit(),
                            pool.entry().spec().id());
                }
            } catch (MalformedBytesException | IllegalArgumentException e) {
                // The row audit has already reported this row.
            }
        }
    }

    /* --------------- entry by entry --------------- */

    private void checkEntry(long subscriberHash, byte[] key) {
        byte[] value = snapshot.get(key);
        OptionalLong correctHash = value == null ? OptionalLong.empty() : rule.subscriberHash(key, value);
        if (!correctHash.equals(OptionalLong.of(subscriberHash))) {
            damaged(subscriberHash, key, "the subscriber index wrongly maps %016x to %s, which is %s");
        }
    }

    private void checkRow(byte[] key, byte[] value) {
        OptionalLong correctHash = rule.subscriberHash(key, value);
        if (correctHash.isPresent() && !snapshot.isIndexed(correctHash.getAsLong(), key)) {
            damaged(correctHash.getAsLong(), key, "the subscriber index has no entry from %016x to %s, which is %s");
        }
    }

    private void damaged(long subscriberHash, byte[] key, String format) {
        byte[] value = snapshot.get(key);
        findings.add(
                Kind.INDEX,
                format,
                subscriberHash,
                HexFormat.of().formatHex(key),
                value == null ? "missing" : "a row of " + subscriber(value));
        if (damaged.size() < DAMAGED_MAX) {
            damaged.add(new IndexEntry(subscriberHash, key.clone()));
        }
    }

    private static String subscriber(byte[] value) {
        try {
            return UnitRow.decode(value).holder().subscriber();
        } catch (MalformedBytesException | IllegalArgumentException e) {
            return "an unknown subscriber";
        }
    }
}
