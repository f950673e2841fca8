package io.nexus.cli.transfer.proposal;

import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive addresses of a file that need a pool: a piece of a dynamic range, or the address of a row outside the ranges.
 *
 * @param subnet null if unknown
 * @param name the id by which logins should reach the addresses, or empty
 */
record Part(
        AddressRange addresses,
        Use use,
        Shape shape,
        @Nullable Prefix subnet,
        String name) {
    enum Use {
        DYNAMIC,
        FIXED,
        LEASED
    }

    /** The length and the RADIUS attribute of each allocation, which all parts of a pool share. */
    record Shape(int length, RadiusAttribute attribute) {}

    Prefix first() {
        return addresses.first();
    }

    Part named(String newName) {
        return new Part(addresses, use, shape, subnet, newName);
    }

    Part at(AddressRange piece) {
        return new Part(piece, use, shape, subnet, name);
    }
}
