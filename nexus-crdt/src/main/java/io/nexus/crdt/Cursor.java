package io.nexus.crdt;

/**
 * The point from which a reader resumes a stream: after {@code seq} on this branch. Unlike a {@link Position}, a cursor
 * makes no claim about a store's contents.
 */
public record Cursor(int stream, int incarnation, long nonce, long seq) {
    public static Cursor at(Position position) {
        return new Cursor(position.stream(), position.incarnation(), position.nonce(), position.seq());
    }

    public Cursor atSeq(long newSeq) {
        return new Cursor(stream, incarnation, nonce, newSeq);
    }

    public boolean sameBranch(Cursor other) {
        return stream == other.stream && incarnation == other.incarnation && nonce == other.nonce;
    }
}
