package io.nexus.cli.bench.fleet;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.bench.verify.PoolBook;
import io.nexus.cli.bench.verify.Verdict;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntPredicate;

/**
 * Creates and deletes the pools of one run. They share a new address space, so they cannot overlap the cluster's real
 * pools, and each has a {@link PoolBook} that checks the responses.
 */
public final class BenchPools {
    private static final long BASE = 10L << 24;
    private static final int UNITS_MAX = 1 << 24;
    private static final int UNITS_MIN = 256;
    /** The network, broadcast and default gateway addresses. */
    private static final int RESERVED = 3;

    private final Fleet fleet;
    private final Verdict verdict;
    private final String run = String.format("%08x", ThreadLocalRandom.current().nextInt());
    private final List<PoolBook> books = new ArrayList<>();
    private final Map<String, Pool> pools = new HashMap<>();
    private long nextBase = BASE;
    private int tried;

    public BenchPools(Fleet fleet, Verdict verdict) {
        this.fleet = fleet;
        this.verdict = verdict;
    }

    /**
     * Creates pools and spreads them evenly over the segments, as far as a limited number of attempts allows.
     *
     * @param addressesEach the minimum number of allocatable addresses per pool
     * @param subscribersEach the number of distinct subscribers that may use each pool
     */
    public List<PoolBook> create(int count, long addressesEach, long subscribersEach) {
        int segments = Math.max(1, fleet.status().getSegmentsCount() - 1);
        List<PoolBook> made = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int full = (i + segments) / segments;
            made.add(createWhere(
                    addressesEach,
                    subscribersEach,
                    segment -> pools.values().stream()
                                    .filter(pool -> pool.getSegment() == segment)
                                    .count()
                            < full));
        }
        return made;
    }

    /** Creates a pool in the same segment as {@code other}. */
    public PoolBook createBeside(PoolBook other, long subscribers) {
        int wanted = pool(other).getSegment();
        return createWhere(subscribers, subscribers, segment -> segment == wanted);
    }

    /**
     * A pool's id determines its segment, so this tries new ids until the segment fits, and gives up after 60 retries.
     */
    private PoolBook createWhere(long addresses, long subscribers, IntPredicate fits) {
        int units = units(addresses);
        long base = (nextBase + units - 1) & -units; // A CIDR block starts at a multiple of its size.
        nextBase = base + units;
        if (nextBase - BASE > UNITS_MAX) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "The run needs more than 16 million addresses. Use a smaller --count or fewer --pools.");
        }
        for (int tries = 0; ; tries++) {
            Pool pool = createOne("bench-" + run + "-" + tried++, base, units);
            if (fits.test(pool.getSegment()) || tries == 60) {
                return open(pool, base, units, (int) subscribers);
            }
            fleet.admin().deletePool(pool.getSpec().getId()).join();
        }
    }

    private Pool createOne(String id, long base, int units) {
        PoolSpec spec = PoolSpec.newBuilder()
                .setId(id)
                .setSpace("bench-" + run)
                .setCidr(PoolBook.text(base) + "/" + (32 - Integer.numberOfTrailingZeros(units)))
                .setGateway(PoolBook.text(base + 1))
                .build();
        return Fleet.answered(() -> fleet.admin()
                .createPool(CreatePoolRequest.newBuilder().setSpec(spec).build())
                .join());
    }

    private PoolBook open(Pool pool, long base, int units, int subscribers) {
        String id = pool.getSpec().getId();
        PoolBook book = new PoolBook(id, pool.getSpec().getSpace(), base, units, id + "-s", subscribers, verdict);
        pools.put(id, pool);
        books.add(book);
        return book;
    }

    static int units(long subscribers) {
        if (subscribers < 1 || subscribers > UNITS_MAX - RESERVED) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "A benchmark pool must have 1 to " + (UNITS_MAX - RESERVED) + " addresses, but the run needs "
                            + subscribers + ". Adjust --count or --subscribers.");
        }
        return Math.max(UNITS_MIN, Integer.highestOneBit((int) subscribers + RESERVED - 1) << 1);
    }

    public List<PoolBook> books() {
        return List.copyOf(books);
    }

    /** Returns the pool as it was at its creation. */
    public Pool pool(PoolBook book) {
        Pool pool = pools.get(book.pool());
        if (pool == null) {
            throw new IllegalArgumentException("This run did not create pool " + book.pool());
        }
        return pool;
    }

    /** Returns the node id of the current leader of the pool's segment. */
    public String owner(PoolBook book) {
        return now(book).getOwner();
    }

    /** Fetches the pool's current state from the cluster. */
    public Pool now(PoolBook book) {
        return Fleet.answered(() -> fleet.admin().getPool(book.pool()).join());
    }

    /** Deletes the pools, whose allocations must have been released. Returns a note for each pool that remains. */
    public List<String> delete() {
        List<String> left = new ArrayList<>();
        for (PoolBook book : books) {
            try {
                Fleet.answered(() -> fleet.admin().deletePool(book.pool()).join());
            } catch (NexusClientException e) {
                left.add("Pool " + book.pool() + " could not be deleted: " + e.getMessage());
            }
        }
        return left;
    }
}
