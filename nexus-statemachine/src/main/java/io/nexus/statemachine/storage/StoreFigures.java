package io.nexus.statemachine.storage;

/**
 * Statistics of a store.
 *
 * @param diskBytes the size of its table files
 * @param unflushedBytes data in memtables and the write-ahead log, not yet in table files
 * @param merges the number of running compactions
 * @param slowed whether writes are stalled because compaction or flushing cannot keep up
 */
public record StoreFigures(long diskBytes, long unflushedBytes, long merges, boolean slowed) {}
