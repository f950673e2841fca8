package io.nexus.cluster.membership;

import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.storage.CommitListener;
import io.nexus.statemachine.storage.NodeRows;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.Recount;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.SegmentStore;
import io.nexus.statemachine.storage.StoreFigures;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A store of positions, and of the plan's row. */
public final class FakeStore implements NodeStore {
    private final Map<Integer, Segment> segments = new ConcurrentHashMap<>();

    public void at(int segment, int incarnation, long seq) {
        segment(segment).position = new Position(segment, incarnation, 1, seq, 1, seq, 0, new Digest(0, 0), 0);
    }

    public void planRow(ClusterPlan plan, long seq) {
        segment(0).row = PlanCodec.encode(plan);
        at(0, 1, seq);
    }

    @Override
    public Segment segment(int segment) {
        return segments.computeIfAbsent(segment, Segment::new);
    }

    @Override
    public void flush() {}

    @Override
    public void holdings(long subscriberHash, HoldingVisitor visitor) {}

    @Override
    public List<Long> subscriberHashes(long from, int max) {
        return List.of();
    }

    @Override
    public long rareMark() {
        return 0;
    }

    @Override
    public NodeRows cached() {
        return this;
    }

    @Override
    public void listen(CommitListener commits) {}

    @Override
    public StoreFigures figures() {
        return new StoreFigures(0, 0, 0, false);
    }

    @Override
    public void close() {}

    public static final class Segment implements SegmentStore {
        private final int number;
        volatile @Nullable Position position;
        volatile byte @Nullable [] row;

        Segment(int number) {
            this.number = number;
        }

        @Override
        public int segment() {
            return number;
        }

        @Override
        public @Nullable Position position() {
            return position;
        }

        @Override
        public @Nullable Position flushedPosition() {
            return position;
        }

        @Override
        public Position commitStep(io.nexus.crdt.Step step) {
            throw new AssertionError("what is tested here changes no rows");
        }

        @Override
        public Position commit(Position after, List<RowUpdate> updates) {
            throw new AssertionError("what is tested here changes no rows");
        }

        @Override
        public void advance(long term, long index, long clockMillis) {
            throw new AssertionError("what is tested here changes no rows");
        }

        @Override
        public void correct(Recount found, Position at, List<RowChange> changes) {
            throw new AssertionError("what is tested here changes no rows");
        }

        @Override
        public void mendIndex(List<IndexEntry> suspects) {
            throw new AssertionError("what is tested here changes no rows");
        }

        @Override
        public @Nullable StoreSnapshot snapshot() {
            throw new AssertionError("what is tested here changes no rows");
        }

        @Override
        public Install install() {
            throw new AssertionError("what is tested here changes no rows");
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            return Arrays.equals(key, CatalogueKeys.plan()) ? row : null;
        }

        @Override
        public void scan(byte[] prefix, RowVisitor visitor) {}

        @Override
        public void scan(byte[] prefix, byte[] from, RowTaker visitor) {}

        @Override
        public void holdings(long subscriberHash, RowVisitor visitor) {}
    }
}
