package io.nexus.server.radius;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.server.radius.packet.AttributeForms;
import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.session.LeaseSource;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.LineLeaseService;
import io.nexus.server.service.allocation.StaticAddressService.StaticAddress;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Ends the static addresses that a user's reply no longer names. Thread-safe, never blocks. */
record OutdatedStatics(LineLeaseService leases) {
    /**
     * Never fails, because the next login tries again. Only the attributes that this login gets count, so that a separate
     * IPv6 login leaves the IPv4 address alone.
     *
     * @param poolIds the pools and pool groups of the login or its ISP
     */
    CompletableFuture<?> end(
            RadiusPacket packet, List<LeaseSource> sources, List<String> poolIds, CallContext context) {
        List<CompletableFuture<Boolean>> ended = new ArrayList<>();
        for (StaticAddress address : leases.statics().of(packet.subscriber(), context)) {
            if (isReplaced(address, packet, sources, context)
                    && isOfTenant(address.pool(), sources, poolIds, context)) {
                CallContext step = context.withDeadline(Futures.partialDeadline(context.deadlineNanos(), 4));
                ended.add(leases.unit(address.pool(), address.unit())
                        .thenCompose(unit -> unit.filter(lease -> isOnOtherLine(lease, packet))
                                        .isPresent()
                                ? CompletableFuture.completedFuture(false)
                                : leases.statics()
                                        .end(address, StaticCommand.Cause.REPLY, step)
                                        .thenApply(result -> true))
                        .exceptionally(thrown -> false));
            }
        }
        return Futures.all(ended);
    }

    private static boolean isReplaced(
            StaticAddress address, RadiusPacket packet, List<LeaseSource> sources, CallContext context) {
        RadiusAttribute attribute = RadiusAttribute.of(address.pool().spec());
        List<String> replied = AttributeForms.ofAddress(attribute).valuesIn(name -> packet.values("reply:" + name));
        boolean isAssigned = replied.isEmpty()
                ? sources.stream().anyMatch(source -> source.attribute() == attribute)
                : !replied.stream()
                        .allMatch(text ->
                                isOutsidePools(text, address.pool().spec().space(), context));
        // A reply's address has no source while its pool withholds it.
        return isAssigned
                && sources.stream().noneMatch(source -> address.prefix().equals(source.requested()))
                && !AddressPlan.of(address.pool().spec()).isWithheld(address.unit());
    }

    /** A billing system may give a blocked customer such an address, and the static one again once the customer has paid. */
    private static boolean isOutsidePools(String text, String space, CallContext context) {
        Parsed<Prefix> parsed = AddressText.parseAddressOrPrefix(text);
        return !AttributeForms.asksForAddress(text)
                && parsed.isOk()
                && context.directory().containing(space, parsed.get()) == null;
    }

    private static boolean isOfTenant(
            PoolEntry pool, List<LeaseSource> sources, List<String> poolIds, CallContext context) {
        return Stream.concat(poolIds.stream(), sources.stream().map(LeaseSource::id))
                .flatMap(id -> {
                    GroupEntry group = context.resolver().localGroup(id);
                    return group == null ? Stream.of(id) : group.pools().stream();
                })
                .anyMatch(id -> {
                    PoolEntry own = context.directory().byId(id);
                    return own != null
                            && own.spec().space().equals(pool.spec().space())
                            && context.tenants()
                                    .haveSameTenant(
                                            pool, List.of(id), own.spec().space());
                });
    }

    /** The lines of a shared user name may get different replies. */
    private boolean isOnOtherLine(StoredUnit unit, RadiusPacket packet) {
        AllocationRow lease = unit.lineLease();
        if (lease == null || lease.usage().latestUser() == null) {
            return false;
        }
        AccessLine online = lease.usage().lines().get(0);
        AccessLine login = PacketIdentity.of(packet).line();
        return AccessLine.differ(online.mac(), login.mac())
                || AccessLine.differ(online.agentCircuit(), login.agentCircuit());
    }
}
