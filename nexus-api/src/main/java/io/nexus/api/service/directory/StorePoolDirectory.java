package io.nexus.api.service.directory;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.replication.FeedListener;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RestorationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link PoolDirectory} of a running node. It indexes both the catalogue's pools and the pools that each segment
 * has opened, because the two can reach this node in either order.
 *
 * <p>It loads a segment from the store at startup and after a snapshot install, and then applies the segment's change
 * sets. The segments' writer threads update it; any thread may read it.
 */
public final class StorePoolDirectory implements PoolDirectory, FeedListener {
    private static final Logger LOG = LoggerFactory.getLogger(StorePoolDirectory.class);
    private static final List<Byte> KINDS =
            List.of(RowKeys.POOL, RowKeys.COUNTERS, RowKeys.CUTOFFS, RowKeys.RESTORATION);

    private final NodeStore store;
    private final int segments;
    private final Object writing = new Object();
    private final Map<Integer, PoolEntry> catalogue = new ConcurrentHashMap<>();
    private final Map<String, PoolEntry> byId = new ConcurrentSkipListMap<>();
    private final Map<Integer, Opened> opened = new ConcurrentHashMap<>();
    private final Map<Integer, CountersRow> counters = new ConcurrentHashMap<>();
    private final Map<Integer, Long> released =
            new ConcurrentHashMap<>(); // ended by a bulk release of a BNG, but still in the counters
    private final Set<Integer> filling = ConcurrentHashMap.newKeySet(); // pools that are being restored from a backup
    private final Set<Integer> awaited =
            ConcurrentHashMap.newKeySet(); // restored pools that their segments have not opened yet
    private final Map<Integer, PoolEntry> placed = new ConcurrentHashMap<>();
    private final PoolMap map = new PoolMap();
    private final CatalogueDirectory further = new CatalogueDirectory();
    private final PoolFillRates rates = new PoolFillRates();
    private final AllocationRateTracker pace = new AllocationRateTracker(System::nanoTime);
    private volatile CrossingListener crossings = (pool, from, to, use) -> {};

    /**
     * Creates an empty directory; {@link #start} loads it.
     *
     * @param segments the number of segments, without the meta group
     */
    public StorePoolDirectory(NodeStore store, int segments) {
        this.store = store;
        this.segments = segments;
    }

    /** Receives utilization threshold crossings on the segment's writer thread, so it must not block. */
    public interface CrossingListener {
        /**
         * Reports that a pool's utilization has crossed a threshold, in either direction.
         *
         * @param from the highest crossed threshold before the change, in percent; 0 for none
         * @param to the highest crossed threshold after the change
         */
        void crossed(PoolEntry pool, int from, int to, PoolUse use);
    }

    /** Sets the only listener. It does not receive earlier crossings. */
    public void onCrossing(CrossingListener listener) {
        crossings = listener;
    }

    private record Opened(PoolEntry pool, boolean sealed, long size) {}

    /** Loads all segments from the store. Call it before the first change set. Blocks on disk. */
    public void start() {
        for (int segment = META_SEGMENT; segment <= segments; segment++) {
            onInstalled(segment);
        }
    }

    /** Returns the index of the catalogue's pool groups and ISPs. */
    public CatalogueDirectory further() {
        return further;
    }

    /* --------------- reading --------------- */

    @Override
    public @Nullable PoolEntry byId(String poolId) {
        return byId.get(poolId);
    }

    @Override
    public @Nullable PoolEntry byInstance(int instance) {
        Opened known = opened.get(instance);
        return known != null ? known.pool : catalogue.get(instance);
    }

    @Override
    public @Nullable PoolEntry containing(String space, Prefix prefix) {
        return map.newest(space, prefix, pool -> true);
    }

    @Override
    public @Nullable PoolEntry openIn(int segment, String space, Prefix prefix) {
        return map.newest(space, prefix, pool -> {
            Opened known = opened.get(pool.instance());
            return pool.segment() == segment && (known == null || !known.sealed);
        });
    }

