package io.nexus.crdt;

/**
 * The point up to which a store is complete in one stream. The store contains every committed change up to {@code seq}
 * and none after it.
 *
 * @param stream the segment number; 0 is the meta group
 * @param incarnation the stream's epoch, raised when the segment is rebuilt without its quorum
 * @param nonce random per incarnation; the same incarnation with a different nonce indicates an undetected fork
 * @param seq increases by one for each applied batch that changed a row; 0 before the first
 * @param term the Raft term of the last applied entry
 * @param index the Raft index of the last applied entry; entries up to it are skipped after a restart
 * @param clockMillis the state machine's clock in epoch milliseconds, stamped by leaders and never decreasing
 * @param digest the {@link Digest} of all rows
 * @param live the number of allocations
 */
public record Position(
        int stream,
        int incarnation,
        long nonce,
        long seq,
        long term,
        long index,
        long clockMillis,
        Digest digest,
        long live) {

    /** Returns the position of a new stream's empty store, before any log entry. */
    public static Position start(int stream, int incarnation, long nonce) {
        return new Position(stream, incarnation, nonce, 0, 0, -1, 0, Digest.ZERO, 0);
    }

    /** Returns this position at a later log entry that changed no row. */
    public Position atLog(long newTerm, long newIndex, long newClockMillis) {
        return new Position(stream, incarnation, nonce, seq, newTerm, newIndex, newClockMillis, digest, live);
    }

    public Token token() {
        return new Token(stream, incarnation, seq);
    }

    /** Returns true if both positions are on the same branch of the same stream. */
    public boolean sameBranch(Position other) {
        return stream == other.stream && incarnation == other.incarnation && nonce == other.nonce;
    }
}
