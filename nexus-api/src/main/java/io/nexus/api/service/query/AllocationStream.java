package io.nexus.api.service.query;

import io.nexus.api.error.ProblemException;
import io.nexus.api.service.query.Queries.Listing;
import io.nexus.api.service.read.ReadPosition;
import io.nexus.api.service.read.ReplicaFreshness;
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
    static final long HOLD_SECONDS = 60;
    /** A page of this size makes a message of about 100 KB. */
    private static final int PAGE = 500;

    private final Queries queries;
    private final ReplicaFreshness copies;
    private final AllocationFilter filter;
    private final List<ReadPosition> asOf;
    private final Runnable closed;
    private final long nowMillis;

    private @Nullable PageToken next;
    private @Nullable Held held;
    private boolean over;

    /** The snapshot from which one pool is read, with the positions taken just before it. */
    private record Held(int instance, StoreSnapshot rows, Map<Integer, ReadPosition> asOf) {}

    AllocationStream(
            Queries queries,
            ReplicaFreshness copies,
            AllocationFilter filter,
            PageToken from,
            List<ReadPosition> asOf,
            Runnable closed) {
        this.queries = queries;
        this.copies = copies;
        this.filter = filter;
        this.next = from;
        this.asOf = asOf;
        this.closed = closed;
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
        if (from == null || over) {
            throw new IllegalStateException("The allocation stream is closed or has no more pages.");
        }
        List<PoolEntry> pools = queries.pools(filter, from);
        for (PoolEntry pool : pools) {
            if (Integer.compareUnsigned(pool.instance(), from.instance()) >= 0) {
                PageToken at = pool.instance() == from.instance() ? from : new PageToken(pool.instance(), 0);
                return read(pool, at, pool == pools.get(pools.size() - 1));
            }
        }
        return done(new PageReader.Page(List.of(), null, Set.of()), Map.of());
    }

    private Listing read(PoolEntry pool, PageToken from, boolean isLast) {
        Held view = view(pool);
        if (view == null) {
            PageToken after = isLast ? null : new PageToken(pool.instance() + 1, 0);
            return done(new PageReader.Page(List.of(), after, Set.of()), Map.of());
        }
        PageReader reader = new PageReader(filter, nowMillis, segment -> view.rows);
        PageReader.Page page = reader.read(List.of(pool), from, PAGE);
        if (page.next() == null) {
            letGo(view);
            PageToken after = isLast ? null : new PageToken(pool.instance() + 1, 0);
            return done(new PageReader.Page(page.holdings(), after, page.segments()), view.asOf);
        }
        return done(page, view.asOf);
    }

    private Listing done(PageReader.Page page, Map<Integer, ReadPosition> asOf) {
        next = page.next();
        return queries.listing(filter, page, asOf);
    }

    /** Returns the pool's snapshot and opens it if needed. Returns null if the local replica has no rows yet. */
    private @Nullable Held view(PoolEntry pool) {
        Held before = held;
        if (before != null && before.instance == pool.instance()) {
            return before;
        }
        letGo(before);
        Map<Integer, ReadPosition> asOf = copies.now();
        StoreSnapshot rows = copies.store().segment(pool.segment()).snapshot();
        if (rows == null) {
            return null;
        }
        Held fresh = new Held(pool.instance(), rows, asOf);
        held = fresh;
        CompletableFuture.delayedExecutor(HOLD_SECONDS, TimeUnit.SECONDS, Runnable::run)
                .execute(() -> letGo(fresh));
        return fresh;
    }

    private synchronized void letGo(@Nullable Held view) {
        if (view != null && view == held) {
            held = null;
            view.rows.close();
        }
    }

    /** Releases the snapshot and the stream's slot. Idempotent. */
    @Override
    public synchronized void close() {
        if (!over) {
            over = true;
            letGo(held);
            closed.run();
        }
    }
}