    @Override
    public List<PoolEntry> everOverlapping(String space, Prefix prefix) {
        return opened.values().stream()
                .map(Opened::pool)
                .filter(pool -> pool.spec().space().equals(space)
                        && pool.spec().everOwned().overlaps(prefix))
                .toList();
    }

    @Override
    public List<PoolEntry> all() {
        return List.copyOf(byId.values());
    }

    @Override
    public @Nullable PoolUse use(int instance) {
        Opened known = opened.get(instance);
        if (known == null) {
            return null;
        }
        CountersRow row = counters.get(instance);
        return row == null
                ? new PoolUse(0, known.size, known.sealed)
                : new PoolUse(
                        Math.max(0, row.allocated() - released.getOrDefault(instance, 0L)),
                        row.size(),
                        known.sealed,
                        row.resting(),
                        row.crossed(),
                        row.leaving());
    }

    @Override
    public boolean isFilling(@Nullable PoolEntry pool) {
        return pool == null
                ? !filling.isEmpty() || !awaited.isEmpty()
                : filling.contains(pool.instance()) || awaited.contains(pool.instance());
    }

    @Override
    public PoolForecast forecast(int instance) {
        PoolUse use = use(instance);
        return use == null ? PoolForecast.UNKNOWN : rates.forecast(instance, use.size(), System.nanoTime());
    }

    @Override
    public AllocationRateTracker pace() {
        return pace;
    }

    /* --------------- writing --------------- */

    @Override
    public void onStep(Step step) {
        if (step.stream() == META_SEGMENT) {
            further.learn(step.changes());
        }
        for (RowChange change : step.changes()) {
            byte kind = RowKeys.kind(change.key());
            if (kind == RowKeys.COUNTERS || kind == RowKeys.CUTOFFS || kind == RowKeys.RESTORATION) {
                learn(step.stream(), change.key(), change.value()); // the common case, which needs no lock
            } else if (kind == RowKeys.POOL || kind == RowKeys.ENTRY) {
                synchronized (writing) {
                    learn(step.stream(), change.key(), change.value());
                }
                if (kind == RowKeys.POOL) {
                    pace.opened(RowKeys.instance(change.key()));
                }
            }
        }
        pace.countEnds(step);
    }

    /** Replaces the segment's entries with those in the store. Blocks on disk, but reads only pool-level rows. */
    @Override
    public void onInstalled(int segment) {
        SegmentStore rows = store.segment(segment);
        synchronized (writing) {
            if (segment == META_SEGMENT) {
                further.readAnew(rows);
                readCatalogue(rows);
                return;
            }
            forget(segment);
            for (byte kind : KINDS) {
                rows.scan(RowKeys.allOf(kind), (key, value) -> learn(segment, key, value));
            }
        }
    }

    /** Reloads the catalogue. A concurrent reader sees every pool that exists both before and after. */
    private void readCatalogue(SegmentStore rows) {
        Set<Integer> gone = new HashSet<>(catalogue.keySet());
        rows.scan(RowKeys.allOf(RowKeys.ENTRY), (key, value) -> {
            learn(META_SEGMENT, key, value);
            gone.remove(RowKeys.instance(key));
        });
        gone.forEach(instance -> learnEntry(instance, null));
    }

    private void forget(int segment) {
        List<PoolEntry> known = opened.values().stream()
                .map(Opened::pool)
                .filter(pool -> pool.segment() == segment)
                .toList();
        for (PoolEntry pool : known) {
            opened.remove(pool.instance());
            counters.remove(pool.instance());
            released.remove(pool.instance());
            pace.forget(pool.instance());
            filling.remove(pool.instance());
        }
        known.forEach(pool -> place(pool.instance()));
    }

