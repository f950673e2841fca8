package io.nexus.statemachine.storage;

import io.nexus.crdt.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** A copy that nobody changes. */
final class HeapSnapshot implements SegmentStore.StoreSnapshot {
    private final HeapRows state;
    private final IndexRule rule;

    HeapSnapshot(HeapRows state, IndexRule rule) {
        this.state = state;
        this.rule = rule;
    }

    @Override
    public Position position() {
        return Objects.requireNonNull(state.position);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        byte[] value = state.rows.get(key);
        return value == null ? null : value.clone();
    }

    @Override
    public void scan(byte[] prefix, RowVisitor visitor) {
        HeapRows.visit(state.startingWith(prefix), visitor);
    }

    @Override
    public void scan(byte[] prefix, byte[] from, RowTaker visitor) {
        HeapRows.visit(state.startingWith(prefix), from, visitor);
    }

    @Override
    public void holdings(long subscriberHash, RowVisitor visitor) {
        HeapRows.visit(state.held(rule, subscriberHash), visitor);
    }

    @Override
    public void scanRange(byte[] from, byte[] to, RowVisitor visitor) {
        HeapRows.visit(
                to.length == 0 ? state.rows.tailMap(from, true) : state.rows.subMap(from, true, to, false), visitor);
    }

    @Override
    public Recount recount(IntConsumer pace, RowVisitor also) {
        RowTotals tally = new RowTotals(rule, null);
        long bytes = 0;
        for (var row : state.rows.entrySet()) {
            tally.add(row.getKey(), row.getValue());
            int size = row.getKey().length + row.getValue().length;
            bytes += size;
            pace.accept(size);
            also.row(row.getKey().clone(), row.getValue().clone());
        }
        return tally.recounted(position(), state.rows.size(), bytes);
    }

    /** It has no index of its own: what the rows should have. */
    @Override
    public void scanIndex(IntConsumer pace, SegmentStore.IndexVisitor visitor) {
        TreeMap<Long, List<byte[]>> byHash = new TreeMap<>(Long::compareUnsigned);
        state.rows.forEach((key, value) -> rule.subscriberHash(key, value)
                .ifPresent(hash ->
                        byHash.computeIfAbsent(hash, h -> new ArrayList<>()).add(key.clone())));
        byHash.forEach((hash, keys) -> keys.forEach(key -> visitor.entry(hash, key)));
    }

    @Override
    public boolean isIndexed(long subscriberHash, byte[] key) {
        byte[] value = state.rows.get(key);
        return value != null && rule.subscriberHash(key, value).equals(OptionalLong.of(subscriberHash));
    }

    @Override
    public void close() {
        // The rows are the garbage collector's.
    }
}
