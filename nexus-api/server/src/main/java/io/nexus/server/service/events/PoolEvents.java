package io.nexus.server.service.events;

import io.nexus.cluster.peer.v1.StoredEvent;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.StorePoolDirectory;
import io.nexus.statemachine.model.AddressConflict;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;

/** Records the threshold crossings, address conflicts, moved static addresses and BNG restarts of pools. Thread-safe; never blocks. */
public final class PoolEvents implements StorePoolDirectory.CrossingListener {
    /** A replica with more staleness is catching up, so the crossings that it applies are not happening now. */
    private static final long STALENESS_MILLIS_MAX = 5_000;

    private final EventTable events;
    private final PoolDirectory pools;
    private final IntToLongFunction stalenessMillis;
    private final InstantSource clock;

    /** Takes the staleness of the local replica of each segment, which is negative if unknown. */
    public PoolEvents(EventTable events, PoolDirectory pools, IntToLongFunction stalenessMillis, InstantSource clock) {
        this.events = events;
        this.pools = pools;
        this.stalenessMillis = stalenessMillis;
        this.clock = clock;
    }

    @Override
    public void crossed(PoolEntry pool, int from, int to, PoolDirectory.PoolUsage usage) {
        long staleness = stalenessMillis.applyAsLong(pool.segment());
        if (staleness < 0 || staleness > STALENESS_MILLIS_MAX) {
            return;
        }
        int threshold = Math.max(from, to);
        EventKind kind = to > from ? EventKind.THRESHOLD_EXCEEDED : EventKind.THRESHOLD_CLEARED;
        String message = "Pool " + pool.spec().id() + (to > from ? " reached " : " fell below ") + threshold + " %: "
                + usage.allocated() + " of " + usage.size() + " are allocated.";
        events.add(in(pool, kind.about(pool.instance() + " " + threshold, message)));
    }

    /** Records a conflict once for each address and UTC day, because every Interim-Update repeats it. */
    public void conflict(String poolId, AddressConflict conflict) {
        PoolEntry pool = pools.byId(poolId);
        if (pool == null) {
            return;
        }
        Prefix unit = conflict.address();
        String address = unit.isAddress() ? unit.address() : unit.toString();
        StoredEvent.Builder event = EventKind.ADDRESS_CONFLICT.about(
                pool.instance() + " " + address + " " + TimeUnit.MILLISECONDS.toDays(clock.millis()),
                "Two sessions use " + address + " in pool " + poolId + ".");
        event.getEventBuilder().setAddress(address);
        events.add(in(pool, event));
    }

    /** The event names no subscriber, because the address's history has its own retention period and access rules. */
    public void staticMoved(PoolEntry pool, Prefix unit, String successor) {
        String address = unit.isAddress() ? unit.address() : unit.toString();
        StoredEvent.Builder event = EventKind.STATIC_ADDRESS_MOVED.about(
                pool.instance() + " " + address + " " + successor.hashCode(),
                "The AAA server gave static address " + address + " in pool "
                        + pool.spec().id() + " to another user name.");
        event.getEventBuilder().setAddress(address);
        events.add(in(pool, event));
    }

    /** Each pool has its own event, so that no tenant learns another's number of leases. */
    public void restarted(PoolEntry pool, Bng bng, long leases) {
        String predicate =
                " sent Accounting-On or Accounting-Off, which ended " + leases + (leases == 1 ? " lease" : " leases")
                        + " in pool " + pool.spec().id() + ".";
        events.add(in(
                pool,
                EventKind.BNG_RESTARTED.aboutBng(bng, predicate).setSubject(pool.instance() + " " + bng.describe())));
    }

    private static StoredEvent.Builder in(PoolEntry pool, StoredEvent.Builder event) {
        event.getEventBuilder().setPoolId(pool.spec().id());
        return event.addPoolInstances(pool.instance()).setSpace(pool.spec().space());
    }
}
