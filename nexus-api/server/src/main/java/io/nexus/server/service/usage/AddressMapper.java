package io.nexus.server.service.usage;

import io.nexus.api.v1.MapCell;
import io.nexus.api.v1.PoolMap;
import io.nexus.server.service.bng.AddressStatusText;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.UnitCounts;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Divides a part of one pool into <em>cells</em>, which are prefixes of equal length, and counts their units by state.
 * The {@link PoolDirectory} counts the states that operators see. A cell's other counts tell soft holds from free units, which only the rows do.
 *
 * <p>Those counts are exact until the mapper has used up its rows. It divides each further cell into {@value #STRIPES}
 * stripes, reads the first {@value #STRIPE_ROWS} rows of each, and extrapolates. For example, if those rows span 32 units
 * of a stripe of 8,192, each stands for 256. Not thread-safe; blocks on disk.
 */
final class AddressMapper {
    private static final int STRIPES = 8;
    private static final int STRIPE_ROWS = 16;

    private final Rows rows;
    private final PoolEntry pool;
    private final PoolDirectory directory;
    private final AddressPlan plan;
    private final CutoffsRow cutoffs;
    private final long nowMillis;
    private int rowsLeft;

    /** What a row says about its unit. An allocated unit can be one that the pool has excluded since. */
    private enum State {
        ALLOCATED,
        ALLOCATED_BUT_EXCLUDED,
        HELD,
        HELD_AND_SUSPECT,
        FREE_BUT_SUSPECT,
        RESERVED
    }

    private interface Classifier {
        /** Returns null if the row does not change the count of its unit. */
        @Nullable
        State of(long unit, byte[] value);
    }

    /** @param exactRows the number of rows to read before estimating */
    AddressMapper(Rows rows, PoolEntry pool, PoolDirectory directory, long nowMillis, int exactRows) {
        this.rows = rows;
        this.pool = pool;
        this.directory = directory;
        this.plan = AddressPlan.of(pool.spec());
        this.cutoffs = CutoffsRow.in(rows, pool.instance());
        this.nowMillis = nowMillis;
        this.rowsLeft = exactRows;
    }

    /**
     * @param part a prefix inside the pool's CIDR; one that lies inside a unit stands for that unit
     * @param cellBits the base-2 logarithm of the maximum number of cells
     */
    PoolMap map(Prefix part, int cellBits) {
        int unitLength = pool.spec().unitLength();
        Prefix mapped = shortened(part, Math.min(part.length(), unitLength));
        int cellLength = Math.min(unitLength, mapped.length() + cellBits);
        long cellUnits = 1L << (unitLength - cellLength);
        UnitRange units = plan.units(AddressRange.of(mapped)).get(0); // a prefix is always one range
        List<Cell> cells = new ArrayList<>();
        for (long first = units.first(); first <= units.last(); first += cellUnits) {
            cells.add(new Cell(shortened(plan.prefix(first), cellLength), first, first + cellUnits));
        }
        cells.sort(Comparator.comparing(cell -> cell.prefix)); // the units of a grown pool are not in address order
        return PoolMap.newBuilder()
                .setPoolId(pool.spec().id())
                .setPrefix(mapped.toString())
                .addAllCells(cells.stream().map(Cell::count).toList())
                .build();
    }

    private static Prefix shortened(Prefix prefix, int length) {
        return Prefix.masked(prefix.family(), prefix.hi(), prefix.lo(), length);
    }

    private @Nullable State ofUnitRow(long unit, byte[] value) {
        if (cutoffs.isHeld(value)) {
            return plan.isWithheld(unit) ? State.ALLOCATED_BUT_EXCLUDED : State.ALLOCATED;
        }
        // An allocation that a BNG release has just ended counts as free until its row is rewritten.
        if (UnitRow.isAllocation(value) || plan.isWithheld(unit)) {
            return null;
        }
        FormerRow former = FormerRow.decode(value);
        if (former.suspicion() == null) {
            return former.freeAtMillis() > nowMillis ? State.HELD : null;
        }
        return former.reusableAtMillis() > nowMillis ? State.HELD_AND_SUSPECT : State.FREE_BUT_SUSPECT;
    }

    private @Nullable State ofReservation(long unit) {
        byte[] value = rows.get(RowKeys.allocation(pool.instance(), unit));
        State ofRow = value == null ? null : ofUnitRow(unit, value);
        return plan.isWithheld(unit) || (ofRow != null && ofRow != State.FREE_BUT_SUSPECT) ? null : State.RESERVED;
    }

    /** The units from {@code first} to {@code end}, exclusive. */
    private final class Cell {
        private final Prefix prefix;
        private final long first;
        private final long end;
        private final Map<State, Double> counts = new EnumMap<>(State.class);
        private boolean isEstimated;

        Cell(Prefix prefix, long first, long end) {
            this.prefix = prefix;
            this.first = first;
            this.end = end;
        }

        MapCell count() {
            add(unit -> RowKeys.allocation(pool.instance(), unit), AddressMapper.this::ofUnitRow);
            add(unit -> RowKeys.reservation(pool.instance(), unit), (unit, value) -> ofReservation(unit));
            long withheld = plan.withheld().stream()
                    .mapToLong(range -> Math.max(0, Math.min(end, range.last() + 1) - Math.max(first, range.first())))
                    .sum();
            long usable = end - first - withheld;
            long leftover = atMost(withheld, State.ALLOCATED_BUT_EXCLUDED);
            long allocated = atMost(usable, State.ALLOCATED);
            long held = atMost(usable - allocated, State.HELD, State.HELD_AND_SUSPECT);
            long reserved = atMost(usable - allocated - held, State.RESERVED);
            UnitCounts states = directory.unitCounts(pool, new UnitRange(first, end - 1));
            return MapCell.newBuilder()
                    .setPrefix(prefix.toString())
                    .setAllocated(allocated + leftover)
                    .setHeld(held)
                    .setReserved(reserved)
                    .setExcluded(withheld - leftover)
                    .setFree(usable - allocated - held - reserved)
                    .setAddresses(AddressStatusText.numbers(states))
                    .setNotAllocatable(end - first - states.size())
                    .setSuspect(atMost(usable - allocated, State.HELD_AND_SUSPECT, State.FREE_BUT_SUSPECT))
                    .setEstimated(isEstimated)
                    .build();
        }

        private long atMost(long limit, State... states) {
            return Math.min(
                    limit,
                    Math.round(Arrays.stream(states)
                            .mapToDouble(state -> counts.getOrDefault(state, 0.0))
                            .sum()));
        }

        private void add(LongFunction<byte[]> key, Classifier classifier) {
            Scan exact = new Scan(key, classifier, first, end, rowsLeft);
            rowsLeft -= exact.rowsRead;
            add(exact, 1);
            long stripeUnits = (end - exact.reached + STRIPES - 1) / STRIPES;
            for (long from = exact.reached; from < end; from += stripeUnits) {
                long to = Math.min(end, from + stripeUnits);
                Scan stripe = new Scan(key, classifier, from, to, STRIPE_ROWS);
                isEstimated |= stripe.reached < to;
                add(stripe, (double) (to - from) / (stripe.reached - from));
            }
        }

        private void add(Scan scan, double weight) {
            scan.counts.forEach((state, count) -> counts.merge(state, weight * count, Double::sum));
        }
    }

    /** The counts of up to {@code rowsMax} rows of one kind, which cover the units before {@code reached}. */
    private final class Scan {
        private final Map<State, Integer> counts = new EnumMap<>(State.class);
        private int rowsRead;
        private long reached;

        Scan(LongFunction<byte[]> key, Classifier classifier, long from, long to, int rowsMax) {
            reached = to;
            byte[] start = key.apply(from);
            byte[] ofPool = Arrays.copyOf(start, start.length - Integer.BYTES);
            rows.scan(ofPool, start, (rowKey, value) -> {
                long unit = RowKeys.unit(rowKey);
                if (unit >= to || rowsRead == rowsMax) {
                    reached = Math.min(unit, to);
                    return false;
                }
                rowsRead++;
                State state = classifier.of(unit, value);
                if (state != null) {
                    counts.merge(state, 1, Integer::sum);
                }
                return true;
            });
        }
    }
}
