package io.nexus.api.service.radius.simulation;

import io.nexus.api.local.LocalCluster;
import io.nexus.api.local.LocalDirectory;
import io.nexus.api.local.LocalRouter;
import io.nexus.api.local.ScanningLookups;
import io.nexus.api.service.history.HistoryReader;
import io.nexus.api.service.lookup.Lookups;
import io.nexus.api.service.record.RecordService;
import io.nexus.crdt.Position;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The real engines as the Raft leaders of all segments, and three nodes that use them. */
final class SimulatedCluster implements AutoCloseable {
    private static final int NODES = 3;
    private static final int EXPIRY_PERIOD_MILLIS = 3_000;

    private static final int TICK_PERIOD_MILLIS = 60_000;
    private static final int HEARTBEAT_MILLIS = 500;
    private static final int QUEUED_ROUNDS_MAX = 3;

    final NodeClocks clocks;
    private final Run run;
    private final InMemoryNodeStore store = emptyStore();
    private final LocalDirectory directory = new LocalDirectory(store, LocalCluster.SEGMENTS);
    private final LocalRouter leaders;
    private final Outages outages;
    private final int[] queuedRounds = new int[LocalCluster.SEGMENTS + 1];

    private final List<LockstepRecords> records = new ArrayList<>();
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private ExpiryLimits limits = ExpiryLimits.DEFAULT;
    private boolean isNodeDown;
    private boolean isDropAnnounced;

    /** Hears when an address becomes leased and when it stops being leased. */
    interface LeaseListener {
        void leaseBegan(String address);

        /** The lease has begun or was extended, and lasts this long. */
        default void leaseGranted(String address, long millis) {}

        /** The pool stores the lease under this identity. */
        default void leaseHeldBy(String address, Identity holder) {}

        void leaseEnded(String address);
    }

    SimulatedCluster(Run run, Outages outages) {
        int featureLevel = run.featureLevel();
        this.run = run;
        this.outages = outages;
        leaders = new LocalRouter(store, LocalCluster.SEGMENTS, run.loop()::now, Runnable::run);
        clocks = new NodeClocks(run, store);
        leaders.timestamps(clocks::timestamp);
        leaders.featureLevel(featureLevel);
        leaders.listen(directory::learn);
        Lookups atLeaders = new ScanningLookups(store, directory, leaders, LocalCluster.SEGMENTS);
        boolean hasRecords = !run.model().isImpatient() && !run.model().hasDisasters();
        for (int node = 0; node < NODES; node++) {
            if (node == 0 || (hasRecords && !run.faults().recordsReplicate())) {
                records.add(new LockstepRecords(run.loop(), hasRecords));
            }
            RecordService service = records.get(records.size() - 1).service();
            nodes.add(new SimulatedNode(run, node, leaders, directory, atLeaders, service, outages, clocks::leaseTime));
        }
        leaders.steps(step -> nodes.forEach(node -> node.replicate(step)));
        Command bootstrap = new Command.FoundCluster(LocalCluster.plan().withFeatureLevel(featureLevel));
        await(leaders.submit(0, 1, bootstrap, LocalCluster.deadlineNanos()));
        expireLeases();
        if (run.model().isExtended()) {
            tick();
        }
    }

    static InMemoryNodeStore emptyStore() {
        InMemoryNodeStore empty = new InMemoryNodeStore(new NexusIndexRule());
        for (int segment = 1; segment <= LocalCluster.SEGMENTS; segment++) {
            empty.segment(segment).commit(Position.start(segment, 1, 1).atLog(1, 0, 0), List.of());
        }
        return empty;
    }

    List<SimulatedNode> nodes() {
        return nodes;
    }

    /** Lets simulated time pass. */
    void run(long millis) {
        run.loop().run(millis, () -> records.forEach(LockstepRecords::flush));
    }

    /** Shortens the time for which a silent BNG keeps its leases, as an operator may. */
    void limitSilence(long millis) {
        limits = new ExpiryLimits(millis, ExpiryLimits.DEFAULT.graceMillis());
        suspendExpiry(isNodeDown || isDropAnnounced);
    }

    /** The leaders' failure detectors notice which nodes are cut off. */
    void detectFailures() {
        isNodeDown = nodes.stream().anyMatch(SimulatedNode::isCutOff);
        suspendExpiry(isNodeDown || isDropAnnounced);
    }

    /** From now on, each node learns of the others' dropped reports within one heartbeat. */
    void exchangeHeartbeats() {
        isDropAnnounced = nodes.stream().anyMatch(node -> node.dropped.isAnyRecent());
        nodes.forEach(
                node -> node.dropped.watchCluster(() -> isNodeDown || isDropAnnounced || node.dropped.isAnyRecent()));
        suspendExpiry(isNodeDown || isDropAnnounced);
        run.loop().after(HEARTBEAT_MILLIS, null, this::exchangeHeartbeats);
    }

    /** The leaders suspend expiry by silence while a node is down or drops reports. */
    void suspendExpiry(boolean isSuspended) {
        leaders.expiryLimits(limits.at(run.featureLevel(), isSuspended));
    }

    /** Tells the listener of each change to the row of an address. A free address has the row null. */
    void listenToRows(BiConsumer<String, @Nullable UnitRow> listener) {
        store.listen((position, updates) -> {
            for (RowUpdate update : updates) {
                if (update.key()[0] == RowKeys.ALLOCATION) {
                    PoolEntry pool = directory.byInstance(RowKeys.instance(update.key()));
                    listener.accept(
                            text(AddressPlan.prefix(pool.spec(), RowKeys.unit(update.key()))),
                            update.after() == null ? null : UnitRow.decode(update.after()));
                }
            }
        });
    }

