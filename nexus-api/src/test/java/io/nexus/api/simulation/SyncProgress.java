package io.nexus.api.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Records when the calls and complete tables of each BNG have reached each segment. */
final class SyncProgress {
    private record Key(String gateway, int segment) {}

    private final EventLoop loop;
    private final Map<Key, List<Long>> calls = new HashMap<>();
    private final Map<Key, Long> tables = new HashMap<>();

    SyncProgress(EventLoop loop, SimulatedCluster cluster) {
        this.loop = loop;
        cluster.listenToSyncRows((segment, row) -> {
            Key key = new Key(row.key().gateway(), segment);
            calls.computeIfAbsent(key, first -> new ArrayList<>())
                    .add(row.caller().calledAtMillis());
            if (row.complete() != null) {
                tables.put(key, row.complete().token().atMillis());
            }
        });
    }

    /** True if the segment has a complete table that the BNG read after this time. */
    boolean hasTableAfter(String gateway, int segment, long millis) {
        return tables.getOrDefault(new Key(gateway, segment), 0L) > millis;
    }

    /** Returns the longest time without a call of the BNG to the segment since this time. */
    long longestSilenceMillis(String gateway, int segment, long sinceMillis) {
        long previous = sinceMillis;
        long longest = 0;
        for (long call : calls.getOrDefault(new Key(gateway, segment), List.of())) {
            longest = Math.max(longest, call - previous);
            previous = Math.max(previous, call);
        }
        return Math.max(longest, loop.now() - previous);
    }
}
