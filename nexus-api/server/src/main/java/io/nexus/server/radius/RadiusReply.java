package io.nexus.server.radius;

import io.nexus.server.config.InterimInterval;
import io.nexus.server.config.NetmaskMeaning;
import io.nexus.server.radius.packet.ClassAttribute;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.session.GrantedLease;
import io.nexus.server.radius.session.LeaseSource;
import io.nexus.server.radius.session.RadiusLease;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the attributes of an Access-Accept from the granted leases, their pools and the ISP's configuration.
 * Stateless.
 */
final class RadiusReply {
    private static final List<String> IPV4_DNS = List.of("MS-Primary-DNS-Server", "MS-Secondary-DNS-Server");
    private static final List<String> IPV6_DNS = List.of("DNS-Server-IPv6-Address");

    private RadiusReply() {}

    /**
     * Values by attribute name. The ISP's own attributes override the DNS servers, the netmask and the interval, but
     * choose no address (see {@link AddressAttributes#conflicts}), and its Class is sent beside ours. A user who has a DNS
     * server of an address family gets no further one of that family.
     *
     * @param classValue empty for none
     * @param options unless their interval is automatic, it overrides the ISP's too
     * @param shownSeconds limits the automatic interval
     */
    static Map<String, List<String>> attributes(
            RadiusPacket packet,
            List<LeaseSource> sources,
            List<GrantedLease> leases,
            @Nullable IspSpec isp,
            String classValue,
            LoginOptions options,
            long shownSeconds) {
        Map<String, List<String>> reply = new TreeMap<>();
        List<Prefix> dnsServers = new ArrayList<>();
        long shortestLeaseSeconds = Long.MAX_VALUE;
        for (GrantedLease lease : leases) {
            if (lease.source().requested() == null) { // a static address is in the reply already
                RadiusAttribute attribute = lease.source().attribute();
                Prefix prefix = lease.view().allocation().prefix();
                boolean isAddress = attribute == RadiusAttribute.FRAMED_IP_ADDRESS
                        || attribute == RadiusAttribute.FRAMED_IPV6_ADDRESS;
                reply.put(
                        attribute.text(),
                        List.of(isAddress ? prefix.address() : prefix.address() + "/" + prefix.length()));
            }
            PoolEntry pool = lease.view().pool();
            if (pool != null) {
                pool.spec().dns().stream()
                        .filter(server -> !dnsServers.contains(server))
                        .forEach(dnsServers::add);
            }
            // A permanent allocation needs reports too: they show that its line is still online.
            shortestLeaseSeconds = Math.min(shortestLeaseSeconds, lease.source().leaseSeconds());
        }
        if (shortestLeaseSeconds != Long.MAX_VALUE) {
            reply.put(
                    RadiusLease.INTERIM_INTERVAL,
                    List.of(Long.toString(
                            Math.min(shownSeconds, RadiusLease.automaticIntervalSeconds(shortestLeaseSeconds)))));
        }
        putDnsServers(reply, isp == null || isp.dns().isEmpty() ? dnsServers : isp.dns());
        if (isp != null) {
            isp.attributes().forEach((name, value) -> {
                if (!AddressAttributes.conflicts(name, value, sources)) {
                    reply.put(name, List.of(value));
                }
            });
        }
        if (options.netmask() != NetmaskMeaning.ROUTE) { // such a BNG would route the whole pool to the subscriber
            DhcpNetmask.of(packet, leases)
                    .filter(mask -> reply.keySet().stream().noneMatch(DhcpNetmask.NAME::equalsIgnoreCase))
                    .ifPresent(mask -> reply.put(DhcpNetmask.NAME, List.of(mask)));
        }
        InterimInterval interval = options.interval();
        if (!interval.equals(InterimInterval.AUTO)) {
            reply.keySet().removeIf(RadiusLease.INTERIM_INTERVAL::equalsIgnoreCase);
            if (interval.seconds() > 0) {
                reply.put(RadiusLease.INTERIM_INTERVAL, List.of(interval.toString()));
            }
        }
        for (List<String> family : List.of(IPV4_DNS, IPV6_DNS)) {
            if (family.stream().anyMatch(name -> !packet.text("reply:" + name).isEmpty())) {
                family.forEach(reply::remove);
            }
        }
        if (!classValue.isEmpty()) {
            reply.merge(ClassAttribute.NAME, List.of(classValue), (own, ours) -> List.of(own.get(0), classValue));
        }
        return reply;
    }

    private static void putDnsServers(Map<String, List<String>> reply, List<Prefix> dnsServers) {
        List<String> ipv4 = addressesOf(Family.IPV4, dnsServers);
        List<String> ipv6 = addressesOf(Family.IPV6, dnsServers);
        for (int i = 0; i < Math.min(ipv4.size(), IPV4_DNS.size()); i++) {
            reply.put(IPV4_DNS.get(i), List.of(ipv4.get(i)));
        }
        if (!ipv6.isEmpty()) {
            reply.put(IPV6_DNS.get(0), ipv6);
        }
    }

    private static List<String> addressesOf(Family family, List<Prefix> dnsServers) {
        return dnsServers.stream()
                .filter(server -> server.family() == family)
                .map(Prefix::address)
                .toList();
    }
}
