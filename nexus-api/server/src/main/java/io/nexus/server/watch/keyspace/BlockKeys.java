package io.nexus.server.watch.keyspace;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.nexus.cluster.error.Problem;
import io.nexus.server.watch.keyspace.Subtree.Child;
import io.nexus.server.watch.keyspace.Subtree.Page;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.BlockRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.SegmentStore;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys {@code /nexus/pools/{pool}/blocks/{prefix}}. A {@linkplain BlockLayout block} has a key while it is bound, also
 * while its pool is paused, so the keys do not say what a BNG may announce. Stateless; reads block on disk.
 */
public final class BlockKeys {
    public static final String DIRECTORY = "blocks";

    private BlockKeys() {}

    /** Returns the value of a key. It has no lease counts, so it changes only with the binding. */
    public static JsonNode json(PoolEntry pool, String prefix, String gateway) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("prefix", prefix)
                .put("pool_id", pool.spec().id())
                .put("space", pool.spec().space())
                .put("gateway_id", gateway);
    }

    /**
     * Parses the path elements after {@code blocks}. The prefix's slash need not be percent-encoded.
     *
     * @param field the request field to name in errors
     */
    public static Prefix prefix(String field, List<String> elements) {
        Parsed<Prefix> prefix = AddressText.parsePrefix(String.join("/", elements));
        if (!prefix.isOk()) {
            throw Problem.field(
                            field,
                            "The key does not end with the prefix of a block: %s",
                            String.valueOf(prefix.problem()))
                    .exception();
        }
        return prefix.get();
    }

    static @Nullable JsonNode get(SegmentStore segment, PoolEntry pool, Prefix prefix) {
        try (StoreSnapshot rows = segment.snapshot()) {
            BlockLayout layout = layout(rows, pool);
            OptionalLong unit = layout == null ? OptionalLong.empty() : layout.block(prefix);
            byte[] row =
                    rows == null || unit.isEmpty() ? null : rows.get(RowKeys.block(pool.instance(), unit.getAsLong()));
            String gateway = row == null ? "" : BlockRow.decode(row).gateway();
            return gateway.isEmpty() ? null : json(pool, prefix.toString(), gateway);
        }
    }

    /** @param token the first unit of the page, or "" for the first page */
    static Page list(SegmentStore segment, PoolEntry pool, String token, int max) {
        long from = token.isEmpty() ? 0 : token.matches("\\d{1,10}") ? Long.parseLong(token) : Long.MAX_VALUE;
        if (from > RowKeys.UNIT_MAX) {
            throw Problem.field("page_token", "The value is not a page token.").exception();
        }
        List<Child> children = new ArrayList<>();
        AtomicReference<@Nullable String> next = new AtomicReference<>();
        try (StoreSnapshot rows = segment.snapshot()) {
            BlockLayout layout = layout(rows, pool);
            if (rows != null && layout != null) {
                rows.scan(RowKeys.blocksOf(pool.instance()), RowKeys.block(pool.instance(), from), (key, value) -> {
                    BlockRow row = BlockRow.decode(value);
                    if (row.isBound() && children.size() == max) {
                        next.set(Long.toString(RowKeys.unit(key)));
                    } else if (row.isBound()) {
                        String prefix = layout.prefix(RowKeys.unit(key)).toString();
                        children.add(Child.leaf(prefix, json(pool, prefix, row.gateway())));
                    }
                    return next.get() == null;
                });
            }
        }
        return new Page(children, next.get(), Set.of(META_SEGMENT, pool.segment()));
    }

    /** Returns the layout that the snapshot's rows have. The catalogue may have another block length already. */
    private static @Nullable BlockLayout layout(@Nullable StoreSnapshot rows, PoolEntry pool) {
        byte[] row = rows == null ? null : rows.get(RowKeys.pool(pool.instance()));
        return row == null ? null : BlockLayout.of(PoolRow.decode(row).entry().spec());
    }
}
