package io.nexus.server.simulation;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of BNG in one run of the {@link ApiSimulation}, and the circumstances that they meet.
 *
 * @param protocols of the BNGs in turn
 * @param mistake the rule that the BNGs which synchronize break; null for none
 * @param releasesWithoutId the BNGs release as older clients do, with the role {@code bng} but without their gateway id
 */
record Fleet(
        List<ApiBng.Protocol> protocols,
        @Nullable ClientMistake mistake,
        Set<Variation> variations,
        boolean releasesWithoutId) {
    static final Fleet RENEWING = of(ApiBng.Protocol.RENEWAL);
    static final Fleet SYNCHRONIZING = of(ApiBng.Protocol.SYNC);
    static final Fleet RELEASING_WITHOUT_ID = new Fleet(List.of(ApiBng.Protocol.RENEWAL), null, Set.of(), true);

    Fleet(List<ApiBng.Protocol> protocols, @Nullable ClientMistake mistake, Set<Variation> variations) {
        this(protocols, mistake, variations, false);
    }

    static Fleet of(ApiBng.Protocol... protocols) {
        return new Fleet(List.of(protocols), null, Set.of());
    }

    Fleet with(Set<Variation> chosen) {
        return new Fleet(protocols, mistake, chosen, releasesWithoutId);
    }

    /** The first BNG synchronizes, and the second does not. */
    static Fleet mixed(long seed) {
        RandomStream random = RandomStream.of(seed, "fleet");
        return of(
                ApiBng.Protocol.SYNC,
                random.oneOf(List.of(ApiBng.Protocol.RENEWAL, ApiBng.Protocol.RADIUS)),
                random.oneOf(List.of(ApiBng.Protocol.values())));
    }

    ApiBng.Protocol protocolOf(int bng) {
        return protocols.get(bng % protocols.size());
    }

    boolean changesCatalogue() {
        return has(Variation.POOL_CHANGES) || has(Variation.SCOPE_CHANGES);
    }

    boolean has(Variation variation) {
        return variations.contains(variation);
    }

    boolean has(ApiBng.Protocol protocol) {
        return protocols.contains(protocol);
    }
}
