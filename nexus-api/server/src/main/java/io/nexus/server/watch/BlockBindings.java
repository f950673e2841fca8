package io.nexus.server.watch;

import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.BlockRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Turns the rows of {@linkplain BlockLayout blocks} into watched values. A <em>binding</em> is the prefix of a bound block with
 * the gateway id of its BNG. A row lacks the prefix, and the pool may have another block length when a watcher resumes, so the
 * {@link ChangeRing} stores bindings in place of rows. Stateless.
 */
final class BlockBindings {
    private BlockBindings() {}

    /**
     * Returns the bindings that a commit changes, under the keys of their rows. A change of the lease counts is not among them.
     *
     * @param pools has not processed this commit yet
     */
    static List<RowUpdate> changedBy(List<RowUpdate> commit, PoolDirectory pools) {
        Map<Integer, RowUpdate> poolRows = new HashMap<>();
        for (RowUpdate update : commit) {
            if (RowKeys.kind(update.key()) == RowKeys.POOL) {
                poolRows.put(RowKeys.instance(update.key()), update);
            }
        }
        List<RowUpdate> changed = new ArrayList<>();
        for (RowUpdate update : commit) {
            byte[] key = update.key();
            if (RowKeys.kind(key) != RowKeys.BLOCK) {
                continue;
            }
            RowUpdate poolRow = poolRows.get(RowKeys.instance(key));
            if (poolRow == null && gateway(update.before()).equals(gateway(update.after()))) {
                continue;
            }
            PoolEntry known = pools.byInstance(RowKeys.instance(key));
            byte[] before = encode(ofRow(poolRow == null ? known : pool(poolRow.before()), key, update.before()));
            byte[] after = encode(ofRow(poolRow == null ? known : pool(poolRow.after()), key, update.after()));
            if (!Arrays.equals(before, after)) {
                // The two bindings may have different prefixes, and so different keys for a watcher.
                if (before != null) {
                    changed.add(new RowUpdate(key, before, null));
                }
                if (after != null) {
                    changed.add(new RowUpdate(key, null, after));
                }
            }
        }
        return changed;
    }

    /** Returns the binding in a row, or null if the block is not bound. */
    static Watched.@Nullable BoundBlock ofRow(@Nullable PoolEntry pool, byte[] key, byte @Nullable [] row) {
        String gateway = gateway(row);
        BlockLayout layout = pool == null || gateway.isEmpty() ? null : BlockLayout.of(pool.spec());
        return pool == null || layout == null
                ? null
                : new Watched.BoundBlock(pool, layout.prefix(RowKeys.unit(key)).toString(), gateway);
    }

    /** Decodes a value of {@link #changedBy}. */
    static Watched.@Nullable BoundBlock decode(PoolEntry pool, byte @Nullable [] binding) {
        if (binding == null) {
            return null;
        }
        ByteReader in = new ByteReader(binding);
        return new Watched.BoundBlock(pool, in.string(), in.string());
    }

    private static byte @Nullable [] encode(Watched.@Nullable BoundBlock block) {
        return block == null
                ? null
                : new ByteWriter()
                        .string(block.prefix())
                        .string(block.gateway())
                        .toByteArray();
    }

    private static String gateway(byte @Nullable [] row) {
        return row == null ? "" : BlockRow.decode(row).gateway();
    }

    private static @Nullable PoolEntry pool(byte @Nullable [] row) {
        return row == null ? null : PoolRow.decode(row).entry();
    }
}
