package io.nexus.server.service.bng;

import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.IdleOptInsRow;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.TableFailureRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A RADIUS BNG that is opted in, or whose table has failed, summed over the pools that the caller may see.
 *
 * @param optIns empty if no table of the BNG has been accepted
 * @param failure the last one, which may be older than the last table
 */
public record TableSender(
        String label, List<OptIn> optIns, @Nullable TableFailureRow failure) {
    /** An opt-in that one or more pools share. They are listed only on demand, because there may be hundreds for every BNG. */
    public record OptIn(OptInRow row, Supplier<Stream<OptInStatus>> pools) {
        Stream<OptInStatus> overduePools(long nowMillis) {
            return row.isOverdue(nowMillis)
                    ? pools.get().filter(pool -> pool.isOverdue(row, nowMillis))
                    : Stream.empty();
        }
    }

    /** Returns the BNGs by their labels, in that order. The cost grows with the stored rows, and not with BNGs times pools. */
    public static Map<String, TableSender> all(PoolDirectory directory, long nowMillis) {
        Map<String, List<OptIn>> optIns = new HashMap<>();
        Map<Integer, OptInStatus> pools = new HashMap<>();
        List<PoolEntry> entries = directory.all();
        for (PoolEntry entry : entries) {
            OptInStatus pool = OptInStatus.withoutIdleBngs(entry, directory);
            pools.put(entry.instance(), pool);
            pool.bngs().forEach(row -> add(optIns, new OptIn(row, () -> Stream.of(pool))));
        }
        List<IdleOptInsRow.Group> groups = entries.stream()
                .map(PoolEntry::segment)
                .distinct()
                .flatMap(segment -> directory.idleOptIns(segment).stream())
                .flatMap(row -> row.groups().stream())
                .toList();
        for (IdleOptInsRow.Group group : groups) {
            OptIn idle = new OptIn(
                    group.optIn(),
                    () -> group.pools().stream().mapToObj(pools::get).filter(Objects::nonNull));
            if (idle.pools.get().findAny().isPresent()) {
                add(optIns, idle);
            }
        }
        Map<String, TableSender> senders = new TreeMap<>();
        optIns.forEach((label, rows) -> senders.put(label, new TableSender(label, rows, null)));
        directory.tableFailures().stream()
                .filter(failure -> pools.containsKey(failure.instance()))
                .filter(failure -> optIns.containsKey(failure.label()) || failure.isRecent(nowMillis))
                .sorted(Comparator.comparingLong(TableFailureRow::atMillis))
                .forEach(failure -> senders.put(
                        failure.label(),
                        new TableSender(failure.label(), optIns.getOrDefault(failure.label(), List.of()), failure)));
        return senders;
    }

    private static void add(Map<String, List<OptIn>> byLabel, OptIn optIn) {
        byLabel.computeIfAbsent(optIn.row.label(), label -> new ArrayList<>()).add(optIn);
    }

    /** Returns when the last table that any pool has counted was begun, or 0 if there is none. */
    public long lastTableMillis() {
        return optIns.stream()
                .mapToLong(each -> each.row.lastBegunMillis())
                .max()
                .orElse(0);
    }

    /** Returns the period that the last table has stated or, if there is none, the last failure. */
    public long periodMillis() {
        return optIns.stream()
                .map(OptIn::row)
                .max(Comparator.comparingLong(OptInRow::heardMillis))
                .map(OptInRow::periodMillis)
                .orElse(failure == null ? 0 : failure.periodMillis());
    }

    /** True if any pool has missed three tables. */
    public boolean isOverdue(long nowMillis) {
        return optIns.stream()
                .anyMatch(each -> each.overduePools(nowMillis).findAny().isPresent());
    }
}
