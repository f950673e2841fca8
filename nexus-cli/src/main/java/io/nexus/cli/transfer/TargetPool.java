package io.nexus.cli.transfer;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Pool;
import io.nexus.server.service.pool.PoolRequestValidator;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.PoolRange;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A pool that receives rows. It predicts the refusals that follow from the pool's settings and state alone. */
public final class TargetPool {
    /** A predicted refusal. The detail reads as a clause about the row. */
    record Refusal(Reason reason, String detail) {}

    private final PoolSpec spec;
    private final AddressPlan addresses;
    private final String state;
    private final boolean hasRestingAddresses;
    /** When the restore or recovery ended; 0 if the pool trusts its rows. */
    private final long lossMillis;

    /** Wraps a pool of the cluster, or one with only a valid spec that the import is going to create. */
    TargetPool(Pool pool) {
        this.spec = specOf(pool);
        this.addresses = AddressPlan.of(spec);
        this.state = pool.getState();
        this.lossMillis = pool.getLearning().getLossEndedMs();
        this.hasRestingAddresses = pool.getResting() + pool.getSuspect() > 0;
    }

    /**
     * Runs the checks that a node runs before it creates a pool.
     *
     * @throws io.nexus.cluster.error.ProblemException if the spec is invalid
     */
    static PoolSpec validate(io.nexus.api.v1.PoolSpec spec) {
        return PoolRequestValidator.spec(spec);
    }

    /** Returns the settings of a pool of the cluster, including a shrink in progress. */
    public static PoolSpec specOf(Pool pool) {
        PoolSpec spec = validate(pool.getSpec());
        if (!pool.hasShrinking()) {
            return spec;
        }
        PoolRange range = spec.range();
        if (range == null) {
            return spec.shrinkingTo(
                    AddressText.parsePrefix(pool.getShrinking().getCidr()).get());
        }
        AddressRange retained =
                AddressRange.parse(pool.getShrinking().getRange()).get();
        return spec.withRange(new PoolRange(range.addresses(), range.subnet(), range.widest(), retained));
    }

    PoolSpec spec() {
        return spec;
    }

    boolean mayHaveLostWrites() {
        return lossMillis != 0;
    }

    /** Returns whether the allocation is a lease that nobody has renewed since the pool lost writes. */
    boolean isUnverified(Allocation held) {
        return held.getExpiresAt() != 0 && held.getLastRenewed() * 1_000 < lossMillis;
    }

    /** Returns whether any address is on hold, quarantined or declined. */
    boolean hasRestingAddresses() {
        return hasRestingAddresses;
    }

    /** Returns why the pool refuses any request with the row's lease time, or null. */
    @Nullable
    Refusal leaseRefusal(ImportRow row, long ttlSeconds) {
        if (ttlSeconds > PoolRules.TTL_SECONDS_MAX) {
            return new Refusal(
                    Reason.INVALID_FIELD, "the lease ends in more than ten years; import it with alloc_type permanent");
        }
        boolean isLease = row.type() == AllocType.ALLOC_TYPE_SESSION || row.type() == AllocType.ALLOC_TYPE_STICKY;
        if (isLease && ttlSeconds == 0 && spec.defaultTtlSeconds() == 0) {
            return new Refusal(Reason.INVALID_FIELD, "the lease has no end, and the pool has no default lease time");
        }
        return state.equals("SEALED") ? sealed() : null;
    }

    /** Returns why the address can be neither allocated nor reserved, or null. */
    @Nullable
    Refusal addressRefusal(Prefix address) {
        if (state.equals("SEALED")) {
            return sealed();
        }
        OptionalLong unit = addresses.unit(address);
        if (unit.isEmpty()) {
            return new Refusal(Reason.INVALID_FIELD, "the address is not in the pool");
        }
        if (!addresses.stays(unit.getAsLong())) {
            return new Refusal(Reason.NOT_ALLOCATABLE, "the address is in the range that a shrink removes");
        }
        return addresses.isWithheld(unit.getAsLong())
                ? new Refusal(
                        Reason.NOT_ALLOCATABLE,
                        "the address is a network, broadcast, default gateway or excluded address")
                : null;
    }

    /** Returns why the pool makes no new allocation of the address, or null. */
    @Nullable
    Refusal allocationRefusal(Prefix address) {
        Refusal refusal = addressRefusal(address);
        if (refusal == null && (spec.terms().draining() || state.equals("RETURNING"))) {
            return new Refusal(Reason.POOL_DRAINING, "the pool is draining or being restored");
        }
        return refusal;
    }

    private static Refusal sealed() {
        return new Refusal(Reason.POOL_SEALED, "the pool is being deleted");
    }
}
