package io.nexus.statemachine.model;

import java.util.Arrays;

/**
 * The holder of an allocation within its pool: the subscriber and, for IPv6, optionally the client's DUID and IAID (RFC
 * 8415). Two requests with equal identities in one pool refer to the same allocation.
 *
 * @param subscriber 1 to 256 bytes of UTF-8
 * @param duid up to 130 octets; empty if none
 * @param iaid 0 if none
 */
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the array's content
public record Identity(String subscriber, byte[] duid, int iaid) {
    public static Identity of(String subscriber) {
        return new Identity(subscriber, new byte[0], 0);
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof Identity other
                && subscriber.equals(other.subscriber)
                && iaid == other.iaid
                && Arrays.equals(duid, other.duid);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * subscriber.hashCode() + Arrays.hashCode(duid)) + iaid;
    }
}
