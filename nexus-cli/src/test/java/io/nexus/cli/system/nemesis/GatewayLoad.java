package io.nexus.cli.system.nemesis;

import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.system.lab.Lab;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Runs two {@link SyncingBng}s whose subscribers compete for a nearly full pool, and checks their sessions. The load has its own
 * threads, and the test's thread calls all methods.
 *
 * <p>The BNGs' 18 lines compete for a /28 pool, which is in the segment whose leader most faults hit. Subscribers log in, hang up,
 * redial, move to the other BNG, and are replaced by newcomers. After a redial or a move, the old session goes on for a few seconds, even
 * if Nexus has told the BNG to end it. Some releases are lost, because the BNG makes them while its client is at the limit of calls in
 * flight.
 *
 * <p>So that tables and orders meet the faults of a short run, each BNG calls {@code SyncGateway} about every two seconds, and the test
 * requests its table at every third call. The BNGs' own session tables decide whether the guarantee holds, because a wrong row in the
 * cluster must not excuse a violation.
 *
 * <p>No address may be in live sessions of two subscribers. Nexus tells a BNG to end a session only with {@code MOVED}, and only after
 * the subscriber has started a newer session at the other BNG. An address must pass to another subscriber before the first fault and
 * after each. After the last fault, the run must have reached this class's minimum counts. At the end, every running session must have
 * its lease, and newcomers at both BNGs must get all other addresses of the pool. A slow machine does less in the same time, so the test
 * waits for each of the last three conditions, for up to 60 seconds times {@code patience}. The report has the counts, and
 * {@code history.txt} beside the logs of a failed run lists every session.
 */
final class GatewayLoad {
    private static final List<String> BNG_IDS = List.of("syncing-a", "syncing-b");
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    /** The time for progress that takes a few seconds in a healthy cluster. */
    private static final Duration PROGRESS_LIMIT = Patience.ofSeconds(60);

    private static final int LINE_THREADS = 2;
    /** There are more lines than addresses, so that the pool is often full. */
    private static final int LINES_PER_THREAD = 9;

    private static final Duration LINE_PAUSE = Duration.ofMillis(150);
    /** The BNGs take turns, so each calls five times as often as its timer would, and orders arrive within a short run. */
    private static final Duration SYNC_PAUSE = Duration.ofSeconds(1);
    /** Is odd, so that the requests alternate between the two BNGs. */
    private static final int SYNCS_PER_TABLE = 3;

    /** A run with less than this proves too little. The load goes on after the faults until it has reached these counts. */
    private static final Map<String, Integer> MINIMUM_COUNTS = Map.ofEntries(
            Map.entry(GatewayHistory.ADDRESSES_PASSED, 20),
            Map.entry(GatewayHistory.MOVES, 2),
            Map.entry(SyncingBng.POOL_FULL, 10),
            Map.entry(SyncingBng.LOST_RELEASES, 1),
            Map.entry(TableRequester.tablesOf(BNG_IDS.get(0)), 2),
            Map.entry(TableRequester.tablesOf(BNG_IDS.get(1)), 2));

    private final Pool pool;
    private final Workload load;
    private final GatewayHistory history = new GatewayHistory();
    private final NexusClient admin;
    private final TableRequester tables;
    private final List<SyncingBng> bngs;
    private final List<SubscriberLine> lines = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private int addressesPassedAtMark;
    private volatile boolean stopped;

    /**
     * Creates the BNGs' pool in the segment of the given pool, whose leader most faults hit. The lease time is shorter than a run,
     * so that a long session keeps its lease only because its BNG synchronizes.
     */
    static Pool createPoolBeside(String measuredPool, NexusClient admin) {
        int segment = admin.getPool(measuredPool).join().getSegment();
        List<String> elsewhere = new ArrayList<>();
        Pool pool = createPool(0, admin);
        while (pool.getSegment() != segment) { // Each pool raises its segment's count, so every segment gets its turn.
            elsewhere.add(pool.getSpec().getId());
            pool = createPool(elsewhere.size(), admin);
        }
        elsewhere.forEach(id -> admin.deletePool(id).join());
        return pool;
    }

