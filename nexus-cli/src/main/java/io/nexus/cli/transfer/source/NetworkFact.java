package io.nexus.cli.transfer.source;

/**
 * A statement of a file about a network, which shapes the pools that an import proposes. Facts may come in any order, and
 * are related by their addresses alone.
 *
 * @param space the address space, or empty
 * @param name the other system's name for the subnet or range, or empty; several ranges may have one name
 * @param addresses an address, a prefix or a range, in a form that {@code pool create} accepts
 * @param unitLength the length of the prefixes that a range delegates, or 0
 */
public record NetworkFact(
        RowPosition position,
        Kind kind,
        String space,
        String name,
        String addresses,
        int unitLength,
        PrefixUse prefixUse) {
    /** The meaning of the addresses. */
    public enum Kind {
        /** A subnet. */
        SUBNET,
        /** Addresses that the other system allocates dynamically. */
        RANGE,
        /** The default gateway of the subnet that contains it. */
        GATEWAY,
        /** An address of the router itself. It serves as the gateway of a subnet that has no {@link #GATEWAY}. */
        ROUTER,
        /** A dynamic range that only some clients may use, such as one class. The reader warns of it. */
        RESTRICTED,
        /** A block that is routed to one subscriber, so that no other may get an address in it. */
        ROUTED
    }

    public NetworkFact(RowPosition position, Kind kind, String space, String name, String addresses, int unitLength) {
        this(position, kind, space, name, addresses, unitLength, PrefixUse.UNSTATED);
    }

    public static NetworkFact of(RowPosition position, Kind kind, String addresses) {
        return new NetworkFact(position, kind, "", "", addresses, 0);
    }
}
