package io.nexus.server.service;

import java.util.List;
import java.util.Map;

/** Creates a {@link Requests.NewPool} with defaults for the values that most tests do not vary. */
public final class NewPools {
    private NewPools() {}

    public static Requests.NewPool of(
            String id,
            String cidr,
            int prefixLength,
            String gateway,
            List<String> exclusions,
            List<String> dns,
            String space,
            long defaultTtlSeconds,
            Map<String, String> metadata) {
        return new Requests.NewPool(
                id,
                cidr,
                prefixLength,
                gateway,
                exclusions,
                dns,
                space,
                defaultTtlSeconds,
                metadata,
                Requests.Terms.DEFAULT,
                0,
                Requests.PoolOptions.DEFAULT);
    }
}
