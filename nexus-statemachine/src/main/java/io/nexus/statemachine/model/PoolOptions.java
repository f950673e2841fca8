package io.nexus.statemachine.model;

import org.jspecify.annotations.Nullable;

/**
 * Pool settings that need {@link FeatureLevel#LEVEL_1} unless they have their defaults.
 *
 * @param radiusAttribute carries the pool's addresses in RADIUS; null: the default for the pool's length
 * @param allAddresses the pool withholds no network, broadcast or implied gateway address, as PPP needs none
 */
public record PoolOptions(@Nullable RadiusAttribute radiusAttribute, boolean allAddresses) {
    public static final PoolOptions DEFAULT = new PoolOptions(null, false);
}
