package io.nexus.server.radius;

import io.nexus.cluster.error.Problem;
import io.nexus.server.config.NetmaskMeaning;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.packet.RouteAttributes;
import io.nexus.server.radius.session.LeaseSource;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the blocks that a reply routes to a subscriber from other lines. Such a block counts as a static prefix: the login
 * leases it, or fails with NOT_ALLOCATABLE. Thread-safe, never blocks.
 */
final class RoutedBlocks {
    private static final Logger LOG = LoggerFactory.getLogger(RoutedBlocks.class);

    private final StaticAddresses statics;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    RoutedBlocks(StaticAddresses statics) {
        this.statics = statics;
    }

    /** Returns the login's sources followed by those that its routes need. */
    List<LeaseSource> addTo(
            List<LeaseSource> sources, RadiusPacket packet, NetmaskMeaning netmask, String space, CallContext context) {
        List<Prefix> blocks = new ArrayList<>(RouteAttributes.destinations(packet, "reply:"));
        RouteAttributes.netmaskLength(packet).ifPresent(length -> {
            // DHCP gives the mask to the client, and a dynamic address has no block of its own.
            boolean isForDhcp = netmask == NetmaskMeaning.AUTO && packet.isDhcpLogin();
            if (netmask.routes(length)) {
                netmaskBlock(packet, length, space, context).ifPresent(blocks::add);
                if (!isForDhcp) {
                    sources.forEach(source -> requireNoBlockAroundDynamicAddress(source, length, context));
                }
            } else if (netmask == NetmaskMeaning.AUTO
                    && !isForDhcp
                    && !sources.isEmpty()
                    && !hasWarned.getAndSet(true)) {
                LOG.atWarn()
                        .addKeyValue("prefix_length", length)
                        .log(
                                "An Access-Accept has a Framed-IP-Netmask of /24 or shorter, and Nexus leases only the address."
                                        + " Set netmask to route if the BNG routes the whole block, or else to subnet.");
            }
        });
        List<LeaseSource> all = new ArrayList<>(sources);
        for (Prefix block : blocks) {
            statics.routedSource(block, space, context).ifPresent(route -> add(all, route, block));
        }
        return all;
    }

    private static void add(List<LeaseSource> sources, LeaseSource route, Prefix block) {
        List<LeaseSource> samePool = sources.stream()
                .filter(source -> source.poolIds().contains(route.id()))
                .toList();
        if (samePool.stream().anyMatch(source -> source.ip().equals(route.ip()))) {
            return;
        }
        // The line's dynamic lease could be the routed one, and a later login could not tell the two apart.
        if (samePool.stream().anyMatch(source -> source.requested() == null)) {
            throw Problem.of(
                            Reason.NOT_ALLOCATABLE,
                            "The route %s lies in pool %s, which also gives this login a lease. Exclude it from the pool.",
                            block,
                            route.id())
                    .exception();
        }
        sources.add(route);
    }

    /**
     * Returns the block that Framed-IP-Netmask routes around a static address (RFC 2865, section 5.9). A netmask that covers
     * a whole pool routes nothing: it is the mask of a shared subnet, which a DHCP client needs.
     */
    private Optional<Prefix> netmaskBlock(RadiusPacket packet, int length, String space, CallContext context) {
        Parsed<Prefix> address = AddressText.parseAddress(packet.text("reply:Framed-IP-Address"));
        if (!address.isOk()) {
            return Optional.empty();
        }
        Prefix block = RouteAttributes.block(address.get(), length);
        String spaceName = space.isEmpty() ? PoolSpec.DEFAULT_SPACE : space;
        boolean isPartOfPool = context.directory().all().stream()
                .map(PoolEntry::spec)
                .anyMatch(pool -> pool.space().equals(spaceName)
                        && pool.cidr().contains(block)
                        && pool.cidr().length() < length);
        return isPartOfPool ? Optional.of(block) : Optional.empty();
    }

    private void requireNoBlockAroundDynamicAddress(LeaseSource source, int length, CallContext context) {
        if (source.requested() != null || source.attribute() != RadiusAttribute.FRAMED_IP_ADDRESS) {
            return;
        }
        for (String poolId : source.poolIds()) {
            PoolEntry pool = context.directory().byId(poolId);
            if (pool != null
                    && pool.spec().cidr().length() < length
                    && length < pool.spec().unitLength()) {
                throw Problem.of(
                                Reason.NOT_ALLOCATABLE,
                                "Framed-IP-Netmask routes a /%d of pool %s to this subscriber. Remove it, or give the"
                                        + " subscriber a static address in an excluded block.",
                                length,
                                poolId)
                        .exception();
            }
        }
    }
}
