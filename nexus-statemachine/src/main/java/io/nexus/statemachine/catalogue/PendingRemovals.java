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
final class PendingRemovals {
    /** A deletion that began this long ago counts as abandoned by a node that stopped. */
    static final long ABANDONED_MILLIS = 600_000;

    /** The deletion requests by pool instance and request id. */
    private final Map<Integer, Map<Long, RequestState>> requests = new HashMap<>(); // never iterated

    /**
     * The state of one deletion request.
     *
     * @param sinceMillis the time when it began or was aborted, in the replicated state's clock
     * @param isAborted whether it was aborted; a late or duplicate {@code BeginRemoval} is then ignored
     */
    private record RequestState(long sinceMillis, boolean isAborted) {
        boolean isOld(long clockMillis) {
            return clockMillis - sinceMillis >= ABANDONED_MILLIS;
        }

        byte[] encode() {
            ByteWriter out = new ByteWriter().vint(sinceMillis);
            return (isAborted ? out.u8(1) : out).toByteArray();
        }

        static RequestState decode(byte[] value) {
            ByteReader in = new ByteReader(value);
            return new RequestState(in.vint(), in.remaining() > 0);
        }
    }

    void load(Rows rows) {
        requests.clear();
        rows.scan(CatalogueKeys.prefix(CatalogueKeys.REMOVAL), (key, value) -> {
            ByteReader keyReader = new ByteReader(key);
            keyReader.u8();
            requestsOf((int) keyReader.u32()).put(keyReader.u64(), RequestState.decode(value));
        });
    }

    private Map<Long, RequestState> requestsOf(int instance) {
        return requests.computeIfAbsent(instance, first -> new TreeMap<>());
    }

    /** Returns a rejection if the pool is being deleted and so must not be referenced, or null. */
    @Nullable
    Rejected rejectIfBeingDeleted(PoolEntry pool) {
        boolean isBeingDeleted = requests.getOrDefault(pool.instance(), Map.of()).values().stream()
                .anyMatch(state -> !state.isAborted);
        return isBeingDeleted
                ? new Rejected(
                        Reason.POOL_SEALED,
                        "pools",
                        "Pool '" + pool.spec().id()
                                + "' is being deleted. If the deletion was interrupted, delete the pool again.")
                : null;
    }

    void begin(int instance, long request, long clockMillis, PendingRows pending) {
        RequestState before = requestsOf(instance).get(request);
        if (before == null || !before.isAborted) {
            put(instance, request, new RequestState(clockMillis, false), pending);
        }
    }

    private void put(int instance, long request, RequestState state, PendingRows pending) {
        requestsOf(instance).put(request, state);
        pending.put(CatalogueKeys.removal(instance, request), state.encode());
    }

    /**
     * Aborts one request and drops old ones. Other requests may still be running, or may have stopped after the segment
     * sealed the pool, so an old request that was not aborted is dropped only if the pool is known to be unsealed.
     */
    void abort(GiveUpRemoval command, long clockMillis, PendingRows pending) {
        int instance = command.instance();
        requestsOf(instance).entrySet().removeIf(entry -> {
            RequestState state = entry.getValue();
            boolean isExpired = state.isOld(clockMillis) && (state.isAborted || command.isAlive());
            if (isExpired) {
                pending.delete(CatalogueKeys.removal(instance, entry.getKey()));
            }
            return isExpired;
        });
        put(instance, command.request(), new RequestState(clockMillis, true), pending);
    }

    /** Drops all requests of a pool that has been removed. */
    void end(int instance, PendingRows pending) {
        Map<Long, RequestState> ended = requests.remove(instance);
        if (ended != null) {
            ended.keySet().forEach(request -> pending.delete(CatalogueKeys.removal(instance, request)));
        }
    }
}
