package io.nexus.api.transport.radius;

import io.nexus.api.service.AllocationView;
import io.nexus.api.transport.radius.packet.ClassAttribute;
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
    /** Three reports per lease time let a lease survive two lost reports. */
    static final int REPORTS_PER_LEASE = 3;
    /** The shortest Acct-Interim-Interval that RFC 2869, section 5.16, allows. */
    static final long REPORT_SECONDS_MIN = 60;

    static final String INTERIM_INTERVAL = "Acct-Interim-Interval";

    private RadiusReply() {}

    /** A lease of the login and its source. */
    record GrantedLease(AllocationView view, LeaseSource source) {}

    /**
     * Values by attribute name. The ISP's own attributes override the others, except that its Class is sent beside ours.
     *
     * @param classValue empty for none
     */
    static Map<String, List<String>> attributes(List<GrantedLease> leases, @Nullable IspSpec isp, String classValue) {
        Map<String, List<String>> reply = new TreeMap<>();
        List<Prefix> dnsServers = new ArrayList<>();
        long shortestLeaseSeconds = Long.MAX_VALUE;
        for (GrantedLease lease : leases) {
            if (lease.source.requested() == null) { // a static address is in the reply already
                RadiusAttribute attribute = lease.source.attribute();
                Prefix prefix = lease.view.allocation().prefix();
                boolean isAddress = attribute == RadiusAttribute.FRAMED_IP_ADDRESS
                        || attribute == RadiusAttribute.FRAMED_IPV6_ADDRESS;
                reply.put(
                        attribute.text(),
                        List.of(isAddress ? prefix.address() : prefix.address() + "/" + prefix.length()));
            }
            PoolEntry pool = lease.view.pool();
            if (pool != null) {
                pool.spec().dns().stream()
                        .filter(server -> !dnsServers.contains(server))
                        .forEach(dnsServers::add);
            }
            // A permanent allocation needs reports too: they show that its line is still online.
            shortestLeaseSeconds = Math.min(shortestLeaseSeconds, lease.source.leaseSeconds());
        }
        if (shortestLeaseSeconds != Long.MAX_VALUE) {
            reply.put(INTERIM_INTERVAL, List.of(Long.toString(shortestLeaseSeconds / REPORTS_PER_LEASE)));
        }
        putDnsServers(reply, isp == null || isp.dns().isEmpty() ? dnsServers : isp.dns());
        if (isp != null) {
            isp.attributes().forEach((name, value) -> reply.put(name, List.of(value)));
        }
        if (!classValue.isEmpty()) {
            reply.merge(ClassAttribute.NAME, List.of(classValue), (own, ours) -> List.of(own.get(0), classValue));
        }
        return reply;
    }

    private static void putDnsServers(Map<String, List<String>> reply, List<Prefix> dnsServers) {
        List<String> ipv4 = addressesOf(Family.IPV4, dnsServers);
        List<String> ipv6 = addressesOf(Family.IPV6, dnsServers);
        if (!ipv4.isEmpty()) {
            reply.put("MS-Primary-DNS-Server", List.of(ipv4.get(0)));
        }
        if (ipv4.size() > 1) {
            reply.put("MS-Secondary-DNS-Server", List.of(ipv4.get(1)));
        }
        if (!ipv6.isEmpty()) {
            reply.put("DNS-Server-IPv6-Address", ipv6);
        }
    }

    private static List<String> addressesOf(Family family, List<Prefix> dnsServers) {
        return dnsServers.stream()
                .filter(server -> server.family() == family)
                .map(Prefix::address)
                .toList();
    }
}
