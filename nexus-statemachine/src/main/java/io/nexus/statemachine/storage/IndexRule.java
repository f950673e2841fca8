package io.nexus.statemachine.storage;

import java.util.OptionalLong;

/** Tells the store which rows to index by subscriber and which to count. Pure; called by the writer and by scans. */
@FunctionalInterface
public interface IndexRule {
    /** A subscriber with more rows than this is crowded: searches for one of its lines use {@link #lineKeys}. */
    int CROWDED_ROWS = 32;

    /** Returns the subscriber hash under which the row is indexed, or empty if the row is not indexed or is corrupt. */
    OptionalLong subscriberHash(byte[] key, byte[] value);

    /** Returns true if the row is an allocation and therefore counts towards a position's live count. */
    default boolean isLive(byte[] key, byte[] value) {
        return subscriberHash(key, value).isPresent();
    }

    /** Returns the keys by which an indexed row can be found among its subscriber's rows. */
    default long[] lineKeys(byte[] value) {
        return new long[0];
    }

    /** Returns the first key byte of a row kind that is usually absent, see {@link NodeRows#rareMark}. */
    default byte rareKind() {
        return 0;
    }
}
