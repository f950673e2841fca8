package io.nexus.statemachine.model;

import java.util.HexFormat;

/**
 * The party that an address is reserved for: a subscriber, a DHCPv6 client with its IAID, or a MAC address. The order
 * of the kinds is part of the durable format.
 *
 * @param name the subscriber id, {@code <DUID in hex>/<IAID>}, or the six octets of the MAC address in hex
 */
public record Claimant(Kind kind, String name) {
    private static final HexFormat HEX = HexFormat.of();

    /** The part of a request that the reservation is matched against. */
    public enum Kind {
        SUBSCRIBER,
        DUID,
        MAC
    }

    public static Claimant subscriber(String id) {
        return new Claimant(Kind.SUBSCRIBER, id);
    }

    public static Claimant duid(byte[] duid, int iaid) {
        return new Claimant(Kind.DUID, HEX.formatHex(duid) + "/" + Integer.toUnsignedString(iaid));
    }

    public static Claimant mac(byte[] mac) {
        return new Claimant(Kind.MAC, HEX.formatHex(mac));
    }

    /** Returns the name as callers write it, which for a MAC address is with colons. */
    public String shownName() {
        return kind == Kind.MAC ? Macs.format(HEX.parseHex(name)) : name;
    }

    /** Returns whether a request with this identity and MAC address comes from the claimant. */
    public boolean is(Identity owner, byte[] mac) {
        return switch (kind) {
            case SUBSCRIBER -> name.equals(owner.subscriber());
            case DUID -> owner.duid().length > 0 && equals(duid(owner.duid(), owner.iaid()));
            case MAC -> mac.length > 0 && equals(mac(mac));
        };
    }

    /** Stored rejections contain this text, so it never changes; the command log fixtures hold it. */
    @Override
    public String toString() {
        return switch (kind) {
            case SUBSCRIBER -> "subscriber " + name;
            case DUID -> "DUID/IAID " + name;
            case MAC -> "MAC " + shownName();
        };
    }
}
