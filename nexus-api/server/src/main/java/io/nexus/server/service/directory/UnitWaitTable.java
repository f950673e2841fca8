package io.nexus.server.service.directory;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Maps units to the waits that their ended leases have left. A BNG's restart can leave a million of them, so the table packs each into one
 * {@code long}, and needs about 13 bytes for each unit of a densely used range. Not thread-safe.
 */
final class UnitWaitTable {
    private static final int PAGE_UNITS = 16;
    private static final int END_BITS = Long.SIZE - Long.numberOfLeadingZeros(UnitStatus.UNTIL_SECONDS_MAX);

    /** An entry is 0, or the number of its cause and BNG, counted from 1, followed by the end of the wait. */
    private final Map<Long, long[]> pages = new HashMap<>();

    /** The combinations of cause and BNG that have occurred since the table was last empty, without end times. */
    private final List<UnitStatus> kinds = new ArrayList<>();

    private final Map<UnitStatus, Integer> numbers = new HashMap<>();

    @Nullable
    UnitStatus get(long unit) {
        long[] page = pages.get(unit / PAGE_UNITS);
        long entry = page == null ? 0 : page[(int) (unit % PAGE_UNITS)];
        return entry == 0 ? null : kinds.get((int) (entry >>> END_BITS) - 1).until(entry & ((1L << END_BITS) - 1));
    }

    void put(long unit, UnitStatus wait) {
        long number = numbers.computeIfAbsent(wait.until(0), kind -> {
            kinds.add(kind);
            return kinds.size();
        });
        long[] page = pages.computeIfAbsent(unit / PAGE_UNITS, first -> new long[PAGE_UNITS]);
        page[(int) (unit % PAGE_UNITS)] = (number << END_BITS) | wait.untilSeconds();
    }

    void remove(long unit) {
        long[] page = pages.get(unit / PAGE_UNITS);
        if (page == null) {
            return;
        }
        page[(int) (unit % PAGE_UNITS)] = 0;
        if (Arrays.stream(page).allMatch(entry -> entry == 0)) {
            pages.remove(unit / PAGE_UNITS);
        }
        if (pages.isEmpty()) {
            kinds.clear();
            numbers.clear();
        }
    }
}
