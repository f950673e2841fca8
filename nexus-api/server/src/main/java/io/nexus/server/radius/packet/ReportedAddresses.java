package io.nexus.server.radius.packet;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.ArrayList;
import java.util.List;

/**
 * The addresses and prefixes that an accounting packet names, without the values that mean "none yet".
 *
 * @param routes the blocks that are routed to the subscriber. They are in use too, but need no pool, and do not replace the
 *     session's own address.
 */
public record ReportedAddresses(List<Entry> entries, List<Entry> routes) {
    /** Further addresses of one packet are ignored. */
    private static final int ENTRIES_MAX = 32;

    /** RFC 2865, section 5.8: the BNG or the user selects the address. */
    private static final List<String> UNASSIGNED = List.of("255.255.255.254", "255.255.255.255");

    private static final Prefix LINK_LOCAL = new Prefix(Family.IPV6, 0xfe80L << 48, 0, 10);

    public record Entry(RadiusAttribute attribute, Prefix prefix) {
        public boolean isLinkLocal() {
            return LINK_LOCAL.contains(prefix);
        }

        /** True for the prefix of a link that has a whole pool of single addresses. All subscribers on the link share it. */
        public boolean isSubnetOf(PoolSpec pool) {
            return attribute == RadiusAttribute.FRAMED_IPV6_PREFIX
                    && !prefix.isAddress()
                    && pool.unitLength() == pool.cidr().family().bits()
                    && prefix.contains(pool.cidr());
        }
    }

    public static ReportedAddresses of(RadiusPacket packet) {
        List<Entry> entries = new ArrayList<>();
        for (RadiusAttribute attribute : RadiusAttribute.values()) {
            for (String text : AttributeForms.ofAddress(attribute).valuesIn(packet::values)) {
                Parsed<Prefix> parsed = AddressText.parseAddressOrPrefix(text);
                if (parsed.isOk() && !UNASSIGNED.contains(text) && entries.size() < ENTRIES_MAX) {
                    Prefix prefix = parsed.get();
                    Entry entry = new Entry(attribute, prefix);
                    if ((prefix.hi() != 0 || prefix.lo() != 0) && !entries.contains(entry)) {
                        entries.add(entry);
                    }
                }
            }
        }
        List<Entry> routes = new ArrayList<>();
        for (Prefix block : RouteAttributes.destinations(packet, "")) {
            if (routes.size() < ENTRIES_MAX && entries.stream().noneMatch(entry -> entry.prefix.contains(block))) {
                routes.add(new Entry(
                        block.family() == Family.IPV4
                                ? RadiusAttribute.FRAMED_IP_ADDRESS
                                : RadiusAttribute.DELEGATED_IPV6_PREFIX,
                        block));
            }
        }
        return new ReportedAddresses(entries, routes);
    }

    public boolean isOnlyIpv6() {
        return !entries.isEmpty() && all(entries, entry -> entry.prefix.family() == Family.IPV6);
    }

    /**
     * True if the packet names something that the pool could have served in the same attribute. Some BNGs report a single
     * address as Framed-IPv6-Prefix, which does not replace the link's prefix.
     */
    public boolean namesKindOf(PoolSpec pool) {
        boolean servesAddresses = pool.unitLength() == pool.cidr().family().bits();
        RadiusAttribute attribute = RadiusAttribute.of(pool);
        return any(entries, entry -> entry.attribute == attribute && entry.prefix.isAddress() == servesAddresses);
    }
}
