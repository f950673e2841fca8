package io.nexus.server.service;

import io.nexus.api.v1.PoolSpec;
import java.util.List;
import java.util.Map;

/** Creates a {@link PoolSpec} with defaults for the values that most tests do not vary. */
public final class NewPools {
    private NewPools() {}

    public static PoolSpec of(
            String id,
            String cidr,
            int prefixLength,
            String gateway,
            List<String> exclusions,
            List<String> dns,
            String space,
            long defaultTtlSeconds,
            Map<String, String> metadata) {
        return PoolSpec.newBuilder()
                .setId(id)
                .setCidr(cidr)
                .setPrefixLength(prefixLength)
                .setGateway(gateway)
                .addAllExclusions(exclusions)
                .addAllDns(dns)
                .setSpace(space)
                .setDefaultTtlSeconds(defaultTtlSeconds)
                .putAllMetadata(metadata)
                .build();
    }
}
