package io.nexus.cli.transfer.proposal;

import io.nexus.cli.transfer.validation.StatedNetwork;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The subnets, dynamic ranges and default gateways that a file states for one address space. */
final class SpaceNetworks {
    /** A shorter subnet, such as RouterOS' {@code 0.0.0.0/0}, holds defaults and describes no link. */
    private static final int SUBNET_LENGTH_MIN = 8;

    private final Map<Prefix, String> subnetNames = new HashMap<>();
    private final List<StatedNetwork> ranges = new ArrayList<>();
    private final NavigableMap<Prefix, Integer> gatewayOrder = new TreeMap<>();
    private final List<AddressRange> withheld = new ArrayList<>();

    SpaceNetworks(List<StatedNetwork> networks) {
        StatedNetwork.gateways(networks)
                .forEach(
                        gateway -> gatewayOrder.putIfAbsent(gateway.addresses().coveringPrefix(), gatewayOrder.size()));
        for (StatedNetwork network : networks) {
            Prefix covering = network.addresses().coveringPrefix();
            switch (network.kind()) {
                case GATEWAY, ROUTER -> {}
                case RESTRICTED, ROUTED -> withheld.add(network.addresses());
                case RANGE -> ranges.add(network);
                case SUBNET -> {
                    if (covering.length() >= SUBNET_LENGTH_MIN) {
                        subnetNames.putIfAbsent(covering, network.name());
                    }
                }
            }
        }
    }

    /** Returns whether the file states the subnet, and dynamic ranges anywhere, so that a subnet without one has none. */
    boolean describes(Prefix subnet) {
        return !ranges.isEmpty() && subnetNames.containsKey(subnet);
    }

    List<StatedNetwork> ranges() {
        return ranges;
    }

    boolean isGateway(AddressRange range) {
        return range.first().equals(range.last()) && gatewayOrder.containsKey(range.first());
    }

    /** Returns the routed blocks and the restricted ranges. */
    List<AddressRange> withheld() {
        return withheld;
    }

    /** Returns the default gateways, and the network and broadcast addresses of the subnets. */
    List<Prefix> infrastructure() {
        List<Prefix> addresses = new ArrayList<>(gatewayOrder.keySet());
        for (Prefix subnet : subnetNames.keySet()) {
            if (subnet.hasNetworkAddress() || subnet.hasRouterAddress()) {
                addresses.add(subnet.firstAddress());
            }
            if (subnet.hasNetworkAddress()) {
                addresses.add(subnet.lastAddress());
            }
        }
        return addresses;
    }

    /** Returns the longest subnet that contains the addresses, or null. */
    @Nullable
    Prefix subnetOf(AddressRange addresses) {
        for (int length = addresses.coveringPrefix().length();
                length >= SUBNET_LENGTH_MIN && !subnetNames.isEmpty();
                length--) {
            Prefix subnet = AddressSet.widened(addresses.first(), length);
            if (subnetNames.containsKey(subnet)) {
                return subnet;
            }
        }
        return null;
    }

    /** Returns the other system's name for a subnet, or empty. */
    String nameOf(Prefix subnet) {
        return subnetNames.getOrDefault(subnet, "");
    }

    /** Returns the best gateway of a subnet, or null. A longer subnet keeps its own gateways. */
    @Nullable
    Prefix gatewayOf(Prefix subnet) {
        return gatewayOrder.subMap(subnet.firstAddress(), true, subnet.lastAddress(), true).entrySet().stream()
                .filter(entry -> {
                    Prefix own = subnetOf(AddressRange.of(entry.getKey()));
                    return own == null || own.contains(subnet);
                })
                .min(Comparator.comparingInt(Map.Entry::getValue))
                .map(Map.Entry::getKey)
                .orElse(null);
    }
}
