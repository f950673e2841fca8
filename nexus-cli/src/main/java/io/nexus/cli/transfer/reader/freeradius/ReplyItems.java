package io.nexus.cli.transfer.reader.freeradius;

import io.nexus.cli.transfer.source.PrefixUse;
import io.nexus.cli.transfer.source.RoutedBlocks;
import io.nexus.cli.transfer.source.RowOrigin;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.cli.transfer.table.ColumnNames;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reads the static addresses and routed blocks in the reply items of one file. A user's items may come in any order. */
final class ReplyItems {
    private static final String DEFAULT = "DEFAULT";

    private record Netmask(RowPosition position, String text) {}

    private final Map<String, String> ipv4ByUser = new HashMap<>();
    private final Map<String, Netmask> netmaskByUser = new LinkedHashMap<>();
    private final String place;
    private final RowSink sink;

    /** Creates a reader whose warnings name the table or file as {@code place}. */
    ReplyItems(String place, RowSink sink) {
        this.place = place;
        this.sink = sink;
    }

    /**
     * Reports a reply item as one row, which is a permanent allocation if the item gives one user a fixed address.
     *
     * @param holder the row with its subscriber, and without an address
     */
    void report(SourceRow holder, String attribute, String value) {
        RowPosition position = holder.position();
        String user = holder.cells().getOrDefault("subscriber_id", "");
        String key = ColumnNames.key(attribute.substring(attribute.lastIndexOf(':') + 1)); // As in reply:NAME.
        boolean isAddress = AddressAttributes.KEYS.contains(key);
        boolean isComputed =
                value.contains("%{") || value.startsWith("`") || value.startsWith("&") || value.endsWith("+");
        if (isAddress && AddressAttributes.isUnassigned(value)) {
            sink.skipped(position, "reply item without a fixed address");
        } else if (isAddress && !isComputed && !user.equals(DEFAULT)) {
            holder.cells().put("ip", value);
            holder.cells().put("alloc_type", "permanent");
            sink.row(holder.with(RowOrigin.AAA_STATIC, PrefixUse.of(key, value)));
            if (key.equals("framedipaddress")) {
                ipv4ByUser.put(user, value);
            }
        } else {
            if (isAddress) {
                sink.warning("An address in " + place + " is computed or belongs to DEFAULT, and was not imported.");
            } else if (key.equals("framedipnetmask") && RoutedBlocks.checkNetmask(value, sink)) {
                netmaskByUser.put(user, new Netmask(position, value));
            }
            RoutedBlocks.reportAttribute(position, key, value, sink);
            sink.skipped(position, "reply item without a fixed address");
            AddressAttributes.reportUnused(position, attribute, value, place, sink);
        }
    }

    /** Reports the blocks that the netmasks define. Call this after the last item. */
    void finish() {
        netmaskByUser.forEach((user, mask) -> {
            String address = ipv4ByUser.get(user);
            if (address == null) {
                sink.warning("A Framed-IP-Netmask in " + place + " has no fixed address, so new pools ignore it.");
            } else {
                RoutedBlocks.reportRoute(mask.position, "", address + "/" + mask.text, sink);
            }
        });
    }
}
