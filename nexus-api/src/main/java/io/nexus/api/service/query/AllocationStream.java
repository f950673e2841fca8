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
 * A list that is read to its end: each pool from one snapshot of its segment, which is let go after a minute, for
 * snapshots hold back the store's compaction. Whoever is slower goes on at the same place in a later one. Holds one page
 * and no more. Thread-safe, but one page at a time.
 */
public final class AllocationStream implements AutoCloseable {
    static final long HOLD_SECONDS = 60;
    /** About 100 KB of a message. */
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

    /** A snapshot for the rows of one pool. */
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

    /** How fresh the copies were when it began: what it tells is as fresh, or fresher. */
    public List<ReadPosition> asOf() {
        return asOf;
    }

    /** The next page; the last one has no token. Never blocks. */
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
            throw new IllegalStateException("the stream is over");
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

    /** Null where the segment has no rows here yet. */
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

    /** Idempotent. */
    @Override
    public synchronized void close() {
        if (!over) {
            over = true;
            letGo(held);
            closed.run();
        }
    }
}
