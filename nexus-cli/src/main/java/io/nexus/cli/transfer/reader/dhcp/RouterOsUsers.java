package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.PrefixUse;
import io.nexus.cli.transfer.source.RoutedBlocks;
import io.nexus.cli.transfer.source.RowOrigin;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.Vacancy;
import io.nexus.cli.transfer.table.ColumnNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Turns PPP secrets, User Manager's users and running PPP sessions into rows, one for each address or prefix. Each
 * method returns the names of the properties that it has used.
 */
final class RouterOsUsers {
    static final String NAME = "name";
    static final String USERNAME = "username";
    static final String CALLER = "caller-id";
    static final String REMOTE_ADDRESS = "remote-address";
    static final String REMOTE_PREFIX = "remote-ipv6-prefix";
    static final String IP_ADDRESS = "ip-address";
    static final String ATTRIBUTES = "attributes";

    private static final Set<String> ADDRESS_ATTRIBUTES =
            Set.of("framed-ip-address", "framed-ipv6-address", "framed-ipv6-prefix", "delegated-ipv6-prefix");
    /** These values of Framed-IP-Address leave the choice to the BNG or the client (RFC 2865, section 5.8). */
    private static final Set<String> UNASSIGNED = Set.of("255.255.255.254", "255.255.255.255");

    /** The value of a property or attribute that can hold an address. */
    private record Value(String name, String address) {}

    private final LeaseMapper mapper;
    private final RowSink sink;
    private final RouterOsPools pools;

    RouterOsUsers(LeaseMapper mapper, RouterOsPools pools, RowSink sink) {
        this.pools = pools;
        this.mapper = mapper;
        this.sink = sink;
    }

    Set<String> secret(RowPosition position, RouterOsProperties entry, boolean isDisabled) {
        new RouterOsNetworks(sink).router(position, entry.get(RouterOsNetworks.LOCAL_ADDRESS));
        fixed(
                position,
                RouterOsEntries.SECRETS,
                entry,
                isDisabled,
                List.of(
                        new Value(REMOTE_ADDRESS, entry.get(REMOTE_ADDRESS)),
                        new Value(REMOTE_PREFIX, entry.get(REMOTE_PREFIX))));
        return Set.of(NAME, REMOTE_ADDRESS, REMOTE_PREFIX, RouterOsNetworks.LOCAL_ADDRESS);
    }

    /** Version 6 has {@code ip-address=ADDRESS}, and version 7 has {@code attributes=NAME:VALUE,NAME:VALUE}. */
    Set<String> managedUser(RowPosition position, String menu, RouterOsProperties entry, boolean isDisabled) {
        List<Value> addresses = new ArrayList<>(List.of(new Value(IP_ADDRESS, entry.get(IP_ADDRESS))));
        String netmask = "";
        for (String attribute : entry.list(ATTRIBUTES)) {
            int colon = attribute.indexOf(':');
            String name = attribute.substring(0, Math.max(0, colon)).toLowerCase(Locale.ROOT);
            String value = attribute.substring(colon + 1).strip();
            if (ADDRESS_ATTRIBUTES.contains(name)) {
                addresses.add(new Value(name, UNASSIGNED.contains(value) ? "" : value));
            } else if (name.equals("framed-ip-netmask")) {
                netmask = RoutedBlocks.checkNetmask(value, sink) ? value : "";
            } else if (!RouterOsProperties.isSecret(name)) {
                RoutedBlocks.reportAttribute(position, ColumnNames.key(name), value, sink);
                sink.unused(position, "property attributes of /" + menu, value);
            }
        }
        for (Value value : addresses) {
            if (!netmask.isEmpty()
                    && value.name.equals("framed-ip-address")
                    && RouterOsEntries.isAddress(value.address)) {
                RoutedBlocks.reportRoute(position, "", value.address + "/" + netmask, sink);
            }
        }
        fixed(position, menu, entry, isDisabled, addresses);
        return Set.of(NAME, USERNAME, IP_ADDRESS, ATTRIBUTES);
    }

    Set<String> session(RowPosition position, RouterOsProperties entry) {
        String address = entry.get(RouterOsEntries.ADDRESS);
        if (RouterOsEntries.isAbsent(address)) {
            sink.skipped(position, "session without an address");
        } else {
            mapper.emit(
                    position,
                    PppUsers.session(address, PrefixUse.UNSTATED, entry.get(NAME), entry.get(CALLER)),
                    entry::get);
        }
        return Set.of(NAME, RouterOsEntries.ADDRESS);
    }

    private void fixed(
            RowPosition position, String menu, RouterOsProperties entry, boolean isDisabled, List<Value> values) {
        String kind = menu.equals(RouterOsEntries.SECRETS) ? "PPP secret" : "User Manager user";
        // User Manager is a RADIUS server.
        RowOrigin origin = menu.equals(RouterOsEntries.SECRETS) ? RowOrigin.BNG_STATIC : RowOrigin.AAA_STATIC;
        List<Value> addresses = values.stream()
                .filter(value -> !RouterOsEntries.isAbsent(value.address))
                .toList();
        if (addresses.isEmpty()) {
            sink.skipped(position, kind + " without a fixed address");
        }
        String user = entry.get(entry.get(USERNAME).isEmpty() ? NAME : USERNAME);
        for (Value value : addresses) {
            String address = value.address;
            if (!RouterOsEntries.isAddress(address)) {
                sink.skipped(position, kind + " whose address is the name of a pool");
            } else if (isDisabled) {
                sink.vacant(position, address, Vacancy.WITHHELD);
            } else {
                PrefixUse use = PrefixUse.of(ColumnNames.key(value.name), address);
                mapper.emit(
                        position,
                        PppUsers.fixedAddress(address, origin, use, user).pool(pools.poolOf(menu, entry, use)),
                        entry::get);
            }
        }
    }
}
