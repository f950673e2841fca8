package io.nexus.cli.bench.rivals.login;

import io.nexus.cli.bench.load.FunctionJob;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.verify.PoolLedger;
import io.nexus.cli.bench.verify.Verification;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Lays out the pools of a RADIUS comparison, stripes new subscribers over them, and verifies the addresses that they get.
 * Thread-safe.
 */
public final class Subscribers {
    static final int LEASE_SECONDS = 3_600;

    private static final long FIRST_ADDRESS = 10L << 24;
    private static final int POOL_SIZE_MIN = 256;

    private final int pools;
    private final int capacity;
    private final int poolSize;
    private final AtomicInteger next = new AtomicInteger();
    /** Maps an address offset to the holder's number plus 1. */
    private final AtomicIntegerArray holders;
    /** Maps a subscriber's number to its address offset plus 1. */
    private final AtomicIntegerArray offsets;

    private final Verification verification = new Verification();

    /** @param capacity the maximum number of subscribers */
    public Subscribers(int pools, int capacity) {
        this.pools = pools;
        this.capacity = capacity;
        // A backend may lease a further tenth of a pool before the run.
        this.poolSize = Math.max(POOL_SIZE_MIN, Integer.highestOneBit(perPool() + perPool() / 10) << 1);
        this.holders = new AtomicIntegerArray(pools * poolSize);
        this.offsets = new AtomicIntegerArray(capacity);
    }

    int pools() {
        return pools;
    }

    /** Returns the maximum number of subscribers in one pool. */
    int perPool() {
        return (capacity + pools - 1) / pools;
    }

    public static String poolName(int pool) {
        return "pool-" + pool;
    }

    String cidr(int pool) {
        return PoolLedger.formatAddress(FIRST_ADDRESS + (long) pool * poolSize) + "/"
                + (32 - Integer.numberOfTrailingZeros(poolSize));
    }

    /** Starts the call for one subscriber without blocking. */
    interface Call {
        void start(PppoeSubscriber subscriber, Job.Ticket ticket);
    }

    /** Returns a job that makes each call for a new subscriber. */
    Job job(String kind, Call call) {
        return FunctionJob.of(kind, ticket -> {
            int number = next.getAndIncrement();
            if (number >= capacity) {
                ticket.failed(0, "NO_ADDRESS_LEFT");
            } else {
                call.start(new PppoeSubscriber(number, poolName(number % pools), false), ticket);
            }
        });
    }

    /** Returns the number of subscribers that have made a call. */
    public int started() {
        return next.get();
    }

    PppoeSubscriber redialing(int number) {
        return new PppoeSubscriber(number, poolName(number % pools), true);
    }

    /** Checks that the address is in the subscriber's pool, that no other subscriber got it, and that a redial keeps it. */
    void recordAddress(PppoeSubscriber subscriber, long address) {
        long offset = address - FIRST_ADDRESS;
        if (Math.floorDiv(offset, poolSize) != subscriber.number() % pools) {
            verification.violation(subscriber.userName() + " got " + PoolLedger.formatAddress(address)
                    + ", which is not in " + subscriber.pool());
        } else if (!holders.compareAndSet((int) offset, 0, subscriber.number() + 1)
                && holders.get((int) offset) != subscriber.number() + 1) {
            verification.violation(PoolLedger.formatAddress(address) + " was allocated to both subscriber "
                    + (holders.get((int) offset) - 1) + " and subscriber " + subscriber.number());
        } else if (!offsets.compareAndSet(subscriber.number(), 0, (int) offset + 1)
                && offsets.get(subscriber.number()) != offset + 1) {
            verification.violation(
                    subscriber.userName() + " got a second address, " + PoolLedger.formatAddress(address));
        }
        verification.countResponse();
    }

    /** Throws if any address failed verification. */
    public void requireNoViolations() {
        if (verification.violations() > 0) {
            throw new CommandException(ExitCode.FAILED, verification + ": " + verification.firstViolations());
        }
    }
}
