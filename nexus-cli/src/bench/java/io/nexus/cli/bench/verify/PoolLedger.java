package io.nexus.cli.bench.verify;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Tenure;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * The client's own record of which subscriber holds which address in one IPv4 pool, against which it checks the
 * cluster's responses. Subscribers are numbered from 0. It needs four bytes per address and four per subscriber, so
 * millions fit in memory. Thread-safe as long as each subscriber has at most one write in flight.
 */
public final class PoolLedger {
    private static final int NONE = 0;

    private final String pool;
    private final String space;
    private final long base;
    private final String idPrefix;
    private final Verification verification;
    /** Maps an address offset to the holder's number plus 1. */
    private final AtomicIntegerArray holderByOffset;
    /** Maps a subscriber's number to the offset of its address plus 1. */
    private final AtomicIntegerArray offsetBySubscriber;

    private final AtomicInteger usedSubscribers = new AtomicInteger();

    /**
     * @param base the first address of the pool's CIDR block
     * @param units the number of addresses in the block
     * @param idPrefix the prefix of the subscriber ids, to which the number is appended
     * @param subscribers the maximum number of subscribers
     */
    public PoolLedger(
            String pool,
            String space,
            long base,
            int units,
            String idPrefix,
            int subscribers,
            Verification verification) {
        this.pool = pool;
        this.space = space;
        this.base = base;
        this.idPrefix = idPrefix;
        this.verification = verification;
        this.holderByOffset = new AtomicIntegerArray(units);
        this.offsetBySubscriber = new AtomicIntegerArray(subscribers);
    }

    public String pool() {
        return pool;
    }

    public String space() {
        return space;
    }

    /** Returns the pool's default gateway, which is never allocated. */
    public String gateway() {
        return formatAddress(base + 1);
    }

    public int subscribers() {
        return offsetBySubscriber.length();
    }

    public String subscriberId(int subscriber) {
        return idPrefix + subscriber;
    }

    /** Marks a subscriber as used before a write for it is sent, and returns its id. */
    public String markUsed(int subscriber) {
        if (subscriber >= usedSubscribers.get()) {
            usedSubscribers.accumulateAndGet(subscriber + 1, Math::max);
        }
        return subscriberId(subscriber);
    }

    /** Returns the upper bound, exclusive, of the subscriber numbers that may hold an address. */
    public int usedSubscribers() {
        return usedSubscribers.get();
    }

    /** Counts the subscribers that hold an address, in linear time. */
    public int holderCount() {
        int count = 0;
        for (int i = 0; i < usedSubscribers(); i++) {
            count += holds(i) ? 1 : 0;
        }
        return count;
    }

    public boolean holds(int subscriber) {
        return offsetBySubscriber.get(subscriber) != NONE;
    }

    /** Returns the address last acknowledged to the subscriber, which must hold one. */
    public String address(int subscriber) {
        return formatAddress(base + offsetBySubscriber.get(subscriber) - 1);
    }

    /* Response checks */

    /** Records and checks an acknowledged allocation or renewal. */
    public void recordAllocation(int subscriber, Allocation response) {
        verification.countResponse();
        if (!checkSubscriberAndPool(subscriber, response)) {
            return;
        }
        int offset = offset(response.getIp());
        if (offset < 0 || response.getPrefixLength() != 32) {
            violation(subscriberId(subscriber) + " was allocated " + response.getIp() + "/" + response.getPrefixLength()
                    + ", which is not in pool " + pool);
            return;
        }
        int before = offsetBySubscriber.getAndSet(subscriber, offset + 1);
        if (before != NONE && before != offset + 1) {
            violation(subscriberId(subscriber) + " holds " + formatAddress(base + before - 1)
                    + " but was also allocated " + response.getIp());
        }
        int holder = holderByOffset.compareAndExchange(offset, NONE, subscriber + 1);
        if (holder != NONE && holder != subscriber + 1) {
            violation(response.getIp() + " was allocated to both " + subscriberId(holder - 1) + " and "
                    + subscriberId(subscriber));
        }
    }

    /**
     * Must be called before a release is sent, because the cluster may then allocate the address to another subscriber.
     */
    public void recordRelease(int subscriber) {
        int offset = offsetBySubscriber.getAndSet(subscriber, NONE) - 1;
        if (offset >= 0) {
            holderByOffset.compareAndSet(offset, subscriber + 1, NONE);
        }
    }

    /** Checks a lookup of a subscriber that holds an address and has no write in flight. */
    public void checkLookup(int subscriber, List<Allocation> response) {
        verification.countResponse();
        if (response.size() != 1) {
            violation("A lookup of " + subscriberId(subscriber) + ", which holds " + address(subscriber) + ", returned "
                    + response.stream().map(Allocation::getIp).toList());
        } else if (checkSubscriberAndPool(subscriber, response.get(0))
                && !response.get(0).getIp().equals(address(subscriber))) {
            violation("A lookup of " + subscriberId(subscriber) + ", which holds " + address(subscriber) + ", returned "
                    + response.get(0).getIp());
        }
    }

    /** Checks a history lookup for a period in which the subscriber held its address continuously. */
    public void checkHistory(int subscriber, List<Tenure> response, int intervalsMax) {
        verification.countResponse();
        boolean matches = !response.isEmpty()
                && response.size() <= intervalsMax
                && response.stream().allMatch(entry -> entry.getSubscriberId().equals(subscriberId(subscriber)));
        if (!matches) {
            violation(subscriberId(subscriber) + " held " + address(subscriber) + ", but the history lists "
                    + response.stream().map(Tenure::getSubscriberId).toList());
        }
    }

    /** Checks a lookup of a subscriber or an address that has no allocation. */
    public void checkMiss(String key, List<Allocation> response) {
        verification.countResponse();
        if (!response.isEmpty()) {
            violation("A lookup of " + key + ", which has no allocation, returned "
                    + response.get(0).getSubscriberId());
        }
    }

    public void violation(String text) {
        verification.violation(text);
    }

    private boolean checkSubscriberAndPool(int subscriber, Allocation response) {
        boolean matches = response.getSubscriberId().equals(subscriberId(subscriber))
                && response.getPoolId().equals(pool);
        if (!matches) {
            violation("A request for " + subscriberId(subscriber) + " in " + pool + " got a response for "
                    + response.getSubscriberId() + " in " + response.getPoolId());
        }
        return matches;
    }

    /* Address conversion */

    private int offset(String ip) {
        long address = 0;
        int part = 0;
        int parts = 1;
        for (int i = 0; i < ip.length(); i++) {
            char c = ip.charAt(i);
            if (c == '.') {
                address = address << 8 | part;
                part = 0;
                parts++;
            } else if (c >= '0' && c <= '9') {
                part = part * 10 + c - '0';
            } else {
                return -1;
            }
        }
        long offset = (address << 8 | part) - base;
        return parts == 4 && offset >= 0 && offset < holderByOffset.length() ? (int) offset : -1;
    }

    /** Formats an IPv4 address in dotted notation. */
    public static String formatAddress(long address) {
        return (address >> 24 & 0xff) + "." + (address >> 16 & 0xff) + "." + (address >> 8 & 0xff) + "."
                + (address & 0xff);
    }
}
