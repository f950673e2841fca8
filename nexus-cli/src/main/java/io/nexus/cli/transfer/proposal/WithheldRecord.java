package io.nexus.cli.transfer.proposal;

import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolRules;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;

/**
 * Keeps routed, restricted and declined addresses in the metadata of pools, so that the ranges of a later file leave them out.
 * An entry such as {@code import.withheld.1=10.0.0.0/29,10.0.0.77} counts for the pool's whole address space.
 */
final class WithheldRecord {
    private static final String KEY_PREFIX = "import.withheld.";
    /** The other entries of a pool are left to the operator. */
    private static final int ENTRIES_MAX = 24;

    private WithheldRecord() {}

    static AddressSet read(Collection<KnownPool> pools) {
        AddressSet withheld = new AddressSet();
        for (KnownPool pool : pools) {
            pool.spec().getMetadataMap().forEach((key, value) -> {
                for (String text : key.startsWith(KEY_PREFIX) ? value.split(",", -1) : new String[0]) {
                    Parsed<AddressRange> range = AddressRange.parse(text);
                    if (range.isOk()) {
                        withheld.add(range.get());
                    }
                }
            });
        }
        return withheld;
    }

    /** Records ranges, preferably in the pools of this file, and returns those for which the pools have no room. */
    static Collection<AddressRange> write(Collection<AddressRange> ranges, Collection<PoolDraft> pools) {
        Deque<AddressRange> left = new ArrayDeque<>(ranges);
        for (PoolDraft pool : pools.stream()
                .sorted(Comparator.comparing(draft -> draft.parts.isEmpty()))
                .toList()) {
            int entry = 1;
            while (!left.isEmpty() && (pool.metadata.containsKey(KEY_PREFIX + entry) || hasRoom(pool, entry))) {
                String earlier = pool.metadata.get(KEY_PREFIX + entry);
                String value = (earlier == null ? "" : earlier + ",") + left.getFirst();
                if (value.length() > PoolRules.METADATA_VALUE_BYTES_MAX) {
                    entry++;
                } else {
                    pool.metadata.put(KEY_PREFIX + entry, value);
                    left.removeFirst();
                }
            }
        }
        return left;
    }

    private static boolean hasRoom(PoolDraft pool, int entry) {
        return entry <= ENTRIES_MAX && pool.metadata.size() < PoolRules.METADATA_ENTRIES_MAX;
    }
}
