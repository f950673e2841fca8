package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.command.CatalogueCommand.GiveUpRemoval;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.storage.Rows;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the pool deletions that are in progress. A segment seals a pool irreversibly before the catalogue removes it.
 * If a group or ISP could start to refer to the pool in between, the pool could neither serve nor be removed.
 * Single-threaded, like the engine.
 */
final class Removals {
    /** A deletion that began this long ago counts as abandoned by a node that stopped. */
    static final long ABANDONED_MILLIS = 600_000;

    /** The deletion requests by pool instance and request id. */
    private final Map<Integer, Map<Long, Stage>> requests = new HashMap<>(); // never iterated

    /**
     * The state of one deletion request.
     *
     * @param sinceMillis the time when it began or was aborted, in the replicated state's clock
     * @param isGivenUp whether it was aborted; a late or duplicate {@code BeginRemoval} is then ignored
     */
    private record Stage(long sinceMillis, boolean isGivenUp) {
        boolean isOld(long clockMillis) {
            return clockMillis - sinceMillis >= ABANDONED_MILLIS;
        }

        byte[] encode() {
            ByteWriter out = new ByteWriter().vint(sinceMillis);
            return (isGivenUp ? out.u8(1) : out).toByteArray();
        }

        static Stage decode(byte[] value) {
            ByteReader in = new ByteReader(value);
            return new Stage(in.vint(), in.remaining() > 0);
        }
    }

    void load(Rows rows) {
        requests.clear();
        rows.scan(CatalogueKeys.prefix(CatalogueKeys.REMOVAL), (key, value) -> {
            ByteReader name = new ByteReader(key);
            name.u8();
            of((int) name.u32()).put(name.u64(), Stage.decode(value));
        });
    }

    private Map<Long, Stage> of(int instance) {
        return requests.computeIfAbsent(instance, first -> new TreeMap<>());
    }

    /** Returns a rejection if the pool is being deleted and so must not be referenced, or null. */
    @Nullable
    Rejected refusal(PoolEntry pool) {
        boolean isBeingDeleted = requests.getOrDefault(pool.instance(), Map.of()).values().stream()
                .anyMatch(stage -> !stage.isGivenUp);
        return isBeingDeleted
                ? new Rejected(
                        Reason.POOL_SEALED,
                        "pools",
                        "Pool '" + pool.spec().id()
                                + "' is being deleted. If the deletion was interrupted, delete the pool again.")
                : null;
    }

    void begin(int instance, long request, long clockMillis, PendingRows pending) {
        Stage before = of(instance).get(request);
        if (before == null || !before.isGivenUp) {
            put(instance, request, new Stage(clockMillis, false), pending);
        }
    }

    private void put(int instance, long request, Stage stage, PendingRows pending) {
        of(instance).put(request, stage);
        pending.put(CatalogueKeys.removal(instance, request), stage.encode());
    }

    /**
     * Aborts one request and drops old ones. Other requests may still be running, or may have stopped after the segment
     * sealed the pool, so an old request that was not aborted is dropped only if the pool is known to be unsealed.
     */
    void giveUp(GiveUpRemoval command, long clockMillis, PendingRows pending) {
        int instance = command.instance();
        of(instance).entrySet().removeIf(each -> {
            Stage stage = each.getValue();
            boolean isOver = stage.isOld(clockMillis) && (stage.isGivenUp || command.isAlive());
            if (isOver) {
                pending.delete(CatalogueKeys.removal(instance, each.getKey()));
            }
            return isOver;
        });
        put(instance, command.request(), new Stage(clockMillis, true), pending);
    }

    /** Drops all requests of a pool that has been removed. */
    void end(int instance, PendingRows pending) {
        Map<Long, Stage> ended = requests.remove(instance);
        if (ended != null) {
            ended.keySet().forEach(request -> pending.delete(CatalogueKeys.removal(instance, request)));
        }
    }
}
