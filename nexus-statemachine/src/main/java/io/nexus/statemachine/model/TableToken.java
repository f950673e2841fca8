package io.nexus.statemachine.model;

/**
 * The state of one segment before a BNG read its session table. The table says nothing about later changes.
 *
 * @param epoch a random number of the BNG's row in the segment, so that no other cluster takes the token
 * @param seq with the incarnation, the last change set before the token
 */
public record TableToken(long epoch, int incarnation, long seq, long atMillis) {
    public TableToken {
        if (incarnation < 0 || seq < 0 || atMillis < 0) {
            throw new IllegalArgumentException("A table token has a negative position or time");
        }
    }

    public boolean precedes(int otherIncarnation, long otherSeq) {
        return incarnation == otherIncarnation ? seq < otherSeq : incarnation < otherIncarnation;
    }

    public boolean precedes(Claim claim) {
        return precedes(claim.grant().incarnation(), claim.grant().seq());
    }

    public TableToken withEpoch(long next) {
        return new TableToken(next, incarnation, seq, atMillis);
    }
}
