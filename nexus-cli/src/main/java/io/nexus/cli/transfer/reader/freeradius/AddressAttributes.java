package io.nexus.cli.transfer.reader.freeradius;

import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.cli.transfer.table.ColumnNames;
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

    /**
     * Reports a reply item as one row, which is a permanent allocation if the item gives one user a fixed address.
     *
     * @param holder the row with its subscriber, and without an address
     * @param place names the table or file in a warning
     */
    static void reportReply(SourceRow holder, String attribute, String value, String place, RowSink sink) {
        RowPosition position = holder.position();
        String key = ColumnNames.key(attribute.substring(attribute.lastIndexOf(':') + 1)); // As in reply:NAME.
        boolean isAddress = KEYS.contains(key);
        boolean isComputed =
                value.contains("%{") || value.startsWith("`") || value.startsWith("&") || value.endsWith("+");
        if (isAddress && isUnassigned(value)) {
            sink.skipped(position, "reply item without a fixed address");
        } else if (isAddress && !isComputed && !"DEFAULT".equals(holder.cells().get("subscriber_id"))) {
            holder.cells().put("ip", value);
            holder.cells().put("alloc_type", "permanent");
            sink.row(holder);
        } else {
            if (isAddress) {
                sink.warning("An address in " + place + " is computed or belongs to DEFAULT, and was not imported.");
            } else if (key.equals("framedipnetmask") && !value.equals("255.255.255.255")) {
                sink.warning("Framed-IP-Netmask in " + place + " can route a subnet to a user. Only the user's own"
                        + " address is imported, so exclude the rest of the subnet from its pool.");
            }
            sink.skipped(position, "reply item without a fixed address");
            reportUnused(position, attribute, value, place, sink);
        }
    }

    static void reportUnused(RowPosition position, String attribute, String value, String place, RowSink sink) {
        if (isSecret(attribute)) {
            sink.dismissed(position, value);
        } else {
            sink.unused(position, place, value);
        }
    }
}
