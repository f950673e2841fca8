package io.nexus.statemachine.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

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

    /**
     * Returns the claimants whose reservations apply to a request, the most specific first and each in its {@link #normalized} form.
     * A subscriber id that is a MAC address counts as one, because some BNGs send the MAC address only as the user name.
     */
    public static List<Claimant> of(Identity owner, byte[] mac) {
        List<Claimant> all =
                new ArrayList<>(List.of(subscriber(owner.subscriber()).normalized()));
        if (owner.duid().length > 0) {
            all.add(duid(owner.duid(), owner.iaid()));
        }
        byte[] named = Ids.macOctets(owner.subscriber());
        if (mac.length > 0) {
            all.add(mac(mac));
        }
        if (named != null && !Arrays.equals(named, mac)) {
            all.add(mac(named));
        }
        return all;
    }

    /** Returns the one form that all {@linkplain Ids#spellings spellings} of this claimant share. */
    public Claimant normalized() {
        if (kind != Kind.SUBSCRIBER) {
            return this;
        }
        byte[] named = Ids.macOctets(name);
        return subscriber(named == null ? Ids.withLowerCaseRealm(name) : Macs.format(named));
    }

    /** Returns whether a request with this identity and MAC address comes from the claimant, in any spelling. */
    public boolean is(Identity owner, byte[] mac) {
        return isExactly(owner, mac) || of(owner, mac).contains(normalized());
    }

    /** Like {@link #is}, but compares the subscriber id exactly, and never takes it for a MAC address. */
    public boolean isExactly(Identity owner, byte[] mac) {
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
