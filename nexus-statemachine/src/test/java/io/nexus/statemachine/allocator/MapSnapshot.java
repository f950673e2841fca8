package io.nexus.statemachine.allocator;

import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.statemachine.engine.MapRows;
import io.nexus.statemachine.storage.IndexRule;
import io.nexus.statemachine.storage.Recount;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Rows in memory as an auditor reads them, at a position that they add up to; their index is the rule's. */
public record MapSnapshot(MapRows rows, Position position, IndexRule rule) implements SegmentStore.StoreSnapshot {
    private static final byte[] ALL = {};

    @Override
    public byte @Nullable [] get(byte[] key) {
        return rows.get(key);
    }

    @Override
    public void scan(byte[] prefix, RowVisitor visitor) {
        rows.scan(prefix, visitor);
    }

    @Override
    public void scan(byte[] prefix, byte[] from, RowTaker visitor) {
        rows.scan(prefix, from, visitor);
    }

    @Override
    public void holdings(long subscriberHash, RowVisitor visitor) {
        rows.holdings(subscriberHash, visitor);
    }

    @Override
    public void scanRange(byte[] from, byte[] to, RowVisitor visitor) {
        rows.scan(ALL, from, (key, value) -> {
            boolean within = to.length == 0 || Arrays.compareUnsigned(key, to) < 0;
            if (within) {
                visitor.row(key, value);
            }
            return within;
        });
    }

    @Override
    public Recount recount(IntConsumer pace, RowVisitor also) {
        Digest digest = rows.digest();
        long live = rows.live();
        Position here = new Position(
                position.stream(),
                position.incarnation(),
                position.nonce(),
                position.seq(),
                position.term(),
                position.index(),
                position.clockMillis(),
                digest,
                live);
        rows.scan(ALL, also);
        return new Recount(here, rows.size(), 0, digest, live);
    }

    @Override
    public void scanIndex(IntConsumer pace, SegmentStore.IndexVisitor visitor) {
        TreeMap<Long, List<byte[]>> entries = new TreeMap<>(Long::compareUnsigned);
        rows.scan(
                ALL,
                (key, value) -> rule.subscriberHash(key, value)
                        .ifPresent(hash -> entries.computeIfAbsent(hash, h -> new ArrayList<>())
                                .add(key.clone())));
        entries.forEach((hash, keys) -> keys.forEach(key -> visitor.entry(hash, key)));
    }

    @Override
    public boolean isIndexed(long subscriberHash, byte[] key) {
        byte[] value = rows.get(key);
        return value != null && rule.subscriberHash(key, value).equals(OptionalLong.of(subscriberHash));
    }

    @Override
    public void close() {
        // Nothing is held.
    }
}
