package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.PrefixUse;
import io.nexus.cli.transfer.source.RowOrigin;
import io.nexus.statemachine.model.Ids;

/** Names the holder of a PPP user's address as a RADIUS login does, so that the next login finds the address. */
final class PppUsers {
    private PppUsers() {}

    static LeaseCells fixedAddress(String address, RowOrigin origin, PrefixUse use, String user) {
        return new LeaseCells(address, origin, use).name(subscriber(user)).permanent();
    }

    /**
     * Returns the lease of a running session. The MAC address holds the lease of a session without a user.
     *
     * @param caller the Calling-Station-Id, which is a MAC address for PPPoE and IPoE, and an IP address for a tunnel
     */
    static LeaseCells session(String address, PrefixUse use, String user, String caller) {
        return new LeaseCells(address, RowOrigin.BNG_SESSION, use)
                .client(mac(caller), "")
                .name(subscriber(user));
    }

    /** Returns the MAC address in a Calling-Station-Id, or empty. accel-ppp can write {@code INTERFACE:MAC}. */
    static String mac(String caller) {
        int start = caller.length() - "00:00:00:00:00:00".length();
        boolean hasInterface = start > 0 && caller.charAt(start - 1) == ':';
        String text = hasInterface ? caller.substring(start) : caller;
        return text.indexOf(':') < 0 && text.indexOf('-') < 0 ? "" : Identifiers.mac(text);
    }

    private static String subscriber(String user) {
        return user.isEmpty() ? "" : Ids.withLowerCaseRealm(Ids.subscriber(user));
    }
}
