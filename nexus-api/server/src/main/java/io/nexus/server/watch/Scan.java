package io.nexus.server.watch;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the current values page by page, and may block on disk. One thread at a time calls {@link #next}. Any thread
 * may close the scan.
 */
interface Scan extends AutoCloseable {
    /** Returns the next page, or null if there is no data to read from or the scan was closed. */
    @Nullable
    Page next();

    @Override
    void close();

    /**
     * One page of values.
     *
     * @param seq the segment's seq at the snapshot that all pages come from, or 0 if the source is not a segment
     * @param last no page follows
     */
    record Page(List<Watched> values, long seq, boolean last) {}
}
