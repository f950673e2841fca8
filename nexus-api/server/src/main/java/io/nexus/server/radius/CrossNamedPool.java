package io.nexus.server.radius;

import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * An IPv6 pool or pool group that a reply names in the attribute of another kind of IPv6 address. For example, SR OS expects the
 * pool of DHCPv6 addresses in Framed-IPv6-Pool, which RFC 3162 defines for prefixes. Once Nexus has served the pool, the BNG
 * must not look for it too.
 *
 * @param kind the kind of address whose pool attribute has the name
 */
public record CrossNamedPool(RadiusAttribute kind, String name) {
    private static final List<RadiusAttribute> IPV6_KINDS = List.of(
            RadiusAttribute.FRAMED_IPV6_ADDRESS,
            RadiusAttribute.FRAMED_IPV6_PREFIX,
            RadiusAttribute.DELEGATED_IPV6_PREFIX);

    /** Returns such pools that have served the login, given the attributes that Nexus adds to its reply. */
    public static List<CrossNamedPool> served(
            RadiusPacket login, Map<String, List<String>> additions, CallContext context) {
        List<CrossNamedPool> served = new ArrayList<>();
        for (RadiusAttribute kind : IPV6_KINDS) {
            String name = LeaseSourceSelector.namedPool(login, kind);
            if (!name.isEmpty()) {
                GroupEntry group = context.resolver().localGroup(name);
                List<String> poolIds = group == null ? List.of(name) : group.pools();
                if (poolIds.stream()
                        .map(context.directory()::byId)
                        .filter(Objects::nonNull)
                        .anyMatch(pool -> hasServedUnnamedKind(pool, login, additions))) {
                    served.add(new CrossNamedPool(kind, name));
                }
            }
        }
        return served;
    }

    /** Returns the standard attribute that has the name. */
    public String attribute() {
        return AddressAttributes.poolAttribute(kind);
    }

    /** If the pool's own attribute has the name too, the other one means a pool of that name on the BNG. */
    private static boolean hasServedUnnamedKind(
            PoolEntry pool, RadiusPacket login, Map<String, List<String>> additions) {
        RadiusAttribute own = RadiusAttribute.of(pool.spec());
        return IPV6_KINDS.contains(own)
                && LeaseSourceSelector.namedPool(login, own).isEmpty()
                && additions.getOrDefault(own.text(), List.of()).stream()
                        .map(AddressText::parseAddressOrPrefix)
                        .anyMatch(
                                address -> address.isOk() && pool.spec().cidr().contains(address.get()));
    }
}
