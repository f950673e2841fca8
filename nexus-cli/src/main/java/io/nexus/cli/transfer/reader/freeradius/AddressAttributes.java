package io.nexus.cli.transfer.reader.freeradius;

import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** The RADIUS attributes that give a user an address or a prefix. */
final class AddressAttributes {
    /** The attributes' names in lower case without hyphens, which are also the names of their SQL columns. */
    static final List<String> KEYS =
            List.of("framedipaddress", "framedipv6address", "framedipv6prefix", "delegatedipv6prefix");

    /** The first two values leave the choice to the BNG or the client (RFC 2865, section 5.8). */
    private static final Set<String> UNASSIGNED =
            Set.of("255.255.255.254", "255.255.255.255", "0.0.0.0", "::", "::/0", "");

    private static final Pattern SECRET = Pattern.compile("(?i)password|secret|passphrase|psk|key$");

    private AddressAttributes() {}

    static boolean isUnassigned(String value) {
        return UNASSIGNED.contains(value);
    }

    /** Returns whether no message may quote the value of this attribute. */
    static boolean isSecret(String attribute) {
        return SECRET.matcher(attribute).find();
    }

    static void reportUnused(RowPosition position, String attribute, String value, String place, RowSink sink) {
        if (isSecret(attribute)) {
            sink.dismissed(position, value);
        } else {
            sink.unused(position, place, value);
        }
    }
}
