package io.nexus.cli.tenancy;

import java.util.List;
import java.util.Map;
import java.util.Random;

/** Draws the arguments of one identity of tenant A from its own values and from those in B's {@link TenantWorkload}. */
final class CallArguments {
    private final Random random;
    private final String identity;

    /** The first three octets of the identity's own IPv4 pool. */
    private final String network;

    CallArguments(Random random, String identity) {
        this.random = random;
        this.identity = identity;
        this.network = Map.of(Tenants.RED, "10.#.4", Tenants.GREEN, "10.#.5", Tenants.AMBER, "10.#.7")
                .get(identity);
    }

    /** Returns a value for the field with this name. */
    Object draw(String field) {
        return switch (field) {
            case "pool_id" -> pool();
            case "pools" -> random.nextBoolean() ? List.of(pool()) : List.of(identity, pool());
            case "new_pool" -> mostly(identity + any("-new", "-spare"), any("blue#", "blue#-group", identity));
            case "group" -> mostly(identity + "-group", any("blue#-group", "blue#"));
            case "isp", "isp_id" -> mostly("red#", "blue#");
            case "realm" -> mostly("red#.example", any("blue#.example", "BLUE#.example", ""));
            case "space" -> any(ownSpace(), any("default", "blue#-vrf", "amber#-vrf", "unknown#-vrf"));
            case "cidr" ->
                random.nextBoolean()
                        ? any(network + ".0/25", "10.#.6.0/26", "10.#.8.0/25", "10.#.8.128/25")
                        : foreignPrefix();
            case "range" -> any(network + ".2-" + network + ".30", "10.#.0.64-10.#." + any("1.9", "7.255"));
            case "ip", "Framed-IP-Address", "reply:Framed-IP-Address", "gateway" -> address();
            case "Delegated-IPv6-Prefix", "reply:Delegated-IPv6-Prefix" ->
                any("2001:db8:#::/56", "2001:db8:#:8000::/56");
            case "reply:Framed-Route" -> foreignPrefix() + " 0.0.0.0 1";
            case "reply:Framed-Pool" -> pool();
            case "radius_attributes" -> radiusAttribute();
            case "subscriber_id", "subscriber", "User-Name" -> subscriber();
            case "mac", "Calling-Station-Id" -> "02:00:00:00:00:0" + (1 + random.nextInt(6));
            case "gateway_id", "NAS-Identifier", "bng_id" -> any("bng#", "bng#", identity + "-nas");
            case "source", "NAS-IP-Address" -> mostly("192.0.2.1", "192.0.2.2");
            case "Acct-Session-Id" -> any("s", "redial") + (1 + random.nextInt(3));
            case "Acct-Status-Type" -> any("Start", "Interim-Update", "Stop", "Accounting-On", "Accounting-Off");
            case "request_id" -> "r#-" + (1 + random.nextInt(9));
            case "ttl", "ttl_seconds", "default_ttl_seconds", "hold_seconds" -> any(600, 86_400);
            case "second_line" -> any("allow", "reject");
            case "partial_login" -> any("admit", "reject");
            case "draining", "all_addresses" -> random.nextInt(4) == 0;
            case "replicas", "subscriber_limit" -> 1;
            case "fields" -> List.of(any("cidr", "cidr", "range", "space", "gateway", "hold_seconds"));
            case "device" -> "ont#";
            case "node" -> "n1";
            case "name" -> "blue#-bng";
            default -> throw new IllegalArgumentException("No values are defined for " + field);
        };
    }

    /** Mostly returns the identity's own pools, because only an admitted call can have side effects. */
    private String pool() {
        return mostly(
                mostly(identity, identity + any("-new", "-spare", "-group", "-v6")),
                any("blue#", "blue#-v6", "blue#-lan", "blue#-vpn", "blue#-group"));
    }

    private String ownSpace() {
        return identity.equals(Tenants.AMBER) ? "amber#-vrf" : "default";
    }

    private String subscriber() {
        return switch (random.nextInt(4)) {
            case 0 -> any("ann", "zoe", "joe") + any("@blue#.example", "@blue#.example", "@BLUE#.Example");
            case 1 -> any("kim#", "kim#", "vpn#", "02:00:00:00:00:04", "0200.0000.0004");
            default -> identity.equals(Tenants.RED) ? "eve@red#.example" : "eve#";
        };
    }

    private String address() {
        return any(network, network, "10.#.0", "10.#.0", "10.#.2") + "." + any(2, 2, 3, 4, 40);
    }

    private String foreignPrefix() {
        return any("10.#.0.0/26", "10.#.0.128/25", "10.#.1.0/24", "10.#.2.0/23", "10.#.0.0/16");
    }

    private Map<String, String> radiusAttribute() {
        return any(
                Map.of("Session-Timeout", "86400"),
                Map.of("Acct-Interim-Interval", "7200"),
                Map.of(any("Framed-IP-Address", "framed-ip-address"), "10.#.0.2"),
                Map.of(any("Delegated-IPv6-Prefix", "Framed-IPv6-Prefix", "Framed-IPv6-Route"), "2001:db8:#::/56"),
                Map.of("Framed-Route", foreignPrefix() + " 0.0.0.0 1"),
                Map.of("Cisco-AVPair", any("ip:addr=10.#.0.2", "ip:route=10.#.0.0 255.255.255.0")));
    }

    private String mostly(String usual, String rare) {
        return random.nextInt(5) == 0 ? rare : usual;
    }

    @SafeVarargs
    private <T> T any(T... values) {
        return values[random.nextInt(values.length)];
    }
}
