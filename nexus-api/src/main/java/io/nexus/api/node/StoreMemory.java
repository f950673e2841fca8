package io.nexus.api.node;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * Divides the off-heap memory budget between the segment store and the record store. All values are bytes.
 *
 * <p>Memtables stay small even with a large budget: their rows must be written again after a crash, the log can be
 * purged only once they are flushed, and inserts slow down as they grow. The block cache gets the rest.
 *
 * @param cache the block cache of the segment store; indexes and filters need another three bytes per row
 * @param unflushed the memtables of the segment store
 * @param records the cache and memtables of the record store, which has far fewer rows
 */
record StoreMemory(long cache, long unflushed, long records) {
    private static final long AUTO_MIN = 128L << 20;
    private static final long AUTO_MAX = 1L << 30;
    private static final int AUTO_PART = 24;
    private static final long UNFLUSHED_MAX = 12L << 20;
    private static final long RECORDS_MAX = 32L << 20;

    static StoreMemory of(long bytes) {
        long records = Math.min(bytes / 8, RECORDS_MAX);
        long unflushed = Math.min((bytes - records) / 3, UNFLUSHED_MAX);
        return new StoreMemory(bytes - records - unflushed, unflushed, records);
    }

    /** Returns the default budget for a machine or container with the given memory. */
    static StoreMemory auto(long machineBytes) {
        return of(Math.max(AUTO_MIN, Math.min(machineBytes / AUTO_PART, AUTO_MAX)));
    }

    /** Returns the memory of this machine, or the limit of the container that this process runs in. */
    static long machineBytes() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    }
}
