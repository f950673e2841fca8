package io.nexus.server.simulation;

import io.nexus.server.service.Requests;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.HoldPolicy;
import java.util.List;
import java.util.Map;

/** The policies of all pools of one run. */
record PoolSettings(Requests.Terms terms, boolean hasBlocks) {
    static final PoolSettings DEFAULT = new PoolSettings(Requests.Terms.DEFAULT, false);

    static PoolSettings random(RandomStream random) {
        AllocPolicy selection = random.oneOf(List.of(AllocPolicy.values()));
        HoldPolicy hold = random.oneOf(List.of(HoldPolicy.values()));
        long holdSeconds = random.oneOf(List.of(0L, 30L, hold == HoldPolicy.STRICT ? 120L : 3_600L));
        long quarantineSeconds = random.chance(0.2) ? 20 : 0;
        return new PoolSettings(
                new Requests.Terms(
                        selection, hold, holdSeconds, quarantineSeconds, null, null, 0, null, false, List.of(), null),
                random.chance(0.4));
    }

    /** A redial this soon after the end of its lease is well within the pool's hold time. */
    long certainHoldMillis() {
        return equals(DEFAULT) ? 120_000 : Math.min(120_000, terms.holdSeconds() * 1_000);
    }

    /** A block has four addresses or prefixes, so a smaller pool has no blocks. */
    Requests.NewPool pool(String id, String cidr, int prefixLength, int ttlSeconds) {
        int blockLength = (prefixLength == 0 ? 32 : prefixLength) - 2;
        boolean fits = !cidr.contains("/") || Integer.parseInt(cidr.substring(cidr.indexOf('/') + 1)) <= blockLength;
        Requests.PoolOptions options =
                new Requests.PoolOptions("", false, "", hasBlocks && fits ? blockLength : 0, "", List.of());
        return new Requests.NewPool(
                id, cidr, prefixLength, "", List.of(), List.of(), "", ttlSeconds, Map.of(), terms, 0, options);
    }
}
