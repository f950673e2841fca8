package io.nexus.statemachine.storage;

import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.rows.RowKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A store in the heap for tests, held by the same contract test as the one on RocksDB. It can crash: what was not
 * flushed is gone. Thread-safe; everything happens under one lock, visitors run outside.
 */
public final class InMemoryNodeStore implements NodeStore {
    /** The rows that a test's pool directory reads for each command. A running node's directory answers from the heap. */
    private static final List<Byte> DIRECTORY_KINDS =
            List.of(RowKeys.POOL, RowKeys.COUNTERS, RowKeys.BNG, RowKeys.BLOCK_SUMMARY, RowKeys.RECOVERY);

    private final IndexRule rule;
    private final AtomicInteger cachedReads = new AtomicInteger();
    private final AtomicInteger reads = new AtomicInteger();
    private final Object lock = new Object();
    private final Map<Integer, Segment> segments = new TreeMap<>();
    private boolean broken;
    private boolean closed;
    private long writes;
    private int flushes;
    private int crashes;
    private volatile CommitListener listener = (after, updates) -> {};

    public InMemoryNodeStore(IndexRule rule) {
        this.rule = rule;
    }

    /* --------------- for tests --------------- */

    /** Loses everything since the last flush, in all segments, and ends installs; the objects stay usable. */
    public void crash() {
        synchronized (lock) {
            crashes++;
            for (Segment segment : segments.values()) {
                segment.state = segment.durable.copy();
                segment.installing = false;
            }
            broken = false;
        }
    }

    /** From now on every write and flush fails, until a crash. */
    public void breakDown() {
        synchronized (lock) {
            broken = true;
        }
    }

    /** Silent damage: the row changes, or goes, and nothing else does. */
    public void damage(int segment, byte[] key, byte @Nullable [] value) {
        synchronized (lock) {
            HeapRows rows = segments.get(segment).state;
            if (value == null) {
                rows.rows.remove(key);
            } else {
                rows.rows.put(key, value);
            }
        }
    }

    /** Returns the reads since the last call, without those of {@link #DIRECTORY_KINDS}. */
    public int drainReads() {
        return reads.getAndSet(0);
    }

    /** Number of flushes so far. */
    public int flushes() {
        synchronized (lock) {
            return flushes;
        }
    }

    /* --------------- store --------------- */

    @Override
    public SegmentStore segment(int segment) {
        synchronized (lock) {
            return segments.computeIfAbsent(segment, Segment::new);
        }
    }

    /** Another one after each write, which is more often than it needs to be. */
    @Override
    public long rareMark() {
        synchronized (lock) {
            byte[] kind = {rule.rareKind()};
            boolean none = segments.values().stream()
                    .allMatch(segment -> segment.state.startingWith(kind).isEmpty());
            return none ? writes : -1;
        }
    }

    @Override
    public NodeRows cached() {
        cachedReads.incrementAndGet();
        return this;
    }

    /** Returns how many reads were restricted to memory. */
    public int cachedReads() {
        return cachedReads.get();
    }

    @Override
    public void flush() {
        synchronized (lock) {
            checkWritable();
            flushes++;
            for (Segment segment : segments.values()) {
                segment.durable = segment.state.copy();
            }
        }
    }

    @Override
    public void holdings(long subscriberHash, HoldingVisitor visitor) {
        reads.incrementAndGet();
        List<Runnable> visits = new ArrayList<>();
        synchronized (lock) {
            checkOpen();
            for (Segment segment : segments.values()) {
                segment.state
                        .held(rule, subscriberHash)
                        .forEach((key, value) ->
                                visits.add(() -> visitor.row(segment.number, key.clone(), value.clone())));
            }
        }
        visits.forEach(Runnable::run);
    }

    @Override
    public List<Long> subscriberHashes(long from, int max) {
        TreeSet<Long> found = new TreeSet<>(Long::compareUnsigned);
        synchronized (lock) {
            checkOpen();
            for (Segment segment : segments.values()) {
                segment.state.rows.forEach(
                        (key, value) -> rule.subscriberHash(key, value).ifPresent(found::add));
            }
        }
        return found.tailSet(from).stream().limit(max).toList();
    }

    @Override
    public void listen(CommitListener commits) {
        listener = commits;
    }

    @Override
    public StoreFigures figures() {
        synchronized (lock) {
            checkOpen();
            long sum = 0;
            for (Segment segment : segments.values()) {
                for (Map.Entry<byte[], byte[]> row : segment.durable.rows.entrySet()) {
                    sum += row.getKey().length + row.getValue().length;
                }
            }
            return new StoreFigures(sum, 0, 0, false);
        }
    }

