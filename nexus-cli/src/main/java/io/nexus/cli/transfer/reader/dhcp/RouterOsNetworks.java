package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.NetworkFact;
import io.nexus.cli.transfer.source.NetworkFact.Kind;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reports the subnets, gateways and router addresses of a RouterOS export. */
final class RouterOsNetworks {
    static final Set<String> MENUS = Set.of("ip dhcp-server network", "ip address");
    static final String LOCAL_ADDRESS = "local-address";

    private static final Pattern WITH_LENGTH = Pattern.compile("([0-9.]+)(?:/([12]?[0-9]|3[0-2]))?");

    private final RowSink sink;

    RouterOsNetworks(RowSink sink) {
        this.sink = sink;
    }

    /** Reports an entry of one of {@link #MENUS}, and returns the names of the properties that it has used. */
    Set<String> report(RowPosition position, String menu, RouterOsProperties entry) {
        if (menu.equals("ip address")) {
            return entry.isSet("disabled") ? Set.of() : ownAddress(position, entry);
        }
        entry.list("gateway").forEach(address -> address(position, Kind.GATEWAY, address));
        boolean isSubnet = !subnet(position, entry.get("address")).isEmpty();
        return isSubnet ? Set.of("address", "gateway") : Set.of("gateway");
    }

    /** Reports an address of the router. PPP's {@code local-address} may instead name a pool, which states nothing. */
    void router(RowPosition position, String address) {
        address(position, Kind.ROUTER, address);
    }

    private void address(RowPosition position, Kind kind, String address) {
        if (RouterOsEntries.isAddress(address)) {
            sink.network(NetworkFact.of(position, kind, address));
        }
    }

    /** On a point-to-point link, {@code network} is the peer's address, which stays unused. */
    private Set<String> ownAddress(RowPosition position, RouterOsProperties entry) {
        Matcher address = WITH_LENGTH.matcher(entry.get("address"));
        if (!address.matches()) {
            return Set.of();
        }
        router(position, address.group(1));
        String network = subnet(position, address.group());
        return network.equals(entry.get("network")) ? Set.of("address", "network") : Set.of("address");
    }

    /** Reports the subnet of text such as {@code 10.0.0.1/24}, and returns its first address, or empty if it has none. */
    private String subnet(RowPosition position, String text) {
        Matcher address = WITH_LENGTH.matcher(text);
        if (!address.matches() || address.group(2) == null || text.endsWith("/0") || text.endsWith("/32")) {
            return "";
        }
        String subnet = Prefixes.containing(text);
        sink.network(NetworkFact.of(position, Kind.SUBNET, subnet));
        return subnet.substring(0, subnet.indexOf('/'));
    }
}
