package io.nexus.statemachine.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Pool settings that need {@link FeatureLevel#LEVEL_1} unless they have their defaults.
 *
 * @param radiusAttribute carries the pool's addresses in RADIUS; null: the default for the pool's length
 * @param allAddresses the pool withholds no network, broadcast or implied gateway address, as PPP needs none
 * @param range null: the pool owns its whole CIDR; set it through {@link PoolSpec#withRange}
 * @param blockLength the prefix length of the pool's {@linkplain BlockLayout blocks}, which need {@link FeatureLevel#LEVEL_2};
 *     0 for none
 * @param sharedRange the addresses that another allocator hands out, which need {@link FeatureLevel#LEVEL_3}; null for none. The
 *     pool records their use, but never chooses one of them
 * @param onRequest the addresses that the pool allocates only if a request or a reservation names them, which need
 *     {@link FeatureLevel#LEVEL_3}
 */
public record PoolOptions(
        @Nullable RadiusAttribute radiusAttribute,
        boolean allAddresses,
        @Nullable PoolRange range,
        int blockLength,
        @Nullable AddressRange sharedRange,
        List<AddressRange> onRequest) {
    public static final PoolOptions DEFAULT = new PoolOptions(null, false);

    public PoolOptions {
        onRequest = List.copyOf(onRequest);
    }

    /** For a pool without blocks that owns its whole CIDR. */
    public PoolOptions(@Nullable RadiusAttribute radiusAttribute, boolean allAddresses) {
        this(radiusAttribute, allAddresses, null, 0, null, List.of());
    }

    PoolOptions withRange(@Nullable PoolRange newRange) {
        return new PoolOptions(radiusAttribute, allAddresses, newRange, blockLength, sharedRange, onRequest);
    }

    public PoolOptions withBlockLength(int length) {
        return new PoolOptions(radiusAttribute, allAddresses, range, length, sharedRange, onRequest);
    }

    public PoolOptions withSharedRange(@Nullable AddressRange addresses) {
        return new PoolOptions(radiusAttribute, allAddresses, range, blockLength, addresses, onRequest);
    }

    public PoolOptions withOnRequest(List<AddressRange> ranges) {
        return new PoolOptions(radiusAttribute, allAddresses, range, blockLength, sharedRange, ranges);
    }
}
