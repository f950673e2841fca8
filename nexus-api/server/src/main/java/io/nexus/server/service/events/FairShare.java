package io.nexus.server.service.events;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Shortens a table so that no tenant can displace the entries of another. Tenants get equal shares, and so do the topics
 * of one tenant; what one does not use goes to the others. For example, with room for 100 entries, a tenant with 5,000
 * keeps its newest 97 beside a tenant with 3.
 */
final class FairShare {
    private FairShare() {}

    /** Removes the excess from a table whose iteration order is oldest first. */
    static <K, V> void trim(Map<K, V> table, int capacity, Function<V, ?> tenant, Function<V, ?> topic) {
        if (table.size() <= capacity) {
            return;
        }
        List<Map.Entry<K, V>> newestFirst = new ArrayList<>(table.entrySet());
        Collections.reverse(newestFirst);
        Map<Object, Map<Object, List<K>>> keys = new LinkedHashMap<>();
        for (Map.Entry<K, V> entry : newestFirst) {
            keys.computeIfAbsent(tenant.apply(entry.getValue()), added -> new LinkedHashMap<>())
                    .computeIfAbsent(topic.apply(entry.getValue()), added -> new ArrayList<>())
                    .add(entry.getKey());
        }
        List<K> ranked = interleave(keys.values().stream()
                .map(topics -> interleave(topics.values()))
                .toList());
        ranked.subList(capacity, ranked.size()).forEach(table::remove);
    }

    /** Takes the first element of each list, then the second of each, and so on. No list may be empty. */
    private static <K> List<K> interleave(Collection<List<K>> lists) {
        Deque<Iterator<K>> turns = new ArrayDeque<>();
        lists.forEach(list -> turns.add(list.iterator()));
        List<K> result = new ArrayList<>();
        while (!turns.isEmpty()) {
            Iterator<K> next = turns.remove();
            result.add(next.next());
            if (next.hasNext()) {
                turns.add(next);
            }
        }
        return result;
    }
}
