package io.nexus.server.service.events;

import io.nexus.api.v1.ListEventsRequest;
import io.nexus.cluster.peer.v1.StoredEvent;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.PoolEntry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Keeps the events that this node has seen. Thread-safe: {@link #add} takes no lock, so the Raft threads can call it.
 *
 * <p>A limited credential sees the events of its pools and of the nodes, but no warnings, which may name any pool.
 */
public final class EventTable {
    static final int CAPACITY = 2_000;
    private static final Duration RETENTION = Duration.ofDays(30);

    private final PoolDirectory pools;
    private final CatalogueDirectory catalogue;
    private final InstantSource clock;
    private final InstantSource leaseClock;
    private final Queue<StoredEvent> added = new ConcurrentLinkedQueue<>();
    private final AtomicInteger addedCount = new AtomicInteger();
    /** Oldest first. A conflict's key is its subject, so that its repeats add nothing; every other key is unique. */
    private final Map<Object, StoredEvent> events = new LinkedHashMap<>();

    private boolean isUnsaved;

    /** An event is deleted only when it is old by both clocks, so that a wrong wall clock deletes none. */
    public EventTable(
            PoolDirectory pools, CatalogueDirectory catalogue, InstantSource clock, InstantSource leaseClock) {
        this.leaseClock = leaseClock;
        this.pools = pools;
        this.catalogue = catalogue;
        this.clock = clock;
    }

    /** Adds an event with the current time, unless {@link #CAPACITY} events already wait for {@link #update}. */
    void add(StoredEvent.Builder event) {
        if (addedCount.incrementAndGet() <= CAPACITY) {
            event.getEventBuilder().setAtMs(clock.millis());
            added.add(event.build());
        } else {
            addedCount.decrementAndGet();
        }
    }

    /** Adds the events of earlier runs. Call it first. */
    synchronized void load(List<StoredEvent> saved) {
        saved.forEach(this::put);
    }

    /** Takes in the added events and enforces the limits. Call it several times a second. */
    synchronized void update() {
        for (int i = addedCount.get(); i > 0 && !added.isEmpty(); i--) {
            isUnsaved |= put(added.remove());
            addedCount.decrementAndGet();
        }
        long expiry = Math.min(clock.millis(), leaseClock.millis()) - RETENTION.toMillis();
        isUnsaved |= events.values().removeIf(stored -> stored.getEvent().getAtMs() < expiry);
        FairShare.trim(
                events,
                CAPACITY,
                StoredEvent::getSpace,
                stored -> stored.getPoolInstancesCount() > 0
                        ? stored.getPoolInstances(0)
                        : stored.getEvent().getKind());
    }

    private boolean put(StoredEvent event) {
        return events.putIfAbsent(EventKind.ADDRESS_CONFLICT.matches(event) ? event.getSubject() : new Object(), event)
                == null;
    }

    /** Returns all events, oldest first. */
    synchronized List<StoredEvent> all() {
        update();
        return List.copyOf(events.values());
    }

    /** Returns whether the events have changed since the previous call. */
    synchronized boolean takeUnsaved() {
        update();
        boolean result = isUnsaved;
        isUnsaved = false;
        return result;
    }

    List<StoredEvent> read(ListEventsRequest query, Scope reader) {
        long since = JournalQueries.startMillis(query.getSinceSeconds(), clock);
        List<String> poolIds = JournalQueries.withMembers(query.getPool(), catalogue);
        return all().stream()
                .filter(stored -> stored.getEvent().getAtMs() >= since
                        && (query.getKindsCount() == 0
                                || query.getKindsList()
                                        .contains(stored.getEvent().getKind()))
                        && (query.getBng().isEmpty() || stored.getBngNamesList().contains(query.getBng()))
                        && (query.getPool().isEmpty()
                                || hasPool(
                                        stored,
                                        pool -> poolIds.contains(pool.spec().id())))
                        && isVisible(stored, reader))
                .toList();
    }

    private boolean isVisible(StoredEvent stored, Scope reader) {
        if (reader.isUnlimited()) {
            return true;
        }
        return stored.getPoolInstancesCount() > 0
                ? hasPool(stored, reader::allowsPool)
                : stored.getEvent().getKind().startsWith("NODE_") || EventKind.LEADER_CHANGED.matches(stored);
    }

    private boolean hasPool(StoredEvent stored, Predicate<PoolEntry> condition) {
        return stored.getPoolInstancesList().stream()
                .map(pools::byInstance)
                .anyMatch(pool -> pool != null && condition.test(pool));
    }
}
