package io.nexus.server.service.query;

import io.nexus.cluster.error.ProblemException;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.query.AllocationQueryService.Listing;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Streams a complete listing, one page at a time.
 *
 * <p>Each pool is read from one snapshot of its segment. A snapshot blocks compaction, so the stream releases it after
 * a minute; a slower consumer continues at the same place in a new snapshot. Thread-safe, but the caller must request
 * one page at a time.
 */
public final class AllocationStream implements AutoCloseable {
    static final long SNAPSHOT_TTL_SECONDS = 60;
    /** A page of this size makes a message of about 100 KB. */
    private static final int PAGE_SIZE = 500;

    private final AllocationQueryService queries;
    private final ReplicaFreshness freshness;
    private final AllocationFilter filter;
    private final List<ReadPosition> asOf;
    private final Runnable onClose;
    private final long nowMillis;

    /** The stream outlives the deadline of this context, and uses only its scope. */
    private final CallContext context;

    private @Nullable PageToken next;
    private @Nullable PoolSnapshot snapshot;
    private boolean isClosed;

    /** The snapshot from which one pool is read, with the positions taken just before it. */
    private record PoolSnapshot(int instance, StoreSnapshot rows, Map<Integer, ReadPosition> asOf) {}

    AllocationStream(
            AllocationQueryService queries,
            ReplicaFreshness freshness,
            AllocationFilter filter,
            PageToken from,
            List<ReadPosition> asOf,
            Runnable onClose,
            CallContext context) {
        this.queries = queries;
        this.freshness = freshness;
        this.filter = filter;
        this.next = from;
        this.asOf = asOf;
        this.onClose = onClose;
        this.context = context;
        this.nowMillis = queries.nowMillis();
    }

    /** Returns the positions at the start of the stream. Every page is at least as fresh. */
    public List<ReadPosition> asOf() {
        return asOf;
    }

    /** Reads the next page. The last page has an empty page token. Never blocks. */
    public CompletableFuture<Listing> next() {
        try {
            return CompletableFuture.supplyAsync(this::read, queries.executor());
        } catch (ProblemException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized Listing read() {
        PageToken from = next;
        if (from == null || isClosed) {
            throw new IllegalStateException("The allocation stream is closed or has no more pages.");
        }
        List<PoolEntry> pools = queries.pools(filter, from, context);
        if (pools.isEmpty()) {
            return advance(new PageReader.Page(List.of(), null, Set.of()), Map.of());
        }
        PoolEntry pool = pools.get(0);
        return read(
                pool, pool.instance() == from.instance() ? from : new PageToken(pool.instance(), 0), pools.size() == 1);
    }

    private Listing read(PoolEntry pool, PageToken from, boolean isLast) {
        PoolSnapshot poolSnapshot = snapshotOf(pool);
        if (poolSnapshot == null) {
            PageToken after = isLast ? null : new PageToken(pool.instance() + 1, 0);
            return advance(new PageReader.Page(List.of(), after, Set.of()), Map.of());
        }
        PageReader reader = new PageReader(filter, nowMillis, segment -> poolSnapshot.rows);
        PageReader.Page page = reader.read(List.of(pool), from, PAGE_SIZE);
        if (page.next() == null) {
            release(poolSnapshot);
            PageToken after = isLast ? null : new PageToken(pool.instance() + 1, 0);
            return advance(new PageReader.Page(page.allocations(), after, page.segments()), poolSnapshot.asOf);
        }
        return advance(page, poolSnapshot.asOf);
    }

    private Listing advance(PageReader.Page page, Map<Integer, ReadPosition> asOf) {
        next = page.next();
        return queries.listing(filter, page, asOf);
    }

    /** Returns the pool's snapshot and opens it if needed. Returns null if the local replica has no rows yet. */
    private @Nullable PoolSnapshot snapshotOf(PoolEntry pool) {
        PoolSnapshot current = snapshot;
        if (current != null && current.instance == pool.instance()) {
            return current;
        }
        release(current);
        Map<Integer, ReadPosition> asOf = freshness.positions();
        StoreSnapshot rows = freshness.store().segment(pool.segment()).snapshot();
        if (rows == null) {
            return null;
        }
        PoolSnapshot opened = new PoolSnapshot(pool.instance(), rows, asOf);
        snapshot = opened;
        CompletableFuture.delayedExecutor(SNAPSHOT_TTL_SECONDS, TimeUnit.SECONDS, Runnable::run)
                .execute(() -> release(opened));
        return opened;
    }

    @SuppressWarnings("ReferenceEquality") // Identity is meant, and cheaper than equality.
    private synchronized void release(@Nullable PoolSnapshot poolSnapshot) {
        if (poolSnapshot != null && poolSnapshot == snapshot) {
            snapshot = null;
            poolSnapshot.rows.close();
        }
    }

    /** Releases the snapshot and the stream's slot. Idempotent. */
    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            release(snapshot);
            onClose.run();
        }
    }
}
