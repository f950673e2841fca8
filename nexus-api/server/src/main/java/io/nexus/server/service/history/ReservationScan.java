package io.nexus.server.service.history;

import io.nexus.server.service.history.UnitReader.Reservation;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads a pool's first reservations in address order, at a cost that does not depend on how many others the pool has. The rows
 * are sorted by unit number, which is not the order of the addresses in a pool that has grown downwards. Each prefix is one range
 * of units, however, so the scan halves the pool until a prefix has few enough rows to sort.
 *
 * @param mayContain false for a prefix that contains no wanted reservation
 * @param limit the most reservations to return; without a limit, one scan reads all rows, so that they are consistent
 */
public record ReservationScan(Predicate<Prefix> mayContain, int limit) {
    public static final ReservationScan ALL = new ReservationScan(prefix -> true, Integer.MAX_VALUE);

    private static final int SORTED_ROWS_MAX = 64;

    /** Blocks on disk. */
    List<Reservation> read(Rows rows, int instance, PoolSpec spec) {
        List<Reservation> found = new ArrayList<>();
        collect(rows, instance, spec, 0, AddressPlan.unitCount(spec), found);
        return found;
    }

    /** Adds the reservations of one prefix, which has {@code count} units from {@code first} on. */
    private void collect(Rows rows, int instance, PoolSpec spec, long first, long count, List<Reservation> found) {
        Prefix start = AddressPlan.prefix(spec, first);
        int length = start.length() - Long.numberOfTrailingZeros(count);
        if (found.size() == limit || !mayContain.test(Prefix.masked(start.family(), start.hi(), start.lo(), length))) {
            return;
        }
        int rowsMax = limit == Integer.MAX_VALUE ? limit : SORTED_ROWS_MAX;
        List<Reservation> inPrefix = new ArrayList<>();
        rows.scan(RowKeys.reservationsOf(instance), RowKeys.reservation(instance, first), (key, value) -> {
            long unit = RowKeys.unit(key);
            if (unit >= first + count) {
                return false;
            }
            inPrefix.add(new Reservation(AddressPlan.prefix(spec, unit), ReservationRow.decode(value)));
            return inPrefix.size() <= rowsMax;
        });
        if (inPrefix.size() > rowsMax) {
            Stream.of(first, first + count / 2)
                    .sorted(Comparator.comparing(half -> AddressPlan.prefix(spec, half)))
                    .forEachOrdered(half -> collect(rows, instance, spec, half, count / 2, found));
        } else {
            inPrefix.stream()
                    .filter(each -> mayContain.test(each.prefix()))
                    .sorted(Comparator.comparing(Reservation::prefix))
                    .limit((long) limit - found.size())
                    .forEachOrdered(found::add);
        }
    }
}
