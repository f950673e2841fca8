package io.nexus.server.radius;

import io.nexus.cluster.error.Problem;
import io.nexus.server.radius.session.LeaseSource;
import io.nexus.server.radius.session.RadiusLease;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.pool.SplitFence;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Checks the addresses that the RADIUS server assigns itself against the pools. Thread-safe, never blocks. */
record StaticAddresses(PoolService pools) {
    /**
     * The lease that keeps a static address from other lines; empty if no pool hands the address out. A part of a pool's
     * prefix leases the whole prefix. Throws NOT_ALLOCATABLE for a prefix that covers several of them.
     *
     * @param space empty for the default space
     */
    Optional<LeaseSource> source(RadiusAttribute attribute, String text, String space, CallContext context) {
        Parsed<Prefix> parsed = AddressText.parseAddressOrPrefix(text);
        String problem = parsed.problem();
        if (problem != null) {
            throw Problem.field("reply:" + attribute.text(), "%s", problem).exception();
        }
        return sourceOf(attribute, parsed.get(), space, context);
    }

    /** Like {@link #source}, for a block that the reply routes to the subscriber. */
    Optional<LeaseSource> routedSource(Prefix block, String space, CallContext context) {
        return sourceOf(null, block, space, context);
    }

    /** @param attribute null for that of the pool */
    private Optional<LeaseSource> sourceOf(
            @Nullable RadiusAttribute attribute, Prefix prefix, String space, CallContext context) {
        PoolEntry pool = pools.containing(space, prefix, context).orElse(null);
        String spaceName = space.isEmpty() ? PoolSpec.DEFAULT_SPACE : space;
        SplitFence.checkAddresses(spaceName, AddressRange.of(prefix), context);
        OptionalLong unit = pool == null ? OptionalLong.empty() : AddressPlan.unitContaining(pool.spec(), prefix);
        if (pool == null || unit.isEmpty()) {
            context.scope()
                    .requireNoForeignPool(spaceName, prefix); // no lease could keep the address from another line
            requireNoOverlap(prefix, space, context);
            return Optional.empty();
        }
        PoolSpec spec = pool.spec();
        AddressPlan plan = AddressPlan.of(spec);
        return plan.isWithheld(unit.getAsLong())
                ? Optional.empty()
                : Optional.of(new LeaseSource(
                        spec.id(),
                        List.of(spec.id()),
                        spec.space(),
                        attribute == null ? RadiusAttribute.of(spec) : attribute,
                        RadiusLease.seconds(spec),
                        plan.prefix(unit.getAsLong())));
    }

    private void requireNoOverlap(Prefix prefix, String space, CallContext context) {
        for (PoolEntry pool : pools.overlapping(space, prefix, context)) {
            PoolSpec spec = pool.spec();
            if (handsOutPartOf(spec, prefix)) {
                throw Problem.of(
                                Reason.NOT_ALLOCATABLE,
                                "The static or routed prefix %s covers several prefixes that pool %s hands out. Exclude it from the pool.",
                                prefix,
                                spec.id())
                        .exception();
            }
        }
    }

    private static boolean handsOutPartOf(PoolSpec spec, Prefix prefix) {
        return AddressPlan.of(spec).allocatableUnits(AddressRange.of(prefix).within(spec.cidr()), 1).length > 0;
    }
}
