package io.nexus.statemachine.storage;

import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Maintains the digest and live count of a set of rows as rows are added and removed. Not thread-safe. */
final class RowTotals {
    private final IndexRule rule;
    private Digest digest;
    private long live;

    RowTotals(IndexRule rule, @Nullable Position from) {
        this.rule = rule;
        this.digest = from == null ? Digest.ZERO : from.digest();
        this.live = from == null ? 0 : from.live();
    }

    /** Returns totals that start from the result of a recount. */
    static RowTotals of(IndexRule rule, Recount recount) {
        RowTotals totals = new RowTotals(rule, null);
        totals.digest = recount.digest();
        totals.live = recount.live();
        return totals;
    }

    Recount recounted(Position position, long rows, long bytes) {
        return new Recount(position, rows, bytes, digest, live);
    }

    boolean isRare(byte[] key) {
        return key[0] == rule.rareKind();
    }

    /** Adds a row and returns its subscriber hash, if it is indexed. */
    OptionalLong add(byte[] key, byte[] value) {
        digest = digest.plus(Digest.of(key, value));
        live += rule.isLive(key, value) ? 1 : 0;
        return rule.subscriberHash(key, value);
    }

    /** Removes a row and returns its subscriber hash, if it was indexed. */
    OptionalLong remove(byte[] key, byte[] value) {
        digest = digest.minus(Digest.of(key, value));
        live -= rule.isLive(key, value) ? 1 : 0;
        return rule.subscriberHash(key, value);
    }

    Position applyTo(Position position) {
        return new Position(
                position.stream(),
                position.incarnation(),
                position.nonce(),
                position.seq(),
                position.term(),
                position.index(),
                position.clockMillis(),
                digest,
                live);
    }

    /** Returns the position if it matches these totals, or throws {@link DigestMismatchException}. */
    Position verify(Position expected) {
        Position computed = applyTo(expected);
        if (!computed.equals(expected)) {
            throw new DigestMismatchException(expected, computed);
        }
        return computed;
    }
}
