package io.nexus.cli.transfer.export;

import io.nexus.api.v1.Allocation;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Macs;
import io.nexus.statemachine.model.Prefix;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Derives the identifiers by which other servers know a client. Each is hex with colons, or empty if unknown. */
final class ClientIds {
    /** Kea 2.2 skips a lease with a longer client identifier or DUID. */
    private static final int OCTETS_MAX = 128;

    private static final int OCTETS_MIN = 3;
    private static final HexFormat PLAIN = HexFormat.of();
    private static final HexFormat WITH_COLONS = HexFormat.ofDelimiter(":");
    private static final Pattern OCTETS = Pattern.compile("\\p{XDigit}{2}(:\\p{XDigit}{2})+");
    /** A DUID without colons starts with its type (RFC 8415, section 11.1), unlike most other names in hex. */
    private static final Pattern PLAIN_DUID = Pattern.compile("000[1-4](\\p{XDigit}{2}){5,}");
    /** The client identifier type 0 (RFC 2132, section 9.14), then "nexus". */
    private static final String PLACEHOLDER_CLIENT_ID = "006e65787573";
    /** The type of a DUID-UUID (RFC 6355). */
    private static final String PLACEHOLDER_DUID = "0004";

    private ClientIds() {}

    static String mac(Allocation allocation) {
        String subscriber = allocation.getSubscriberId();
        return allocation.getMac().isEmpty() && Ids.isMac(subscriber)
                ? Macs.format(Macs.parse(subscriber).get())
                : allocation.getMac();
    }

    /** Returns the allocation's DUID, or else a subscriber id that is a client identifier or DUID. */
    static String clientId(Allocation allocation) {
        String subscriber = allocation.getSubscriberId();
        boolean isIdentifier = !Ids.isMac(subscriber)
                && (OCTETS.matcher(subscriber).matches()
                        || PLAIN_DUID.matcher(subscriber).matches());
        String hex = allocation.getDuid().isEmpty() && isIdentifier ? subscriber : allocation.getDuid();
        byte[] octets = PLAIN.parseHex(hex.replace(":", ""));
        return octets.length < OCTETS_MIN || octets.length > OCTETS_MAX ? "" : WITH_COLONS.formatHex(octets);
    }

    /** Returns an identifier that no client sends. It contains the address, so each lease has its own. */
    static String placeholder(Allocation allocation) {
        Prefix address = AddressText.parseAddress(allocation.getIp()).get();
        String hex = switch (address.family()) {
            case IPV4 -> PLACEHOLDER_CLIENT_ID + PLAIN.toHexDigits((int) address.lo());
            case IPV6 -> PLACEHOLDER_DUID + PLAIN.toHexDigits(address.hi()) + PLAIN.toHexDigits(address.lo());
        };
        return WITH_COLONS.formatHex(PLAIN.parseHex(hex));
    }
}
