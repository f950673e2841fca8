package io.nexus.server.radius;

import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.session.GrantedLease;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import java.util.Optional;

/** Chooses the Framed-IP-Netmask of a {@linkplain RadiusPacket#isDhcpLogin DHCP login}. Stateless. */
final class DhcpNetmask {
    static final String NAME = "Framed-IP-Netmask";

    private static final long HOST_MASK = 0xffff_ffffL;

    private DhcpNetmask() {}

    /** Returns the mask of the pool that has the login's IPv4 address, unless the AAA server has sent its own. */
    static Optional<String> of(RadiusPacket login, List<GrantedLease> leases) {
        if (!login.isDhcpLogin() || !login.text("reply:" + NAME).isEmpty()) {
            return Optional.empty();
        }
        for (GrantedLease lease : leases) {
            PoolEntry pool = lease.view().pool();
            Prefix address = lease.view().allocation().prefix();
            boolean isRoute = lease.source().requested() != null
                    && !address.address().equals(login.text("reply:Framed-IP-Address"));
            if (pool != null && address.family() == Family.IPV4 && !isRoute && isSubnetOf(pool.spec(), address)) {
                return Optional.of(Prefix.masked(
                                Family.IPV4, 0, HOST_MASK, pool.spec().cidr().length())
                        .address());
            }
        }
        return Optional.empty();
    }

    /** A pool may be only a part of the BNG's subnet. Its mask could then cut the client off from its gateway. */
    private static boolean isSubnetOf(PoolSpec pool, Prefix address) {
        Prefix gateway = pool.gateway();
        AddressRange subnet = AddressRange.of(pool.cidr());
        return gateway != null
                && pool.cidr().contains(gateway)
                && !address.equals(subnet.first())
                && !address.equals(subnet.last());
    }
}
