package io.nexus.cli.system.nemesis;

import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.Allocation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/** Bounded load from several workers, each on a thread of its own. Everything is recorded. */
@SuppressWarnings("try")
final class Workload implements AutoCloseable {
    private static final long PAUSE_NANOS_MIN = 2_000_000;
    /** What a run may record: it is kept in memory until the checkers have seen it. */
    private static final long OPERATIONS_MAX = 400_000;

    private final ConcurrentMap<String, List<Op>> histories = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<AddressRead> reads = new ConcurrentLinkedQueue<>();
    private final Pauses pauses = new Pauses();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final Set<String> absent = ConcurrentHashMap.newKeySet();
    private final List<String> servers;
    private final ClientSecurity security;
    private final String measuredPool;
    private final long pauseNanos;
    private final AtomicLong unanswered = new AtomicLong();
    private final AtomicLong recoveries = new AtomicLong();
    private final AtomicLong endedRecoveries = new AtomicLong();
    private final ReadWriteLock suspension = new ReentrantReadWriteLock(true);
    private volatile boolean stopped;

    /**
     * @param workers that will be started in all
     * @param seconds that the run is going to take, about
     */
    Workload(List<String> servers, ClientSecurity security, String measuredPool, int workers, long seconds) {
        this.servers = servers;
        this.security = security;
        this.measuredPool = measuredPool;
        this.pauseNanos = Math.max(PAUSE_NANOS_MIN, workers * seconds * 1_000_000_000L / OPERATIONS_MAX);
    }

    /** @param subscribers of each worker */
    void start(String pool, int count, int subscribers, long seed) {
        List<String> seen = Collections.synchronizedList(new ArrayList<>());
        for (int i = 0; i < count; i++) {
            Worker worker = new Worker(this, pool, pool + "-w" + i, subscribers, seen, seed + 31L * i);
            Thread thread = new Thread(worker::run, "load-" + pool + "-" + i);
            thread.setDaemon(true);
            thread.setUncaughtExceptionHandler((t, e) -> failure.compareAndSet(null, e));
            threads.add(thread);
            thread.start();
        }
    }

    List<String> servers() {
        return servers;
    }

    /** Returns a client of the given nodes with the load's credentials. */
    NexusClient client(List<String> nodes, Duration timeout) {
        return new NexusClient(ClientSettings.only(nodes, timeout).withSecurity(security));
    }

    /** Nobody looks up anything there until it is present again: no node runs at that address. */
    void absent(String server) {
        absent.add(server);
    }

    void present(String server) {
        absent.remove(server);
    }

    /** Called before `nexus segment recover`, which may invalidate the tokens that were issued until then. */
    void recoveryBegins() {
        recoveries.incrementAndGet();
    }

    /** Called after `nexus pool resume`, when no pool learns any more. */
    void recoveryEnds() {
        endedRecoveries.incrementAndGet();
    }

    long endedRecoveries() {
        return endedRecoveries.get();
    }

    long recoveries() {
        return recoveries.get();
    }

    boolean isPresent(String server) {
        return !absent.contains(server);
    }

    boolean stopped() {
        return stopped;
    }

    void pause() {
        LockSupport.parkNanos(pauseNanos);
    }

    /** Makes calls of the load, but not during {@link #whileSuspended}. */
    void unlessSuspended(Runnable calls) {
        run(suspension.readLock(), calls);
    }

    /** Waits for the calls in progress, and runs the action while the load makes no others. */
    void whileSuspended(Runnable action) {
        run(suspension.writeLock(), action);
    }

    private static void run(Lock lock, Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    /** How long the first pool went without an acknowledged allocation. */
    Pauses pauses() {
        return pauses;
    }

    void record(Op op) {
        // Copied at any time, written by one worker each.
        histories
                .computeIfAbsent(op.subscriber(), s -> Collections.synchronizedList(new ArrayList<>()))
                .add(op);
        if (op.result() == Op.Result.UNKNOWN) {
            unanswered.incrementAndGet();
        }
        if (op.kind() == Op.Kind.ALLOCATE
                && op.result() == Op.Result.OK
                && op.pool().equals(measuredPool)) {
            pauses.acknowledged(op.startNanos());
        }
    }

    void record(AddressRead read) {
        reads.add(read);
    }

    /** Allocations acknowledged since the watch began. Thread-safe. */
    static final class Pauses {
        private long from;
        private long last;
        private long first;
        private long longest;

        /** Begins anew. */
        synchronized void watch() {
            from = System.nanoTime();
            last = from;
            first = 0;
            longest = 0;
        }

        /** Waits anew for the first answer; the longest time goes on to be measured. */
        synchronized void mark() {
            from = System.nanoTime();
            first = 0;
        }

        /** @param startNanos when the call began: what was asked for before the watch may have been answered by then */
        synchronized void acknowledged(long startNanos) {
            long now = System.nanoTime();
            longest = Math.max(longest, now - last);
            last = now;
            if (first == 0 && startNanos - from >= 0) {
                first = now;
            }
        }

        /** From the beginning of the watch to the first answer to a call that was made since; 0: none yet. */
        synchronized long firstMillis() {
            return first == 0 ? 0 : Math.max(1, (first - from) / 1_000_000);
        }

        /** The longest time between two answers since the beginning of the watch, the one that goes on included. */
        synchronized long longestMillis() {
            return Math.max(longest, System.nanoTime() - last) / 1_000_000;
        }
    }

    /** Of each subscriber, in order. Complete when the load has ended. */
    Map<String, List<Op>> histories() {
        return histories;
    }

    /** Writes up to now of which nobody knows whether they took effect: the client's time was over. */
    long unansweredWrites() {
        return unanswered.get();
    }

    List<AddressRead> addressReads() {
        return List.copyOf(reads);
    }

    long operations() {
        return histories.values().stream().mapToLong(List::size).sum() + reads.size();
    }

    @Override
    public void close() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        Throwable thrown = failure.getAndSet(null);
        if (thrown != null) {
            throw new IllegalStateException("the load broke off: " + thrown, thrown);
        }
    }

    static String address(Allocation allocation) {
        return allocation.getIp() + "/" + allocation.getPrefixLength();
    }
}