    /**
     * Applies one row; a null value deletes it. An unreadable row is corrupt or comes from a newer version. It is
     * logged and skipped, because it need not stop the node.
     */
    private void learn(int stream, byte[] key, byte @Nullable [] value) {
        try {
            int instance = RowKeys.instance(key);
            switch (RowKeys.kind(key)) {
                case RowKeys.ENTRY -> learnEntry(instance, value);
                case RowKeys.POOL -> learnPool(instance, value);
                case RowKeys.COUNTERS -> learnCounters(instance, value);
                case RowKeys.CUTOFFS -> learnCutoffs(instance, value);
                case RowKeys.RESTORATION -> learnRestoration(instance, value);
                default -> throw new IllegalArgumentException("The key does not belong to a pool row.");
            }
        } catch (RuntimeException e) {
            LOG.atError().addKeyValue("stream", stream).setCause(e).log("Cannot decode a pool row");
        }
    }

    private void learnEntry(int instance, byte @Nullable [] value) {
        if (value == null) {
            PoolEntry before = catalogue.remove(instance);
            if (before != null) {
                byId.remove(before.spec().id(), before);
            }
        } else {
            PoolEntry pool = PoolEntryCodec.decode(ByteBuffer.wrap(value));
            catalogue.put(instance, pool);
            byId.put(pool.spec().id(), pool);
        }
        place(instance);
    }

    private void learnPool(int instance, byte @Nullable [] value) {
        if (value == null) {
            opened.remove(instance);
        } else {
            PoolRow row = PoolRow.decode(value);
            Opened before = opened.get(instance);
            long size = before != null && before.pool.equals(row.entry())
                    ? before.size
                    : AddressPlan.of(row.entry().spec()).allocatable();
            if (before == null && row.entry().returning() && !row.sealed()) {
                filling.add(instance); // until the restoration row that follows reports the stage
            }
            opened.put(instance, new Opened(row.entry(), row.sealed(), size));
            boolean isOtherPart = before != null
                    && !before.pool
                            .spec()
                            .stayingAddresses()
                            .equals(row.entry().spec().stayingAddresses());
            if (row.sealed() || isOtherPart) {
                rates.forget(instance);
            }
        }
        place(instance);
    }

    private void learnCounters(int instance, byte @Nullable [] value) {
        if (value == null) {
            counters.remove(instance);
            rates.forget(instance);
            pace.forget(instance);
            return;
        }
        CountersRow row = CountersRow.decode(value);
        CountersRow before = counters.put(instance, row);
        if (filling.contains(instance)) { // restored allocations are not new ones
            rates.forget(instance);
            pace.level(instance, row.allocated());
        } else {
            rates.observe(instance, row.allocated() - row.leaving(), System.nanoTime());
            pace.allocated(instance, row.allocated());
        }
        Opened known = opened.get(instance);
        PoolUse use = use(instance);
        if (before != null && before.crossed() != row.crossed() && known != null && use != null) {
            crossings.crossed(known.pool, before.crossed(), row.crossed(), use);
        }
    }

    private void learnCutoffs(int instance, byte @Nullable [] value) {
        if (value == null) {
            released.remove(instance);
        } else {
            released.put(instance, CutoffsRow.decode(value).left());
        }
    }

    private void learnRestoration(int instance, byte @Nullable [] value) {
        boolean isFilling =
                value != null && RestorationRow.decode(value).restoration().stage() == Restoration.Stage.FILLING;
        if (isFilling) {
            filling.add(instance);
        } else {
            filling.remove(instance);
        }
    }

    /**
     * Updates the address index for one pool. The index holds the pools that are open in their segments, and the
     * catalogue's pools, which a segment may open at any moment.
     */
    private void place(int instance) {
        Opened known = opened.get(instance);
        PoolEntry entry = catalogue.get(instance);
        if (known == null && entry != null && entry.returning()) {
            awaited.add(instance);
        } else {
            awaited.remove(instance);
        }
        PoolEntry wanted = known != null && !known.sealed ? known.pool : entry;
        PoolEntry before = wanted == null ? placed.remove(instance) : placed.put(instance, wanted);
        if (Objects.equals(before, wanted)) {
            return;
        }
        if (before != null) {
            map.remove(before);
        }
        if (wanted != null) {
            map.put(wanted);
        }
    }
}
