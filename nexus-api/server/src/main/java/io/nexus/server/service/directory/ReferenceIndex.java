package io.nexus.server.service.directory;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Finds the objects of the catalogue that list an id. One thread updates it; any thread may read it.
 *
 * @param <K> the key of such an object
 */
final class ReferenceIndex<K> {
    private final Map<String, Set<K>> referrers = new ConcurrentHashMap<>();

    Stream<K> referrersOf(String id) {
        return referrers.getOrDefault(id, Set.of()).stream();
    }

    /** Replaces the ids that an object lists. A concurrent reader always finds the object under an id that is in both lists. */
    void replace(K referrer, List<String> before, List<String> after) {
        after.forEach(id -> referrers
                .computeIfAbsent(id, first -> ConcurrentHashMap.newKeySet(1))
                .add(referrer));
        Set<String> kept = Set.copyOf(after);
        before.stream()
                .filter(id -> !kept.contains(id))
                .forEach(id -> referrers.computeIfPresent(
                        id, (same, keys) -> keys.remove(referrer) && keys.isEmpty() ? null : keys));
    }
}
