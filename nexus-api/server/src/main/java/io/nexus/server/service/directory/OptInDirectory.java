package io.nexus.server.service.directory;

import io.nexus.statemachine.rows.IdleOptInsRow;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.TableFailureRow;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The RADIUS BNGs whose session tables each pool expects, and the failures of those tables. The segments' writer threads update it; any thread may read it. */
final class OptInDirectory {
    private final Map<Integer, Map<byte[], OptInRow>> byInstance = new ConcurrentHashMap<>();
    private final Map<Integer, Map<byte[], IdleOptInsRow>> idleBySegment = new ConcurrentHashMap<>();
    private final Map<Integer, Map<byte[], TableFailureRow>> failuresBySegment = new ConcurrentHashMap<>();

    List<OptInRow> own(int instance) {
        return List.copyOf(byInstance.getOrDefault(instance, Map.of()).values());
    }

    Collection<IdleOptInsRow> idle(int segment) {
        return Collections.unmodifiableCollection(
                idleBySegment.getOrDefault(segment, Map.of()).values());
    }

    List<TableFailureRow> failures() {
        return failuresBySegment.values().stream()
                .flatMap(rows -> rows.values().stream())
                .toList();
    }

    /** Applies an OPT_IN, IDLE_OPT_INS or TABLE_FAILURE row; a null value deletes it. */
    void apply(int segment, byte[] key, byte @Nullable [] value) {
        if (RowKeys.kind(key) == RowKeys.OPT_IN) {
            rowsOf(byInstance, RowKeys.instance(key))
                    .compute(key, (same, before) -> value == null ? null : OptInRow.decode(value));
        } else if (RowKeys.kind(key) == RowKeys.TABLE_FAILURE) {
            rowsOf(failuresBySegment, segment)
                    .compute(key, (same, before) -> value == null ? null : TableFailureRow.decode(value));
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
        failuresBySegment.remove(segment);
    }
}
