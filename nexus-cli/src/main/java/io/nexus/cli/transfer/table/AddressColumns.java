package io.nexus.cli.transfer.table;

import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Chooses the addresses of a row in a table that has several address columns, such as one for each address family. */
final class AddressColumns {
    /** A column that may also hold a street address. */
    static final String ADDRESS = "address";

    /** A column that may also hold a prefix length, as in the HTTP API, or the subnet of another address. */
    static final String PREFIX = "prefix";

    /** Matches mistyped addresses too, which validation must refuse. */
    private static final Pattern ADDRESS_LIKE =
            Pattern.compile("(?s)(?:[0-9]++\\.[0-9]++\\.|\\p{XDigit}*+:\\p{XDigit}*+:).*");

    private static final Pattern DAMAGED = Pattern.compile("#.+|.*[0-9].+");
    private static final Pattern IPV4_SUBNET_LENGTH = Pattern.compile("/?([12][0-9]|3[01])");
    private static final Set<String> UNSPECIFIED = Set.of("0.0.0.0", "::", "::/0");

    /**
     * An address column.
     *
     * @param key the {@linkplain ColumnNames#key key} of the name, without a remark
     * @param isGuessed whether a secondary name has matched, so that the column may hold other text
     */
    record Column(int index, String name, String key, boolean isGuessed) {}

    record Address(String text, String column) {
        boolean isIpv6() {
            return text.indexOf(':') >= 0;
        }
    }

    private AddressColumns() {}

    /**
     * Returns the row's different addresses.
     *
     * @param columns in order of preference
     */
    static List<Address> addresses(List<Column> columns, RowPosition position, List<String> values, RowSink sink) {
        List<Address> addresses = new ArrayList<>(2);
        for (Column column : columns) {
            String text = column.index < values.size() ? values.get(column.index) : "";
            if (text.isEmpty() || text.equals("-") || UNSPECIFIED.contains(text)) {
                continue;
            }
            if (!column.isGuessed || ADDRESS_LIKE.matcher(text).matches()) {
                Address address = new Address(text, column.name);
                if (addresses.stream().noneMatch(earlier -> supersedes(earlier, address, column.key))) {
                    addresses.add(address);
                } else if (addresses.stream().noneMatch(earlier -> accompanies(text, earlier))) {
                    sink.unused(position, "column " + column.name, text);
                }
            } else if (column.key.equals(PREFIX) && addresses.size() == 1 && beginsSubnet(addresses.get(0), text)) {
                sink.warning("Column " + ColumnNames.shortened(column.name) + " may give rows whole IPv4 subnets, but"
                        + " Nexus takes the length from the pool. To import subnets, add --map prefix_length=COLUMN.");
            } else if (!column.key.equals(ADDRESS)
                    && !column.key.equals(PREFIX)
                    && DAMAGED.matcher(text).matches()) {
                sink.warning(
                        "Column " + ColumnNames.shortened(column.name) + " has values that are not addresses, and"
                                + " they were not imported. Correct any that stands for an address, or the address stays free.");
            }
        }
        return addresses;
    }

    private static boolean supersedes(Address earlier, Address later, String laterKey) {
        return earlier.text.equalsIgnoreCase(later.text)
                || (laterKey.equals(ADDRESS) && earlier.isIpv6() == later.isIpv6())
                || (laterKey.equals(PREFIX) && (!later.isIpv6() || isSubnetOf(later.text, earlier.text)));
    }

    /** Returns whether the text only repeats the address or names its subnet. */
    private static boolean accompanies(String text, Address address) {
        return address.text.equalsIgnoreCase(text) || isSubnetOf(text, address.text);
    }

    /** For example, 10.0.0.8 begins a subnet of length 29. Beside 10.0.0.9, that length can only be a netmask. */
    private static boolean beginsSubnet(Address address, String length) {
        Matcher bits = IPV4_SUBNET_LENGTH.matcher(length);
        if (address.isIpv6() || !bits.matches()) {
            return false;
        }
        Parsed<Prefix> host = AddressText.parseAddress(address.text);
        Parsed<Prefix> subnet = AddressText.parseSubnet(address.text + "/" + bits.group(1));
        return host.isOk()
                && subnet.isOk()
                && subnet.get().address().equals(host.get().address());
    }

    private static boolean isSubnetOf(String subnet, String address) {
        Parsed<Prefix> outer = AddressText.parseSubnet(subnet);
        Parsed<Prefix> inner = AddressText.parseAddress(address.split("/", 2)[0]);
        return outer.isOk() && inner.isOk() && outer.get().contains(inner.get());
    }
}