    Collection<PoolEntry> pools() {
        return directory.all();
    }

    /** Runs until an operator's call is done and every replica has its result. */
    <T> T await(CompletableFuture<T> call) {
        do {
            run(Faults.TRANSIT_MILLIS_MAX);
        } while (!call.isDone());
        run(run.faults().lagMillisMax());
        return call.join();
    }

    /** Runs the task once no segment has a queued restart. */
    void afterQueuedRestarts(Runnable task) {
        if (IntStream.rangeClosed(1, LocalCluster.SEGMENTS).anyMatch(this::hasQueuedRestart)) {
            run.loop().after(EXPIRY_PERIOD_MILLIS, () -> afterQueuedRestarts(task));
        } else {
            task.run();
        }
    }

    private boolean hasQueuedRestart(int segment) {
        return store.segment(segment).get(RowKeys.allOf(RowKeys.RESTARTS)) != null;
    }

    private void expireLeases() {
        for (int segment = 1; segment <= LocalCluster.SEGMENTS; segment++) {
            if (!outages.stops(segment, null)) {
                expire(segment);
            }
        }
        leaders.drainSubmitted();
        run.loop().after(EXPIRY_PERIOD_MILLIS, null, this::expireLeases);
    }

    private void expire(int segment) {
        if (hasQueuedRestart(segment)) {
            run.trace().reached(Scenario.RESTART_QUEUED);
        }
        if (run.model().hasDisasters()) {
            clocks.compare(segment).ifPresent(command -> commit(segment, command));
        }
        leaders.expire(segment);
        queuedRounds[segment] = hasQueuedRestart(segment) ? queuedRounds[segment] + 1 : 0;
        if (queuedRounds[segment] > QUEUED_ROUNDS_MAX) {
            throw new IllegalStateException("The restart queue of segment " + segment + " does not drain.");
        }
    }

    /** A leader proposes a tick in an idle segment, so that the log shows a long gap only for an outage. */
    private void tick() {
        for (int segment = 1; segment <= LocalCluster.SEGMENTS; segment++) {
            if (!outages.stops(segment, null)) {
                leaders.submit(segment, 0, new Command.Tick(), LocalCluster.deadlineNanos())
                        .join();
            }
        }
        run.loop().after(TICK_PERIOD_MILLIS, null, this::tick);
    }

    void listen(LeaseListener listener) {
        store.listen((position, updates) -> {
            for (RowUpdate update : updates) {
                Allocation before = lease(update.key(), update.before());
                Allocation after = lease(update.key(), update.after());
                boolean isSame = before != null && after != null && before.causalLength() == after.causalLength();
                if (before != null && !isSame) {
                    listener.leaseEnded(text(before.prefix()));
                }
                if (after != null) {
                    run.trace()
                            .stored(
                                    text(after.prefix()),
                                    AllocationRow.decode(update.after()).usage());
                }
                if (after != null && !isSame) {
                    listener.leaseBegan(text(after.prefix()));
                }
                if (after != null) {
                    AllocationRow row = AllocationRow.decode(update.after());
                    listener.leaseGranted(text(after.prefix()), row.expiresAtMillis() - row.renewedAtMillis());
                    listener.leaseHeldBy(text(after.prefix()), row.holder());
                }
            }
        });
    }

    private @Nullable Allocation lease(byte[] key, byte @Nullable [] row) {
        return row != null && key[0] == RowKeys.ALLOCATION && UnitRow.isAllocation(row)
                ? AllocationRow.decode(row).toAllocation(directory.byInstance(RowKeys.instance(key)), RowKeys.unit(key))
                : null;
    }

    private static String text(Prefix prefix) {
        return prefix.isAddress() ? prefix.address() : prefix.toString();
    }

    @Override
    public void close() {
        records.forEach(LockstepRecords::close);
    }

    /** Returns how many addresses or prefixes the pools have, by attribute. */
    Map<String, Long> capacities() {
        return pools().stream()
                .map(PoolEntry::spec)
                .collect(Collectors.groupingBy(
                        pool -> Answer.attributeOf(pool.cidr().toString()),
                        Collectors.summingLong(pool -> AddressPlan.of(pool).allocatable())));
    }

    /** Returns the pool of an address or prefix, or null for a static address outside the pools. */
    @Nullable
    PoolEntry poolOf(String address) {
        Prefix prefix = prefix(address);
        return pools().stream()
                .filter(pool -> pool.spec().contains(prefix))
                .findFirst()
                .orElse(null);
    }

    static Prefix prefix(String address) {
        return AddressText.parseAddressOrPrefix(address).get();
    }

    SegmentImage image(int segment) {
        return SegmentImage.of(store.segment(segment));
    }

    /** Replaces the segment's rows at its leader and at every node. */
    void install(SegmentImage image) {
        image.installInto(store);
        leaders.reload();
        nodes.forEach(node -> node.install(image));
    }

    /** Commits an operator's command without a fault. */
    void commit(int segment, Command command) {
        Outcome outcome = leaders.submit(segment, 0, command, LocalCluster.deadlineNanos())
                .join()
                .outcome();
        if (outcome instanceof Outcome.Rejected rejected) {
            throw new IllegalStateException(command + " was rejected: " + rejected);
        }
    }

    /** Returns null if the pool has never lost writes. */
    @Nullable
    LearningRow learning(PoolEntry pool) {
        byte[] row = store.segment(pool.segment()).get(RowKeys.learning(pool.instance()));
        return row == null ? null : LearningRow.decode(row);
    }

    HistoryReader.StoredHistory whoHad(String address, long fromMillis, long toMillis) {
        return new HistoryReader(store).read(List.of(poolOf(address)), prefix(address), fromMillis, toMillis);
    }
}
