package io.nexus.statemachine.storage;

/**
 * What a store is busy with.
 *
 * @param diskBytes of its files
 * @param unflushedBytes in memtables and the write-ahead log, not yet in table files
 * @param merges of files that run now
 * @param slowed writes wait because merging or flushing does not keep up
 */
public record StoreFigures(long diskBytes, long unflushedBytes, long merges, boolean slowed) {}
