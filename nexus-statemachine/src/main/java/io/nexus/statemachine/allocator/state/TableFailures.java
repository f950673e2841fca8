package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.rows.TableFailureRow;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Keeps the {@link TableFailureRow}s of one segment within their limits. Single-threaded. */
public final class TableFailures {
    /** Each tenant has its own limit, so that one tenant's failures cannot displace those of another. */
    private static final int ROWS_PER_TENANT_MAX = 1_024;

    private static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(7);

    private final NavigableMap<byte[], TableFailureRow> byKey = new TreeMap<>(Arrays::compareUnsigned);

    /** Stores the failure in place of the previous one. Also removes the expired rows, and the tenant's oldest beyond its limit. */
    public void add(TableFailureRow failure, RowOverlay rows) {
        byKey.remove(failure.key());
        removeIf(row -> failure.atMillis() - row.atMillis() > KEPT_MILLIS, rows);
        List<TableFailureRow> ofTenant = byKey.values().stream()
                .filter(row -> row.tenant() == failure.tenant())
                .toList();
        if (ofTenant.size() >= ROWS_PER_TENANT_MAX) {
            ofTenant.stream()
                    .min(Comparator.comparingLong(TableFailureRow::atMillis))
                    .ifPresent(oldest -> remove(oldest, rows));
        }
        load(failure);
        rows.put(failure.key(), failure.encode());
    }

    public void removeIf(Predicate<TableFailureRow> isMeant, RowOverlay rows) {
        byKey.values().stream().filter(isMeant).toList().forEach(row -> remove(row, rows));
    }

    private void remove(TableFailureRow row, RowOverlay rows) {
        byKey.remove(row.key());
        rows.put(row.key(), null);
    }

    void load(TableFailureRow row) {
        byKey.put(row.key(), row);
    }

    void clear() {
        byKey.clear();
    }
}
