package io.nexus.statemachine.storage;

import java.util.OptionalLong;

/** Tells the store which rows to index by subscriber and which to count. Pure; called by the writer and by scans. */
@FunctionalInterface
public interface IndexRule {
    /** Returns the subscriber hash under which the row is indexed, or empty if the row is not indexed or is corrupt. */
    OptionalLong subscriberHash(byte[] key, byte[] value);

    /** Returns true if the row is an allocation and therefore counts towards a position's live count. */
    default boolean isLive(byte[] key, byte[] value) {
        return subscriberHash(key, value).isPresent();
    }

    /** Returns the first key byte of a row kind that is usually absent, see {@link NodeRows#rareMark}. */
    default byte rareKind() {
        return 0;
    }
}
