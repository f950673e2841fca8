package io.nexus.cli.bench.fleet;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RepairPoolRequest;
import io.nexus.cli.bench.verify.PoolLedger;
import io.nexus.cli.bench.verify.Verification;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntPredicate;

/**
 * Creates and deletes the pools of one run. They are in new address spaces, so they cannot overlap the cluster's real
 * pools, and each has a {@link PoolLedger} that checks the responses.
 */
public final class BenchPools {
    private static final long FIRST_ADDRESS = 10L << 24;
    private static final int UNITS_MAX = 1 << 24;
    private static final int UNITS_MIN = 256;
    /** Two rounds of the largest ring. */
    private static final int RETRIES_MAX = 128;
    /** The network, broadcast and default gateway addresses. */
    private static final int RESERVED_ADDRESSES = 3;

    private final Fleet fleet;
    private final Verification verification;
    private final int blockLength;
    private final String runId =
            String.format("%08x", ThreadLocalRandom.current().nextInt());
    private final List<PoolLedger> ledgers = new ArrayList<>();
    private final Map<String, Pool> pools = new HashMap<>();
    private long nextBase = FIRST_ADDRESS;
    private int nextPoolNumber;

    public BenchPools(Fleet fleet, Verification verification, int blockLength) {
        this.blockLength = blockLength;
        this.fleet = fleet;
        this.verification = verification;
    }

    /**
     * Creates pools and spreads them evenly over the segments, as far as a limited number of attempts allows.
     *
     * @param addressesEach the minimum number of allocatable addresses per pool
     * @param subscribersEach the number of distinct subscribers that may use each pool
     */
    public List<PoolLedger> create(int count, long addressesEach, long subscribersEach) {
        int segments = Math.max(1, fleet.status().getSegmentsCount() - 1);
        List<PoolLedger> created = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int maxPerSegment = (i + segments) / segments;
            created.add(createWhere(
                    addressesEach,
                    subscribersEach,
                    segment -> pools.values().stream()
                                    .filter(pool -> pool.getSegment() == segment)
                                    .count()
                            < maxPerSegment));
        }
        return created;
    }

    /** Creates a pool in the same segment as {@code other}. */
    public PoolLedger createInSameSegment(PoolLedger other, long subscribers) {
        int wanted = pool(other).getSegment();
        return createWhere(subscribers, subscribers, segment -> segment == wanted);
    }

    /**
     * Creates pools until one is in a segment that fits, or until it has tried too often. A new pool goes to a segment with the fewest
     * pools, so the others stay until the end of the search, each in an address space of its own.
     */
    private PoolLedger createWhere(long addresses, long subscribers, IntPredicate fits) {
        int units = units(addresses);
        long base = (nextBase + units - 1) & -units; // A CIDR block starts at a multiple of its size.
        nextBase = base + units;
        if (nextBase - FIRST_ADDRESS > UNITS_MAX) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "The run needs more than 16 million addresses. Use a smaller --count or fewer --pools.");
        }
        List<String> misplaced = new ArrayList<>();
        Pool pool = createOne("bench-" + runId, base, units);
        while (!fits.test(pool.getSegment()) && misplaced.size() < RETRIES_MAX) {
            misplaced.add(pool.getSpec().getId());
            pool = createOne("bench-" + runId + "-" + nextPoolNumber, base, units);
        }
        misplaced.forEach(id -> Fleet.await(() -> fleet.admin().deletePool(id).join()));
        return register(pool, base, units, (int) subscribers);
    }

    private Pool createOne(String space, long base, int units) {
        PoolSpec spec = PoolSpec.newBuilder()
                .setId("bench-" + runId + "-" + nextPoolNumber++)
                .setSpace(space)
                .setCidr(PoolLedger.formatAddress(base) + "/" + (32 - Integer.numberOfTrailingZeros(units)))
                .setGateway(PoolLedger.formatAddress(base + 1))
                .setBlockLength(blockLength)
                .build();
        return Fleet.await(() -> fleet.admin()
                .createPool(CreatePoolRequest.newBuilder().setSpec(spec).build())
                .join());
    }

    private PoolLedger register(Pool pool, long base, int units, int subscribers) {
        String id = pool.getSpec().getId();
        PoolLedger ledger =
                new PoolLedger(id, pool.getSpec().getSpace(), base, units, id + "-s", subscribers, verification);
        pools.put(id, pool);
        ledgers.add(ledger);
        return ledger;
    }

    static int units(long subscribers) {
        if (subscribers < 1 || subscribers > UNITS_MAX - RESERVED_ADDRESSES) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "A benchmark pool must have 1 to " + (UNITS_MAX - RESERVED_ADDRESSES)
                            + " addresses, but the run needs " + subscribers + ". Adjust --count or --subscribers.");
        }
        return Math.max(UNITS_MIN, Integer.highestOneBit((int) subscribers + RESERVED_ADDRESSES - 1) << 1);
    }

    public List<PoolLedger> ledgers() {
        return List.copyOf(ledgers);
    }

    /** Returns the pool as it was at its creation. */
    public Pool pool(PoolLedger ledger) {
        Pool pool = pools.get(ledger.pool());
        if (pool == null) {
            throw new IllegalArgumentException("This run did not create pool " + ledger.pool());
        }
        return pool;
    }

    /** Returns the node id of the current leader of the pool's segment. */
    public String leaderId(PoolLedger ledger) {
        return fetch(ledger).getOwner();
    }

    /** Fetches the pool's current state from the cluster. */
    public Pool fetch(PoolLedger ledger) {
        return Fleet.await(() -> fleet.admin().getPool(ledger.pool()).join());
    }

    /** Deletes the pools, whose allocations must have been released. Returns a note for each pool that remains. */
    public List<String> delete() {
        List<String> notes = new ArrayList<>();
        for (PoolLedger ledger : ledgers) {
            try {
                // The release of a whole BNG withholds its addresses for sessions, of which a benchmark has none.
                RepairPoolRequest vouch = RepairPoolRequest.newBuilder()
                        .setPoolId(ledger.pool())
                        .setAction("release_suspects")
                        .build();
                Fleet.await(() -> fleet.admin()
                        .ask(PoolServiceGrpc.getRepairPoolMethod(), vouch)
                        .join());
                Fleet.await(() -> fleet.admin().deletePool(ledger.pool()).join());
            } catch (NexusClientException e) {
                notes.add("Pool " + ledger.pool() + " could not be deleted: " + e.getMessage());
            }
        }
        return notes;
    }
}
