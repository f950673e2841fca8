package io.nexus.server.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Who had what in each segment after each of its steps, read off the rows that the logs made. */
final class LifeTruth {
    private final NodeStore authority;
    /** By segment, then seq. */
    private final List<List<Set<Has>>> history = new ArrayList<>();

    record Has(String subscriber, String pool, int instance, Prefix prefix, int generation) {
        static Has of(Allocation allocation) {
            return new Has(
                    allocation.holder().subscriber(),
                    allocation.poolId(),
                    allocation.instance(),
                    allocation.prefix(),
                    allocation.generation());
        }
    }

    LifeTruth(NodeStore authority, int segments) {
        this.authority = authority;
        for (int segment = 0; segment <= segments; segment++) {
            history.add(new ArrayList<>(List.of(Set.of())));
        }
    }

    /** The segment's rows changed; whatever happened, nobody has what somebody else has. */
    void changed(int segment) {
        history.get(segment).add(segment == 0 ? Set.of() : read(authority.segment(segment)));
        Map<Prefix, Has> holders = new HashMap<>();
        for (Has has : now()) {
            Has other = holders.put(has.prefix, has);
            assertThat(other).as("%s has it too", has).isNull();
        }
    }

    private static Set<Has> read(Rows rows) {
        Map<Integer, PoolEntry> pools = new HashMap<>();
        rows.scan(RowKeys.allOf(RowKeys.POOL), (key, value) -> {
            PoolEntry pool = PoolRow.decode(value).entry();
            pools.put(pool.instance(), pool);
        });
        Set<Has> found = new HashSet<>();
        rows.scan(RowKeys.allOf(RowKeys.ALLOCATION), (key, value) -> {
            if (UnitRow.decode(value) instanceof AllocationRow row) {
                found.add(Has.of(row.toAllocation(pools.get(RowKeys.instance(key)), RowKeys.unit(key))));
            }
        });
        return found;
    }

    Set<Has> at(int segment, long seq) {
        return history.get(segment).get((int) seq);
    }

    /** In all segments, as of their last steps. */
    List<Has> now() {
        List<Has> all = new ArrayList<>();
        history.forEach(steps -> all.addAll(steps.get(steps.size() - 1)));
        return all;
    }
}
