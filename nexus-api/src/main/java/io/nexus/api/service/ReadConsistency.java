package io.nexus.api.service;

import io.nexus.crdt.Token;
import org.jspecify.annotations.Nullable;

/**
 * @param token at least this write; null: none
 * @param maxStalenessMillis at most this old, in every segment concerned; 0: no bound. What an owner says satisfies
 *     any bound: it was true after the owner was asked
 * @param owner the owner's answer
 */
public record ReadConsistency(@Nullable Token token, long maxStalenessMillis, boolean owner) {
    public static final ReadConsistency LOCAL = new ReadConsistency(null, 0, false);

    /** Not just anything that is found will do. */
    public boolean strict() {
        return token != null || maxStalenessMillis > 0 || owner;
    }

    /** Of an answer that is read there alone: without a write that is elsewhere. */
    public ReadConsistency in(int segment) {
        return token == null || token.stream() == segment ? this : new ReadConsistency(null, maxStalenessMillis, owner);
    }
}
