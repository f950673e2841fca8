package io.nexus.cli.system.nemesis;

import io.nexus.api.client.watch.WatchListener;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.KeyValue;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The allocations that a watch has delivered. Thread-safe. */
final class WatchedLeases implements WatchListener {
    private final Map<String, Allocation> byKey = new ConcurrentHashMap<>();

    /** Returns the subscriber of each address, and throws if an address has two. */
    Map<String, String> holders() {
        return byKey.values().stream().collect(Collectors.toMap(Allocation::getIp, Allocation::getSubscriberId));
    }

    @Override
    public void snapshotBegins() {
        byKey.clear();
    }

    @Override
    public void put(KeyValue entry, @Nullable KeyValue previous) {
        byKey.put(entry.getKey(), entry.getAllocation());
    }

    @Override
    public void delete(String key, @Nullable KeyValue previous) {
        byKey.remove(key);
    }

    @Override
    public void snapshotEnds() {}

    @Override
    public void progress(long stalenessMillis) {}

    @Override
    public void interrupted(String reason) {}
}
