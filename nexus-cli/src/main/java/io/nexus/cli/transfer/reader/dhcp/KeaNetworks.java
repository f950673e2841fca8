package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.NetworkFact;
import io.nexus.cli.transfer.source.NetworkFact.Kind;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.statemachine.model.AddressText;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Reports the subnets, dynamic ranges and default gateways of Kea's configuration. */
final class KeaNetworks {
    private final RowSink sink;
    private final DynamicRanges ranges;

    KeaNetworks(RowSink sink) {
        this.sink = sink;
        this.ranges = new DynamicRanges(sink);
    }

    /** Reads any object, and returns the members whose addresses it has used. */
    Set<String> read(KeaObject object) {
        return switch (object.key()) {
            case "shared-networks" -> {
                readClasses(object);
                object.scope().name = object.value("name");
                yield Set.of();
            }
            case "subnet4", "subnet6" -> readSubnet(object);
            case "pools" -> readPool(object);
            case "pd-pools" -> readDelegation(object);
            case "option-data" -> readRouters(object);
            default -> Set.of();
        };
    }

    void finish() {
        ranges.finish();
    }

    /** A client must belong to one of the classes. ALL and UNKNOWN are built in, and HA_NAME only selects a load-balancing peer. */
    private static void readClasses(KeaObject object) {
        for (String member : List.of("client-class", "client-classes")) {
            for (String name : object.values(member)) {
                if (name.equals("ALL") || name.startsWith("HA_")) {
                    object.scope().permitAll();
                } else if (!name.isEmpty()) {
                    object.scope().permit(member + " " + name, name.equals("UNKNOWN"));
                }
            }
        }
    }

    private Set<String> readSubnet(KeaObject subnet) {
        readClasses(subnet);
        if (subnet.has("subnet")) { // Kea accepts a subnet with host bits, such as 10.0.0.1/24.
            String text = subnet.value("subnet").replaceAll("\\s", "");
            sink.network(NetworkFact.of(subnet.position(), Kind.SUBNET, Prefixes.containing(text)));
        }
        return Set.of("subnet");
    }

    private Set<String> readPool(KeaObject pool) {
        readClasses(pool);
        if (pool.has("pool")) {
            ranges.add(pool.position(), pool.value("pool").replaceAll("\\s", ""), 0, pool.scope());
        }
        return Set.of("pool");
    }

    private Set<String> readDelegation(KeaObject pool) {
        long length = KeaRow.number(pool.value("delegated-len"));
        if (length < 1 || length > 128) {
            sink.warning("Proposed pools ignore the prefixes in " + pool.position()
                    + ": delegated-len is not a whole number from 1 to 128.");
            return Set.of();
        }
        readClasses(pool);
        String prefix = pool.value("prefix") + "/" + pool.value("prefix-len");
        ranges.addDelegated(pool.position(), prefix, (int) length, pool.scope());
        if (KeaRow.number(pool.value("excluded-prefix-len")) > 0) {
            sink.warning("Nexus delegates whole prefixes, and ignores Kea's excluded-prefix (RFC 6603).");
        }
        return Set.of("prefix");
    }

    /** Reads option 3 of DHCPv4 (RFC 2132), whose data is a list of addresses, or hex digits. */
    private Set<String> readRouters(KeaObject option) {
        boolean isRouters =
                option.value("name").equals("routers") || option.value("code").equals("3");
        if (!isRouters || (option.has("space") && !option.value("space").equals("dhcp4"))) {
            return Set.of();
        }
        List<String> routers = new ArrayList<>();
        byte[] octets = option.value("csv-format").equals("false")
                ? Identifiers.octets(option.value("data").replace(' ', ':'))
                : null;
        for (int at = 0; octets != null && at + 4 <= octets.length; at += 4) {
            routers.add((octets[at] & 0xff) + "." + (octets[at + 1] & 0xff) + "." + (octets[at + 2] & 0xff) + "."
                    + (octets[at + 3] & 0xff));
        }
        if (octets == null) {
            routers.addAll(List.of(option.value("data").split("[\\s,]++", -1)));
        }
        if (!routers.stream()
                .allMatch(router -> AddressText.parseAddress(router).isOk())) {
            return Set.of();
        }
        routers.forEach(router -> sink.network(NetworkFact.of(option.position(), Kind.GATEWAY, router)));
        return Set.of("data");
    }
}
