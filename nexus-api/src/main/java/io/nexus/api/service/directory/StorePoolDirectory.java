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
 * The pools of the catalogue (stream 0) and those that their segments have opened, kept in memory: read from the store
 * at the start and after an install, then by the steps of every stream. Written by the streams' writers, read by anyone.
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
            new ConcurrentHashMap<>(); // with their gateways, but not in the counters yet
    private final Set<Integer> filling = ConcurrentHashMap.newKeySet(); // come back from a backup
    private final Set<Integer> awaited =
            ConcurrentHashMap.newKeySet(); // the same, and their segments do not know them yet
    private final Map<Integer, PoolEntry> placed = new ConcurrentHashMap<>();
    private final PoolMap map = new PoolMap();
    private final CatalogueDirectory further = new CatalogueDirectory();
    private final PoolFillRates rates = new PoolFillRates();
    private final AllocationRateTracker pace = new AllocationRateTracker(System::nanoTime);
    private volatile CrossingListener crossings = (pool, from, to, use) -> {};

    /** @param segments number of segments, without the meta group */
    public StorePoolDirectory(NodeStore store, int segments) {
        this.store = store;
        this.segments = segments;
    }

    /** Hears of thresholds that were crossed, on the writer's thread: it does not block. */
    public interface CrossingListener {
        /**
         * @param from the highest threshold that counted as crossed before, in percent; 0: none
         * @param to the same from now on
         */
        void crossed(PoolEntry pool, int from, int to, PoolUse use);
    }

    /** There is one; what was crossed before it came it does not hear of. */
    public void onCrossing(CrossingListener listener) {
        crossings = listener;
    }

    private record Opened(PoolEntry pool, boolean sealed, long size) {}

    /** Reads what the store has; before the first step. Blocks on disk. */
    public void start() {
        for (int segment = META_SEGMENT; segment <= segments; segment++) {
            onInstalled(segment);
        }
    }

    /** What else is in the catalogue. */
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
                learn(step.stream(), change.key(), change.value()); // most steps have these only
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

    /** Reads the segment's rows anew, and forgets what came from it before. Blocks on disk, for its pools' rows only. */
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

    /** Whoever lists pools meanwhile misses none that there was before and is now. */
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

    /** A row that cannot be read is of a newer version, or broken: the rest of the node need not stop for that. */
    private void learn(int stream, byte[] key, byte @Nullable [] value) {
        try {
            int instance = RowKeys.instance(key);
            switch (RowKeys.kind(key)) {
                case RowKeys.ENTRY -> learnEntry(instance, value);
                case RowKeys.POOL -> learnPool(instance, value);
                case RowKeys.COUNTERS -> learnCounters(instance, value);
                case RowKeys.CUTOFFS -> learnCutoffs(instance, value);
                case RowKeys.RESTORATION -> learnRestoration(instance, value);
                default -> throw new IllegalArgumentException("no row of a pool");
            }
        } catch (RuntimeException e) {
            LOG.atError().addKeyValue("stream", stream).setCause(e).log("row of a pool is not readable");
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
                filling.add(instance); // until the row that follows says how far it is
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
        if (filling.contains(instance)) { // what comes back from a backup does not begin now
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

    /** On the map are the pools that are open in their segment, and those of the catalogue that may be at any moment. */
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
