package io.nexus.server.watch.keyspace;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cluster.error.Problem;
import io.nexus.server.mapping.ApiV1Json;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolDirectory.PoolUsage;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The subtree {@code /nexus/pools/{pool}/}, with the keys {@code config}, {@code threshold} and {@code bitmap}, and the
 * directory {@link BlockKeys blocks}.
 */
public final class PoolsSubtree implements Subtree {
    /** A bitmap is built from the pool's rows. Reading this many takes about a second. */
    static final int MAX_BITMAP_ROWS = 1 << 20;

    private static final String CONFIG = "config";
    private static final String BITMAP = "bitmap";
    private static final String THRESHOLD = "threshold";

    private final NodeStore store;
    private final PoolDirectory pools;

    public PoolsSubtree(NodeStore store, PoolDirectory pools) {
        this.store = store;
        this.pools = pools;
    }

    @Override
    public String name() {
        return "pools";
    }

    @Override
    public Subtree within(Scope scope) {
        return new PoolsSubtree(store, scope.restrict(pools));
    }

    @Override
    public Value get(List<String> path) {
        boolean isBlock = path.size() > 2 && path.get(1).equals(BlockKeys.DIRECTORY);
        PoolEntry pool = path.size() == 2 || isBlock ? pools.byId(path.get(0)) : null;
        if (pool == null) {
            return new Value(null, Set.of(META_SEGMENT));
        }
        if (isBlock) {
            Prefix block = BlockKeys.prefix("key", path.subList(2, path.size()));
            return new Value(
                    BlockKeys.get(store.segment(pool.segment()), pool, block), Set.of(META_SEGMENT, pool.segment()));
        }
        return switch (path.get(1)) {
            case CONFIG -> new Value(ApiV1Json.pool(pool), Set.of(META_SEGMENT));
            case THRESHOLD -> new Value(threshold(pool), Set.of(META_SEGMENT, pool.segment()));
            case BITMAP -> new Value(bitmap(pool), Set.of(META_SEGMENT, pool.segment()));
            default -> new Value(null, Set.of(META_SEGMENT));
        };
    }

    @Override
    public Page list(List<String> path, String after, int max) {
        if (path.isEmpty()) {
            return ids(pools.all(), after, max);
        }
        boolean isBlocks = path.size() == 2 && path.get(1).equals(BlockKeys.DIRECTORY);
        PoolEntry pool = path.size() == 1 || isBlocks ? pools.byId(path.get(0)) : null;
        if (pool != null && isBlocks) {
            return BlockKeys.list(store.segment(pool.segment()), pool, after, max);
        }
        List<Child> children = new ArrayList<>();
        if (pool != null) {
            children.add(Child.leaf(BITMAP, null));
            if (pool.spec().options().blockLength() != 0) {
                children.add(Child.directory(BlockKeys.DIRECTORY));
            }
            children.add(Child.leaf(CONFIG, ApiV1Json.pool(pool)));
            ObjectNode threshold = threshold(pool);
            if (threshold != null) {
                children.add(Child.leaf(THRESHOLD, threshold));
            }
        }
        return new Page(children, null, Set.of(META_SEGMENT));
    }

    /** Returns the pool's threshold state, or null if it has no thresholds or its usage is unknown. */
    private @Nullable ObjectNode threshold(PoolEntry pool) {
        PoolUsage usage = pools.usage(pool.instance());
        return usage == null || pool.spec().terms().thresholds().percents().isEmpty()
                ? null
                : JsonNodeFactory.instance
                        .objectNode()
                        .put("crossed", usage.crossedThreshold())
                        .put("allocated", usage.allocated())
                        .put("size", usage.size());
    }

    /** Lists the pools as directories, in the order of their ids. */
    static Page ids(List<PoolEntry> all, String after, int max) {
        List<Child> children = new ArrayList<>();
        String last = after;
        for (PoolEntry pool : all) {
            String id = pool.spec().id();
            if (id.compareTo(after) <= 0) {
                continue;
            }
            if (children.size() == max) {
                return new Page(children, last, Set.of(META_SEGMENT));
            }
            children.add(Child.directory(id));
            last = id;
        }
        return new Page(children, null, Set.of(META_SEGMENT));
    }

    private @Nullable ObjectNode bitmap(PoolEntry pool) {
        PoolUsage usage = pools.usage(pool.instance());
        long rowCount = usage == null ? 0 : usage.allocated() + usage.onHold() + usage.suspect();
        if (rowCount > MAX_BITMAP_ROWS) {
            throw Problem.field(
                            "key",
                            "The pool has %d allocated, held or quarantined units, but a bitmap is limited to %d. List"
                                    + " /nexus/allocations/by-pool instead.",
                            rowCount,
                            MAX_BITMAP_ROWS)
                    .exception();
        }
        RoaringBitmap bits = new RoaringBitmap();
        AtomicInteger allocatedCount = new AtomicInteger(); // Avoids recounting the bitmap for each row.
        byte[] prefix = RowKeys.allocationsOf(pool.instance());
        SegmentStore rows = store.segment(pool.segment());
        CutoffsRow cutoffs = CutoffsRow.in(rows, pool.instance()); // Read before the rows it applies to.
        rows.scan(prefix, prefix, (key, value) -> {
            if (cutoffs.isHeld(value)) {
                bits.add((int) RowKeys.unit(key));
                allocatedCount.incrementAndGet();
            }
            return allocatedCount.get() <= MAX_BITMAP_ROWS;
        });
        bits.runOptimize();
        ByteBuffer bytes = ByteBuffer.allocate(bits.serializedSizeInBytes());
        bits.serialize(bytes);
        AddressPlan plan = AddressPlan.of(pool.spec());
        return JsonNodeFactory.instance
                .objectNode()
                .put("format", "roaring-portable")
                .put("bits", Base64.getEncoder().encodeToString(bytes.array()))
                .put("allocated", bits.getLongCardinality())
                .put("size", plan.allocatable())
                .put("units", plan.unitCount())
                .put("unit_zero", plan.prefix(0).toString());
    }
}
