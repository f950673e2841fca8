package io.nexus.server.service.directory;

import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.IdleOptInsRow;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The RADIUS BNGs whose session tables each pool expects. The segments' writer threads update it; any thread may read it. */
final class OptInDirectory {
    private final Map<Integer, Map<byte[], OptInRow>> byInstance = new ConcurrentHashMap<>();
    private final Map<Integer, Map<byte[], IdleOptInsRow>> idleBySegment = new ConcurrentHashMap<>();

    /** Returns the pool's opt-ins in the order of their labels. */
    List<OptInRow> of(PoolEntry pool) {
        List<OptInRow> found = new ArrayList<>(
                byInstance.getOrDefault(pool.instance(), Map.of()).values());
        for (IdleOptInsRow row :
                idleBySegment.getOrDefault(pool.segment(), Map.of()).values()) {
            OptInRow idle = row.in(pool.instance());
            if (idle != null) {
                found.add(idle);
            }
        }
        found.sort(Comparator.comparing(OptInRow::label));
        return found;
    }

    /** Applies an OPT_IN or IDLE_OPT_INS row; a null value deletes it. */
    void apply(int segment, byte[] key, byte @Nullable [] value) {
        if (RowKeys.kind(key) == RowKeys.OPT_IN) {
            rowsOf(byInstance, RowKeys.instance(key))
                    .compute(key, (same, before) -> value == null ? null : OptInRow.decode(value));
        } else {
            rowsOf(idleBySegment, segment)
                    .compute(key, (same, before) -> value == null ? null : IdleOptInsRow.decode(value));
        }
    }

    private static <R> Map<byte[], R> rowsOf(Map<Integer, Map<byte[], R>> all, int number) {
        return all.computeIfAbsent(number, same -> new ConcurrentSkipListMap<>(Arrays::compareUnsigned));
    }

    void forgetPool(int instance) {
        byInstance.remove(instance);
    }

    void forgetSegment(int segment) {
        idleBySegment.remove(segment);
    }
}
