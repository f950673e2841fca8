package io.nexus.server.service.directory;

import io.nexus.server.service.directory.UnitStatus.Cause;
import io.nexus.server.service.directory.UnitStatus.State;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The number of units in each {@linkplain UnitStatus.State state}, for a pool, a part of a pool or several pools.
 *
 * @param waits the withheld units by cause and BNG, in no particular order
 */
public record UnitCounts(Map<Cause, Long> byCause, List<Wait> waits) {
    public static final UnitCounts NONE = new UnitCounts(Map.of(), List.of());

    /**
     * The units that are withheld for one cause and BNG.
     *
     * @param last the status of the unit whose wait ends last
     * @param firstEndSeconds the Unix time at which the first wait ends; 0 if that is unknown
     */
    public record Wait(UnitStatus last, long firstEndSeconds, long units) {
        public Wait plus(Wait other) {
            return new Wait(
                    last.until(Math.max(last.untilSeconds(), other.last.untilSeconds())),
                    Math.min(firstEndSeconds, other.firstEndSeconds),
                    units + other.units);
        }
    }

    public long of(Cause cause) {
        return byCause.getOrDefault(cause, 0L);
    }

    public long of(State state) {
        return byCause.entrySet().stream()
                .filter(count -> count.getKey().state() == state)
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    public long size() {
        return of(State.LEASED) + of(State.RESERVED) + of(State.WITHHELD) + of(State.FREE);
    }

    /** Returns the units that Nexus or the allocator of a shared range can give to a new subscriber. */
    public long room() {
        return of(State.FREE) + of(Cause.SHARED_RANGE);
    }

    /**
     * Returns the leased and withheld units as a fraction of those and the room, so that it is 1 exactly if no room is left. Reserved units
     * count on neither side, because a pool with many of them is not filling up.
     */
    public double used() {
        long used = of(State.LEASED) + of(State.WITHHELD);
        return size() == 0 ? 0 : room() == 0 ? 1 : (double) used / (used + room());
    }

    public UnitCounts plus(UnitCounts other) {
        Map<Cause, Long> sums = new EnumMap<>(Cause.class);
        sums.putAll(byCause);
        other.byCause.forEach((cause, units) -> sums.merge(cause, units, Long::sum));
        return new UnitCounts(
                sums, Stream.concat(waits.stream(), other.waits.stream()).toList());
    }
}