    @Override
    public void close() {
        synchronized (lock) {
            closed = true;
        }
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the store is closed");
        }
    }

    private void checkWritable() {
        checkOpen();
        if (broken) {
            throw new StorageFailureException("broken down by the test");
        }
    }

    private final class Segment implements SegmentStore {
        private final int number;
        private HeapRows state = HeapRows.empty();
        private HeapRows durable = HeapRows.empty();
        private boolean installing;

        Segment(int number) {
            this.number = number;
        }

        @Override
        public int segment() {
            return number;
        }

        @Override
        public @Nullable Position position() {
            synchronized (lock) {
                return state.position;
            }
        }

        @Override
        public @Nullable Position flushedPosition() {
            synchronized (lock) {
                return durable.position;
            }
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            synchronized (lock) {
                checkOpen();
                reads.addAndGet(key.length > 0 && DIRECTORY_KINDS.contains(key[0]) ? 0 : 1);
                byte[] value = state.rows.get(key);
                return value == null ? null : value.clone();
            }
        }

        @Override
        public void scan(byte[] prefix, RowVisitor visitor) {
            reads.incrementAndGet();
            Map<byte[], byte[]> found;
            synchronized (lock) {
                checkOpen();
                found = state.startingWith(prefix);
            }
            HeapRows.visit(found, visitor);
        }

        @Override
        public void scan(byte[] prefix, byte[] from, RowTaker visitor) {
            reads.incrementAndGet();
            Map<byte[], byte[]> found;
            synchronized (lock) {
                checkOpen();
                found = state.startingWith(prefix);
            }
            HeapRows.visit(found, from, visitor);
        }

        @Override
        public void holdings(long subscriberHash, RowVisitor visitor) {
            reads.incrementAndGet();
            Map<byte[], byte[]> found;
            synchronized (lock) {
                checkOpen();
                found = state.held(rule, subscriberHash);
            }
            HeapRows.visit(found, visitor);
        }

        @Override
        public Position commit(Position after, List<RowUpdate> updates) {
            synchronized (lock) {
                PositionValidator.checkCommit(number, state.position, after, updates);
                return write(new RowTotals(rule, state.position), updates, tally -> tally.applyTo(after));
            }
        }

        @Override
        public Position commitStep(Step step) {
            return commitStep(step, (after, updates) -> {});
        }

        @Override
        public Position commitStep(Step step, CommitListener listener) {
            synchronized (lock) {
                List<RowUpdate> updates = PositionValidator.updates(step.changes(), this::valuesOf);
                PositionValidator.checkCommit(number, state.position, step.after(), updates);
                Position after =
                        write(new RowTotals(rule, state.position), updates, tally -> tally.verify(step.after()));
                listener.onCommit(after, updates);
                return after;
            }
        }

        @Override
        public void correct(Recount found, Position position, List<RowChange> changes) {
            synchronized (lock) {
                Position here = PositionValidator.checkCorrection(number, state.position, found, position);
                List<RowUpdate> updates = PositionValidator.updates(changes, this::valuesOf);
                write(RowTotals.of(rule, found), updates, tally -> tally.verify(here));
            }
        }

        private List<byte @Nullable []> valuesOf(List<byte[]> keys) {
            List<byte @Nullable []> values = new ArrayList<>();
            for (byte[] key : keys) {
                values.add(state.rows.get(key));
            }
            return values;
        }

        private Position write(RowTotals tally, List<RowUpdate> updates, Function<RowTotals, Position> label) {
            checkWritable();
            writes++;
            for (RowUpdate update : updates) {
                // Stricter than a store on disk can afford to be.
                Invariant.check(
                        Arrays.equals(state.rows.get(update.key()), update.before()),
                        "an update does not know what was before it");
                if (update.before() != null) {
                    tally.remove(update.key(), update.before());
                }
                if (update.after() != null) {
                    tally.add(update.key(), update.after());
                }
            }
            Position position = label.apply(tally);
            for (RowUpdate update : updates) {
                if (update.after() == null) {
                    state.rows.remove(update.key());
                } else {
                    state.rows.put(update.key(), update.after());
                }
            }
            state.position = position;
            listener.onCommit(position, updates);
            return position;
        }

        @Override
        public void advance(long term, long index, long clockMillis) {
            synchronized (lock) {
                checkWritable();
                state.position = PositionValidator.advanced(number, state.position, term, index, clockMillis);
            }
        }

        @Override
        public void mendIndex(List<IndexEntry> suspects) {
            // It has no index of its own.
        }

        @Override
        public @Nullable StoreSnapshot snapshot() {
            synchronized (lock) {
                checkOpen();
                return state.position == null ? null : new HeapSnapshot(state.copy(), rule);
            }
        }

        @Override
        public Install install() {
            synchronized (lock) {
                checkOpen();
                if (installing) {
                    throw new IllegalStateException("segment " + number + " already has an install in progress");
                }
                installing = true;
                return new HeapInstall(this, crashes);
            }
        }
    }

    private final class HeapInstall implements SegmentStore.Install {
        private final Segment segment;
        private final int epoch;
        private final HeapRows fresh = HeapRows.empty();
        private final RowTotals tally = new RowTotals(rule, null);
        private boolean over;

        HeapInstall(Segment segment, int epoch) {
            this.segment = segment;
            this.epoch = epoch;
        }

        @Override
        public void put(byte[] key, byte[] value) {
            synchronized (lock) {
                check();
                if (!fresh.rows.isEmpty() && Arrays.compareUnsigned(fresh.rows.lastKey(), key) >= 0) {
                    throw new IllegalArgumentException("installed rows are not in ascending key order");
                }
                tally.add(key, value);
                fresh.rows.put(key, value);
            }
        }

        @Override
        public void finish(Position position) {
            synchronized (lock) {
                check();
                Position here = PositionValidator.checkInstall(segment.number, segment.state.position, position);
                fresh.position = tally.verify(here);
                segment.state = fresh;
                writes++;
                over = true;
                flush();
            }
        }

        private void check() {
            checkWritable();
            if (over || epoch != crashes) {
                throw new IllegalStateException("the install is over");
            }
        }

        @Override
        public void close() {
            synchronized (lock) {
                over = true;
                if (epoch == crashes) {
                    segment.installing = false;
                }
            }
        }
    }
}
