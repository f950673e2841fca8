package io.nexus.server.watch;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Collects the positions of a watcher's cursors and encodes them as a resume token. Serving thread only. */
final class WatchTokenBuilder {
    private final WatchToken.SegmentPosition[] segmentPositions;
    private final Map<String, String> subtreePositions = new TreeMap<>();

    private WatchTokenBuilder(int streams) {
        segmentPositions = new WatchToken.SegmentPosition[streams];
        Arrays.fill(segmentPositions, WatchToken.SegmentPosition.NONE);
    }

    static WatchTokenBuilder of(List<WatchCursor> cursors, int streams) {
        WatchTokenBuilder builder = new WatchTokenBuilder(streams);
        cursors.forEach(cursor -> cursor.addPositionTo(builder));
        return builder;
    }

    String encode(int clusterHash, WatchFilter filter) {
        return new WatchToken(clusterHash, filter.hash(), List.of(segmentPositions), subtreePositions).encode();
    }

    void setSegmentPosition(int stream, WatchToken.SegmentPosition position) {
        segmentPositions[stream] = position;
    }

    void setSubtreePosition(String name, String position) {
        subtreePositions.put(name, position);
    }
}
