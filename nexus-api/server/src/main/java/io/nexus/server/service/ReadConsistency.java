package io.nexus.server.service;

import io.nexus.crdt.Token;
import org.jspecify.annotations.Nullable;

/**
 * The freshness that a caller requires of a read. All given requirements apply together.
 *
 * @param token the result must include this write; null for no such requirement
 * @param maxStalenessMillis the staleness bound for every segment that is read; 0 for none. A leader's result meets any
 *     bound, because it was current after the request was sent.
 * @param linearizable whether the result must include every write that the leaders had acknowledged when the read began
 */
public record ReadConsistency(@Nullable Token token, long maxStalenessMillis, boolean linearizable) {
    public static final ReadConsistency LOCAL = new ReadConsistency(null, 0, false);
    public static final ReadConsistency LINEARIZABLE = new ReadConsistency(null, 0, true);

    /** Returns whether there is any requirement. Without one, a result from a lagging replica is acceptable. */
    public boolean isStrict() {
        return token != null || maxStalenessMillis > 0 || linearizable;
    }

    /** Returns the requirement for a read of one segment, dropping a token that belongs to another segment. */
    public ReadConsistency restrictedTo(int segment) {
        return token == null || token.stream() == segment
                ? this
                : new ReadConsistency(null, maxStalenessMillis, linearizable);
    }
}