    private static Pool createPool(int number, NexusClient admin) {
        PoolSpec.Builder spec = PoolSpec.newBuilder()
                .setId("nemesis-gateways-" + number)
                .setCidr("10.28." + number + ".0/28")
                .setDefaultTtlSeconds(20);
        return admin.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build())
                .join();
    }

    /** Starts the load in the pool that {@link #createPoolBeside} has returned. */
    GatewayLoad(Lab lab, Workload load, ClientSecurity security, Pool pool, long seed) {
        this.pool = pool;
        this.load = load;
        this.admin = lab.adminClient(lab.servers(), CALL_TIMEOUT);
        this.tables = new TableRequester(admin, history);
        ClientSettings settings = ClientSettings.of(lab.servers(), CALL_TIMEOUT)
                .withoutLearningNodes()
                .withSecurity(security);
        this.bngs = BNG_IDS.stream()
                .map(id -> new SyncingBng(id, pool.getSpec().getId(), settings, history))
                .toList();
        Random seeds = new Random(seed);
        for (int i = 0; i < LINE_THREADS; i++) {
            startLines("line-" + i, new Random(seeds.nextLong()));
        }
        repeat("sync", SYNC_PAUSE, this::synchronize);
    }

    private void startLines(String name, Random random) {
        List<SubscriberLine> own = IntStream.range(0, LINES_PER_THREAD)
                .mapToObj(number -> new SubscriberLine(name + "-" + number, number == 0, bngs, history, random))
                .toList();
        lines.addAll(own);
        repeat(name, LINE_PAUSE, turn -> own.get(turn % own.size()).step());
    }

    private void synchronize(int turn) {
        SyncingBng bng = bngs.get(turn % bngs.size());
        if (turn % SYNCS_PER_TABLE == 0) {
            tables.requestTable(bng);
        } else {
            bng.synchronize();
        }
    }

    private void repeat(String name, Duration pause, IntConsumer step) {
        Runnable loop = () -> {
            for (int i = 0; !stopped; i++) {
                int turn = i;
                load.unlessSuspended(() -> step.accept(turn));
                LockSupport.parkNanos(pause.toNanos());
            }
        };
        Thread thread = new Thread(loop, "gateway-load-" + name);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((failed, e) -> violations.add(name + " failed: " + e));
        threads.add(thread);
        thread.start();
    }

    /** Notes that a fault has been healed, so that {@link #awaitProgress} needs new progress. */
    void markHealed() {
        addressesPassedAtMark = history.countOf(GatewayHistory.ADDRESSES_PASSED);
    }

    /**
     * Waits until an address has passed to another subscriber since the last fault, or since the start. The next fault then meets
     * working BNGs, however slow the machine is.
     */
    void awaitProgress() {
        if (!await(() -> history.countOf(GatewayHistory.ADDRESSES_PASSED) > addressesPassedAtMark)) {
            violations.add("no address passed to another subscriber in a healthy cluster: " + history.counts());
        }
    }

    /** Ends the load and checks the final state. Call it when all faults are healed. */
    void finish() throws InterruptedException {
        awaitProgress();
        if (!await(() -> shortfalls().isEmpty())) {
            violations.addAll(shortfalls());
        }
        stopThreads();
        List<SyncingBng.Session> running =
                lines.stream().flatMap(line -> line.endOldSessions().stream()).toList();
        violations.addAll(new GatewayFinalCheck(pool, bngs, admin, tables, PROGRESS_LIMIT).check(running));
    }

    /** Does not wait once the run has failed, so that a broken cluster does not cost the limit at every fault. */
    private boolean await(BooleanSupplier condition) {
        return Scene.await(PROGRESS_LIMIT, () -> !violations.isEmpty() || condition.getAsBoolean());
    }

    private List<String> shortfalls() {
        return MINIMUM_COUNTS.entrySet().stream()
                .filter(minimum -> history.countOf(minimum.getKey()) < minimum.getValue())
                .map(minimum -> "the run proves too little, because it had " + history.countOf(minimum.getKey()) + " "
                        + minimum.getKey() + " instead of at least " + minimum.getValue())
                .toList();
    }

    /** Returns the violations so far. Call it while the load is suspended, or after {@link #stop}. */
    List<String> violations() {
        List<String> all = new ArrayList<>(GatewayChecker.check(history.sessions()));
        all.addAll(violations);
        return all.stream().map(text -> "syncing BNGs: " + text).toList();
    }

    /** Adds the counts and violations to the report. Call it after {@link #stop}. */
    void check(Report report) {
        report.violations(violations());
        history.counts().forEach((event, count) -> report.tally("syncing BNGs, " + event, count));
    }

    List<GatewaySession> sessions() {
        return history.sessions();
    }

    /** Ends the load and closes the gateways, whose timers would otherwise go on writing. May be called again. */
    void stop() throws InterruptedException {
        stopThreads();
        bngs.forEach(SyncingBng::close);
        admin.close();
    }

    private void stopThreads() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }
}
