package io.nexus.crdt.records;

/**
 * The permanent, unique id of one write.
 *
 * @param seq consecutive within the origin, starting at 1
 */
public record Dot(Origin origin, long seq) implements Comparable<Dot> {
    @Override
    public int compareTo(Dot other) {
        int byOrigin = origin.compareTo(other.origin);
        return byOrigin != 0 ? byOrigin : Long.compare(seq, other.seq);
    }
}
