package io.nexus.server.simulation;

import io.nexus.api.v1.PoolSpec;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.HoldPolicy;
import java.util.List;

/** The policies of all pools of one run. */
record PoolSettings(PoolSpec terms, boolean hasBlocks) {
    static final PoolSettings DEFAULT = new PoolSettings(PoolSpec.getDefaultInstance(), false);

    static PoolSettings random(RandomStream random) {
        AllocPolicy selection = random.oneOf(List.of(AllocPolicy.values()));
        HoldPolicy hold = random.oneOf(List.of(HoldPolicy.values()));
        long holdSeconds = random.oneOf(List.of(0L, 30L, hold == HoldPolicy.STRICT ? 120L : 3_600L));
        long quarantineSeconds = random.chance(0.2) ? 20 : 0;
        return new PoolSettings(terms(selection, hold, holdSeconds, quarantineSeconds), random.chance(0.4));
    }

    static PoolSpec terms(AllocPolicy selection, HoldPolicy hold, long holdSeconds, long quarantineSeconds) {
        return PoolSpec.newBuilder()
                .setPolicyValue(selection.code())
                .setHoldPolicyValue(hold.code())
                .setHoldSeconds(holdSeconds)
                .setQuarantineSeconds(quarantineSeconds)
                .build();
    }

    /** A redial this soon after the end of its lease is well within the pool's hold time. */
    long certainHoldMillis() {
        return equals(DEFAULT) ? 120_000 : Math.min(120_000, terms.getHoldSeconds() * 1_000);
    }

    /** A block has four addresses or prefixes, so a smaller pool has no blocks. */
    PoolSpec pool(String id, String cidr, int prefixLength, int ttlSeconds) {
        int blockLength = (prefixLength == 0 ? 32 : prefixLength) - 2;
        boolean fits = !cidr.contains("/") || Integer.parseInt(cidr.substring(cidr.indexOf('/') + 1)) <= blockLength;
        return terms.toBuilder()
                .setId(id)
                .setCidr(cidr)
                .setPrefixLength(prefixLength)
                .setDefaultTtlSeconds(ttlSeconds)
                .setBlockLength(hasBlocks && fits ? blockLength : 0)
                .build();
    }
}
