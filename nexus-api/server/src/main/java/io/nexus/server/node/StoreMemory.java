package io.nexus.server.node;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * Divides the off-heap memory budget between the segment store and the record store. All values are bytes.
 *
 * <p>Memtables stay small even with a large budget: their rows must be written again after a crash, the log can be
 * purged only once they are flushed, and inserts slow down as they grow. The block cache gets the rest.
 *
 * @param cache the block cache of the segment store; indexes and filters need another three bytes per row
 * @param memtables the memtables of the segment store
 * @param records the cache and memtables of the record store, which has far fewer rows
 */
record StoreMemory(long cache, long memtables, long records) {
    private static final long MIN_BYTES = 16L << 20;
    private static final int LIMIT_DIVISOR = 8;
    private static final long MIN_AUTO_BYTES = 128L << 20;
    private static final long MAX_AUTO_BYTES = 1L << 30;
    private static final int AUTO_MEMORY_DIVISOR = 24;
    private static final long MAX_MEMTABLE_BYTES = 12L << 20;
    private static final long MAX_RECORD_STORE_BYTES = 32L << 20;

    static StoreMemory of(long bytes) {
        long records = Math.min(bytes / 8, MAX_RECORD_STORE_BYTES);
        long memtables = Math.min((bytes - records) / 3, MAX_MEMTABLE_BYTES);
        return new StoreMemory(bytes - records - memtables, memtables, records);
    }

    /** Returns the default budget for a machine or container with the given memory. */
    static StoreMemory auto(long machineBytes) {
        return of(Math.max(MIN_AUTO_BYTES, Math.min(machineBytes / AUTO_MEMORY_DIVISOR, MAX_AUTO_BYTES)));
    }

    /**
     * Returns the default budget of a node that may use only {@code limitBytes} of the machine. The launcher leaves an
     * eighth of that limit to the store.
     */
    static StoreMemory auto(long machineBytes, long limitBytes) {
        long budget = Math.min(auto(machineBytes).total(), limitBytes / LIMIT_DIVISOR);
        return of(Math.max(MIN_BYTES, budget));
    }

    long total() {
        return cache + memtables + records;
    }

    /** Returns the memory of this machine, or the limit of the container that this process runs in. */
    static long machineBytes() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    }
}
