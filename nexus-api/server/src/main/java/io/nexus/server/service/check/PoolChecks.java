package io.nexus.server.service.check;

import io.nexus.cluster.common.Remedy;
import io.nexus.server.service.check.ConfigurationProblem.Kind;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the problems in the settings of one pool. Pure. */
public final class PoolChecks {
    /** A shorter lease time is most likely a number whose unit was forgotten. */
    private static final long LEASE_SECONDS_MIN = 60;

    private PoolChecks() {}

    public static Stream<ConfigurationProblem> problems(PoolSpec pool, PoolConfiguration configuration) {
        return Stream.concat(exposedGateway(pool, configuration), shortLease(pool));
    }

    /**
     * Returns the other pool that can allocate this pool's default gateway, or null. A pool withholds its own default gateway,
     * but that of a range may lie in another pool, which knows nothing of it.
     */
    public static @Nullable PoolSpec poolExposingGatewayOf(PoolSpec pool, PoolConfiguration configuration) {
        Prefix gateway = pool.outsideGateway();
        PoolSpec other = gateway == null ? null : configuration.containing(pool.space(), gateway);
        return gateway == null
                        || other == null
                        || other.addresses().overlaps(pool.addresses()) // the catalogue rejects such a pool
                        || !AddressPlan.mayAllocate(other, gateway)
                ? null
                : other;
    }

    private static Stream<ConfigurationProblem> exposedGateway(PoolSpec pool, PoolConfiguration configuration) {
        PoolSpec other = poolExposingGatewayOf(pool, configuration);
        if (other == null) {
            return Stream.empty();
        }
        Prefix gateway = Objects.requireNonNull(pool.gateway());
        String exclusions = Stream.concat(
                        other.exclusions().stream().map(AddressRange::toString), Stream.of(gateway.address()))
                .collect(Collectors.joining(","));
        return Stream.of(new ConfigurationProblem(
                Kind.POOL_GATEWAY_EXPOSED,
                null,
                List.of(other.id(), pool.id()),
                "Pool " + other.id() + " can give a subscriber " + gateway.address()
                        + ", which is the default gateway of pool " + pool.id(),
                "Add the address to the exclusions of pool " + other.id() + ".",
                List.of(Remedy.nexus("pool update").operand(other.id()).option("--exclude", exclusions))));
    }

    private static Stream<ConfigurationProblem> shortLease(PoolSpec pool) {
        long seconds = pool.defaultTtlSeconds();
        return seconds == 0 || seconds >= LEASE_SECONDS_MIN
                ? Stream.empty()
                : Stream.of(new ConfigurationProblem(
                        Kind.POOL_LEASE_SHORT,
                        null,
                        List.of(pool.id()),
                        "The lease time of pool " + pool.id() + " is only " + seconds + " s",
                        "A number without a unit counts as seconds, and a client that renews later loses its address."
                                + " Write the unit, as in " + seconds + "h.",
                        List.of(Remedy.nexus("pool update").operand(pool.id()).option("--ttl", seconds + "h"))));
    }
}
