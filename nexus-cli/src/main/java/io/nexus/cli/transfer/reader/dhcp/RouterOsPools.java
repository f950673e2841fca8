package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.source.PrefixUse;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads the pools of a RouterOS export, and the PPP profiles and DHCP servers that use them. */
final class RouterOsPools {
    static final String PROFILES = "ppp profile";
    private static final String SERVERS = "ip dhcp-server";
    private static final String IPV6_SERVERS = "ipv6 dhcp-server";
    static final Set<String> MENUS = Set.of(
            "ip pool",
            "ipv6 pool",
            PROFILES,
            SERVERS,
            IPV6_SERVERS,
            SERVERS + " matcher",
            SERVERS + " vendor-class-id");

    private static final String ADDRESS_POOL = "address-pool";
    private static final Set<String> NO_POOL = Set.of("", "none", "static-only");
    private static final Pattern LENGTH = Pattern.compile("[0-9]{1,3}");

    /** A profile or server, and what it takes from a pool. */
    private record Consumer(String menu, String name, PrefixUse use) {}

    private final Map<Consumer, String> poolNames = new HashMap<>();
    private final Map<String, RangeScope> ipv4Pools = new HashMap<>();
    private final Map<String, RangeScope> ipv6Pools = new HashMap<>();
    private final DynamicRanges ranges;
    private final RowSink sink;

    RouterOsPools(RowSink sink) {
        this.sink = sink;
        this.ranges = new DynamicRanges(sink);
    }

    /** Reads an entry of one of {@link #MENUS}, and returns the properties whose addresses it has used. */
    Set<String> read(RowPosition position, String menu, RouterOsProperties entry) {
        String name = entry.get("name");
        switch (menu) {
            case "ip pool" -> {
                entry.list("ranges").forEach(range -> ranges.add(position, range, 0, scope(ipv4Pools, name)));
                if (!name.isEmpty() && !NO_POOL.contains(entry.get("next-pool"))) {
                    sink.nextPool(name, entry.get("next-pool"));
                }
                return Set.of("ranges");
            }
            case "ipv6 pool" -> {
                String length = entry.get("prefix-length");
                int unit = LENGTH.matcher(length).matches() ? Integer.parseInt(length) : 0;
                if (RouterOsEntries.isAddress(entry.get("prefix"))) {
                    ranges.add(position, entry.get("prefix"), unit, scope(ipv6Pools, name));
                }
                return Set.of("prefix");
            }
            case PROFILES -> {
                readProfile(position, name.isEmpty() ? builtInProfile(entry.target()) : name, entry);
                return Set.of(RouterOsNetworks.LOCAL_ADDRESS);
            }
            case SERVERS -> link(new Consumer(menu, name, PrefixUse.UNSTATED), entry.get(ADDRESS_POOL));
            case IPV6_SERVERS -> { // Older versions have no prefix-pool, and delegate from address-pool.
                String property = entry.get("prefix-pool").isEmpty() ? ADDRESS_POOL : "prefix-pool";
                link(new Consumer(menu, name, PrefixUse.DELEGATED), entry.get(property));
            }
            default -> {
                // The pool has its own name, so only the requests that name it reach it.
                if (isPool(entry.get(ADDRESS_POOL)) && !entry.isSet(RouterOsEntries.DISABLED)) {
                    scope(ipv4Pools, entry.get(ADDRESS_POOL)).deny("/" + menu + " " + name, false);
                }
            }
        }
        return Set.of();
    }

    /** Returns the pool that would serve a PPP secret, lease or binding if it had no address of its own, or empty. */
    String poolOf(String menu, RouterOsProperties entry, PrefixUse use) {
        String profile = entry.get("profile").isEmpty() ? "default" : entry.get("profile");
        Consumer consumer = menu.equals(RouterOsEntries.SECRETS)
                ? new Consumer(PROFILES, profile, use)
                : new Consumer(menu.equals(RouterOsEntries.LEASES) ? SERVERS : IPV6_SERVERS, entry.get("server"), use);
        return poolNames.getOrDefault(consumer, "");
    }

    void finish() {
        ranges.finish();
    }

    private void readProfile(RowPosition position, String name, RouterOsProperties entry) {
        link(new Consumer(PROFILES, name, PrefixUse.UNSTATED), entry.get(RouterOsUsers.REMOTE_ADDRESS));
        link(new Consumer(PROFILES, name, PrefixUse.FRAMED), entry.get("remote-ipv6-prefix-pool"));
        link(new Consumer(PROFILES, name, PrefixUse.DELEGATED), entry.get("dhcpv6-pd-pool"));
        String local = entry.get(RouterOsNetworks.LOCAL_ADDRESS);
        new RouterOsNetworks(sink).router(position, local);
        if (isPool(local)) {
            sink.warning("The router takes its own local-address from the pool " + TerminalText.quote(local)
                    + ", and Nexus does not learn those addresses. Give the PPP profile a fixed local-address.");
        }
    }

    private void link(Consumer consumer, String pool) {
        if (!isPool(pool)) {
            return;
        }
        if (!consumer.name.isEmpty()) {
            poolNames.put(consumer, pool);
        }
        if (consumer.use == PrefixUse.UNSTATED) {
            return;
        }
        RangeScope scope = scope(ipv6Pools, pool);
        boolean hasBothUses = scope.prefixUse != PrefixUse.UNSTATED && scope.prefixUse != consumer.use;
        scope.prefixUse = hasBothUses ? PrefixUse.DELEGATED : consumer.use;
        if (hasBothUses) {
            sink.warning("The pool " + TerminalText.quote(pool) + " serves both link prefixes and delegated prefixes."
                    + " A Nexus pool has one RADIUS attribute, so a new pool only delegates.");
        }
    }

    /** An export names the two built-in profiles by their ids. */
    private static String builtInProfile(String target) {
        return switch (target) {
            case "*0", "0" -> "default";
            case "*FFFFFFFE" -> "default-encryption";
            default -> target;
        };
    }

    private static boolean isPool(String value) {
        return !NO_POOL.contains(value) && !RouterOsEntries.isAbsent(value) && !RouterOsEntries.isAddress(value);
    }

    private static RangeScope scope(Map<String, RangeScope> pools, String name) {
        RangeScope scope = pools.computeIfAbsent(name, unused -> new RangeScope(null));
        scope.name = name;
        return scope;
    }
}
