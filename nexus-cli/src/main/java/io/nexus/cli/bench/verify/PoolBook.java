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
public final class PoolBook {
    private static final int FREE = 0;

    private final String pool;
    private final String space;
    private final long base;
    private final String names;
    private final Verdict verdict;
    /** Maps an address offset to the holder's number plus 1. */
    private final AtomicIntegerArray holders;
    /** Maps a subscriber's number to the offset of its address plus 1. */
    private final AtomicIntegerArray held;

    private final AtomicInteger entered = new AtomicInteger();

    /**
     * @param base the first address of the pool's CIDR block
     * @param units the number of addresses in the block
     * @param names the prefix of the subscriber ids, to which the number is appended
     * @param subscribers the maximum number of subscribers
     */
    public PoolBook(String pool, String space, long base, int units, String names, int subscribers, Verdict verdict) {
        this.pool = pool;
        this.space = space;
        this.base = base;
        this.names = names;
        this.verdict = verdict;
        this.holders = new AtomicIntegerArray(units);
        this.held = new AtomicIntegerArray(subscribers);
    }

    public String pool() {
        return pool;
    }

    public String space() {
        return space;
    }

    /** Returns the pool's default gateway, which is never allocated. */
    public String gateway() {
        return text(base + 1);
    }

    public int subscribers() {
        return held.length();
    }

    public String name(int subscriber) {
        return names + subscriber;
    }

    /** Marks a subscriber as used before a write for it is sent, and returns its id. */
    public String enter(int subscriber) {
        if (subscriber >= entered.get()) {
            entered.accumulateAndGet(subscriber + 1, Math::max);
        }
        return name(subscriber);
    }

    /** Returns the upper bound, exclusive, of the subscriber numbers that may hold an address. */
    public int entered() {
        return entered.get();
    }

    /** Counts the subscribers that hold an address, in linear time. */
    public int holding() {
        int count = 0;
        for (int i = 0; i < entered(); i++) {
            count += holds(i) ? 1 : 0;
        }
        return count;
    }

    public boolean holds(int subscriber) {
        return held.get(subscriber) != FREE;
    }

    /** Returns the address last acknowledged to the subscriber, which must hold one. */
    public String address(int subscriber) {
        return text(base + held.get(subscriber) - 1);
    }

    /* Response checks */

    /** Records and checks an acknowledged allocation or renewal. */
    public void granted(int subscriber, Allocation answer) {
        verdict.answer();
        if (!isOf(subscriber, answer)) {
            return;
        }
        int offset = offset(answer.getIp());
        if (offset < 0 || answer.getPrefixLength() != 32) {
            violation(name(subscriber) + " was allocated " + answer.getIp() + "/" + answer.getPrefixLength()
                    + ", which is not in pool " + pool);
            return;
        }
        int before = held.getAndSet(subscriber, offset + 1);
        if (before != FREE && before != offset + 1) {
            violation(name(subscriber) + " holds " + text(base + before - 1) + " but was also allocated "
                    + answer.getIp());
        }
        int holder = holders.compareAndExchange(offset, FREE, subscriber + 1);
        if (holder != FREE && holder != subscriber + 1) {
            violation(answer.getIp() + " was allocated to both " + name(holder - 1) + " and " + name(subscriber));
        }
    }

    /**
     * Must be called before a release is sent, because the cluster may then allocate the address to another subscriber.
     */
    public void letGo(int subscriber) {
        int offset = held.getAndSet(subscriber, FREE) - 1;
        if (offset >= 0) {
            holders.compareAndSet(offset, subscriber + 1, FREE);
        }
    }

    /** Checks a lookup of a subscriber that holds an address and has no write in flight. */
    public void found(int subscriber, List<Allocation> answer) {
        verdict.answer();
        if (answer.size() != 1) {
            violation("A lookup of " + name(subscriber) + ", which holds " + address(subscriber) + ", returned "
                    + answer.stream().map(Allocation::getIp).toList());
        } else if (isOf(subscriber, answer.get(0)) && !answer.get(0).getIp().equals(address(subscriber))) {
            violation("A lookup of " + name(subscriber) + ", which holds " + address(subscriber) + ", returned "
                    + answer.get(0).getIp());
        }
    }

    /** Checks a history lookup for a period in which the subscriber held its address continuously. */
    public void had(int subscriber, List<Tenure> answer, int intervalsMax) {
        verdict.answer();
        boolean right = !answer.isEmpty()
                && answer.size() <= intervalsMax
                && answer.stream().allMatch(tenure -> tenure.getSubscriberId().equals(name(subscriber)));
        if (!right) {
            violation(name(subscriber) + " held " + address(subscriber) + ", but the history lists "
                    + answer.stream().map(Tenure::getSubscriberId).toList());
        }
    }

    /** Checks a lookup of a subscriber or an address that has no allocation. */
    public void nobody(String asked, List<Allocation> answer) {
        verdict.answer();
        if (!answer.isEmpty()) {
            violation("A lookup of " + asked + ", which has no allocation, returned "
                    + answer.get(0).getSubscriberId());
        }
    }

    public void violation(String text) {
        verdict.violation(text);
    }

    private boolean isOf(int subscriber, Allocation answer) {
        boolean right = answer.getSubscriberId().equals(name(subscriber))
                && answer.getPoolId().equals(pool);
        if (!right) {
            violation("A request for " + name(subscriber) + " in " + pool + " got a response for "
                    + answer.getSubscriberId() + " in " + answer.getPoolId());
        }
        return right;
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
        return parts == 4 && offset >= 0 && offset < holders.length() ? (int) offset : -1;
    }

    /** Formats an IPv4 address in dotted notation. */
    public static String text(long address) {
        return (address >> 24 & 0xff) + "." + (address >> 16 & 0xff) + "." + (address >> 8 & 0xff) + "."
                + (address & 0xff);
    }
}
