package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.storage.Rows;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Remembers the requests that created or found a pool in the last ten minutes, so that a retry cannot recreate a pool
 * that has been deleted since. Single-threaded, like the engine.
 */
final class RecentCreations {
    /** Matches the time for which segments remember commands. */
    static final long RETENTION_MILLIS = 600_000;

    private static final int EVICTIONS_PER_CREATION_MAX = 4;

    private final Map<Long, Creation> byId = new HashMap<>(); // never iterated
    private final TreeSet<Creation> oldestFirst =
            new TreeSet<>(Comparator.comparingLong(Creation::clockMillis).thenComparingLong(Creation::commandId));

    private record Creation(long commandId, int instance, long clockMillis) {}

    void load(Rows rows) {
        byId.clear();
        oldestFirst.clear();
        rows.scan(CatalogueKeys.prefix(CatalogueKeys.CREATION), (key, value) -> {
            ByteReader reader = new ByteReader(value);
            add(new Creation(CatalogueKeys.commandId(key), (int) reader.u32(), reader.vint()));
        });
    }

    private void add(Creation creation) {
        byId.put(creation.commandId, creation);
        oldestFirst.add(creation);
    }

    /** Returns the pool instance in the request's response, or 0 if the request is not remembered. */
    int instance(long commandId) {
        Creation creation = byId.get(commandId);
        return creation == null ? 0 : creation.instance;
    }

    /** Records a request, and evicts a few expired ones. */
    void remember(long commandId, int instance, long clockMillis, PendingRows pending) {
        if (byId.containsKey(commandId)) {
            return;
        }
        for (int i = 0; i < EVICTIONS_PER_CREATION_MAX && !oldestFirst.isEmpty(); i++) {
            Creation oldest = oldestFirst.first();
            if (clockMillis - oldest.clockMillis < RETENTION_MILLIS) {
                break;
            }
            oldestFirst.remove(oldest);
            byId.remove(oldest.commandId);
            pending.delete(CatalogueKeys.creation(oldest.commandId));
        }
        add(new Creation(commandId, instance, clockMillis));
        pending.put(
                CatalogueKeys.creation(commandId),
                new ByteWriter(12).u32(instance).vint(clockMillis).toByteArray());
    }
}
