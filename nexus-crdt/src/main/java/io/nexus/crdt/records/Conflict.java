package io.nexus.crdt.records;

/**
 * Two concurrent writes of one record.
 *
 * @param detectedMillis when this replica detected the conflict, in epoch milliseconds by its own clock
 * @param loser the complete losing revision, so that the overwritten value can be read
 */
public record Conflict(long detectedMillis, long winnerHlc, Dot winner, Revision loser) {}
