package io.nexus.server.simulation;

import java.util.EnumSet;
import java.util.Set;

/**
 * A circumstance that only some runs with BNGs that synchronize have.
 *
 * <p>Mixed runs have only NAMESAKE and WRONG_TABLE, because BNGs that do not synchronize have no protection from the others.
 */
enum Variation {
    /** The operator grows a pool, adds a pool and changes exclusions; see {@link PoolChanges}. */
    POOL_CHANGES(0.5),
    /** Pools leave the scopes of the BNGs' keys for a while, and BNGs get other keys; see {@link ScopeChanges}. */
    SCOPE_CHANGES(0.35),
    /** A further BNG has the gateway id of the first one, but another key and its own pool. */
    NAMESAKE(0.3),
    /** Some requests of the BNGs name the address that the client wishes for. */
    NAMED_ADDRESSES(0.4),
    /** Each BNG sends one table or answer that lacks running sessions; see {@link WrongTable}. */
    WRONG_TABLE(0.5);

    private final double probability;

    Variation(double probability) {
        this.probability = probability;
    }

    /** Draws each of the candidates independently, so that the seeds reach all combinations. */
    static Set<Variation> random(long seed, Variation... candidates) {
        RandomStream random = RandomStream.of(seed, "variations");
        Set<Variation> drawn = EnumSet.noneOf(Variation.class);
        for (Variation candidate : candidates) {
            if (random.chance(candidate.probability)) {
                drawn.add(candidate);
            }
        }
        return drawn;
    }
}
