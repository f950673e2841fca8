package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a write from letting one pool allocate the default gateway of another. A node checks this before it proposes the write,
 * but only the catalogue sees two concurrent writes in order. The rule applies from feature level 6. It never rejects a write for
 * a conflict that exists already, so that such a pool can still be changed and repaired. Single-threaded, like the engine.
 */
final class DefaultGateways {
    private final PoolIndex pools;
    private final IntSupplier featureLevel;

    DefaultGateways(PoolIndex pools, IntSupplier featureLevel) {
        this.pools = pools;
        this.featureLevel = featureLevel;
    }

    /**
     * Returns a rejection, or null if the write exposes no further gateway. The text names no pool, because the other one may
     * belong to another tenant.
     *
     * @param before null for a new pool
     * @param after must have a valid address plan, and overlap no other pool
     */
    @Nullable
    Rejected check(@Nullable PoolSpec before, PoolSpec after) {
        if (featureLevel.getAsInt() < FeatureLevel.LEVEL_6) {
            return null;
        }
        Stream<Prefix> ownGateway = Stream.ofNullable(after.outsideGateway())
                .filter(gateway -> before == null || !gateway.equals(before.outsideGateway()))
                .filter(gateway -> {
                    PoolEntry other = pools.containing(after.space(), gateway);
                    return other != null && AddressPlan.mayAllocate(other.spec(), gateway);
                });
        Stream<Prefix> otherGateways = pools.outsideGatewaysIn(after.space(), after.addresses())
                .filter(gateway -> AddressPlan.mayAllocate(after, gateway)
                        && (before == null || !AddressPlan.mayAllocate(before, gateway)));
        return Stream.concat(ownGateway, otherGateways)
                .findFirst()
                .map(gateway -> Rejected.because(
                        Reason.UNSAFE_CHANGE,
                        "Nothing was changed, because one pool could give a subscriber %s, which is the default gateway"
                                + " of another. Add the address to the exclusions of the pool that contains it.",
                        gateway.address()))
                .orElse(null);
    }
}
