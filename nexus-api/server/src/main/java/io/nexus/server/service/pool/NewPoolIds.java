package io.nexus.server.service.pool;

import io.nexus.statemachine.model.Prefix;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Chooses unique ids for proposed pools, such as {@code pool-10-0-3-0} and {@code pool-10-0-3-0-2}. */
public final class NewPoolIds {
    private static final int BLOCK_BITS = 8;

    private final Predicate<String> exists;
    private final Set<String> chosen = new HashSet<>();
    private final Map<String, Integer> suffixes = new HashMap<>();

    public NewPoolIds(Predicate<String> exists) {
        this.exists = exists;
    }

    /** Chooses an id from the pool's first address or prefix. */
    public String next(Prefix first) {
        String base = derived(first);
        String id = base;
        while (exists.test(id) || !chosen.add(id)) {
            id = base + "-" + (suffixes.merge(base, 1, Integer::sum) + 1);
        }
        return id;
    }

    /** Returns the name of a pool that has none, from its first address or prefix. */
    public static String derived(Prefix first) {
        Prefix block = Prefix.masked(first.family(), first.hi(), first.lo(), Math.max(0, first.length() - BLOCK_BITS));
        return "pool-" + block.address().replaceAll("[.:]+", "-").replaceAll("-$", "");
    }
}
