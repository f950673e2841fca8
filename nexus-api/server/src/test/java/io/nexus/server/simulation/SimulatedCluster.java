package io.nexus.server.simulation;

import io.nexus.crdt.Position;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.local.LocalDirectory;
import io.nexus.server.local.LocalRouter;
import io.nexus.server.local.ScanningLookups;
import io.nexus.server.service.history.HistoryReader;
import io.nexus.server.service.lookup.Lookups;
import io.nexus.server.service.record.RecordService;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.LossCause;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.CollisionRow;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.IdleOptInsRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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
    private final List<BiConsumer<String, @Nullable UnitRow>> rowListeners = new ArrayList<>();
    private final Set<Integer> rolledBackPools = new HashSet<>();
    private final Set<List<Long>> alarms = new HashSet<>();
    private ExpiryLimits limits = ExpiryLimits.DEFAULT;
    private boolean isInstalling;
    private boolean isNodeDown;
    private boolean isDropAnnounced;

    SimulatedCluster(Run run, Outages outages) {
        this.run = run;
        this.outages = outages;
        leaders = new LocalRouter(store, LocalCluster.SEGMENTS, run.loop()::now, Runnable::run);
        leaders.featureLevel(run.featureLevel());
        leaders.compareRestarts(Integer.getInteger("nexus.restartInterval", 50));
        clocks = new NodeClocks(run, store);
        leaders.timestamps(clocks::timestamp, clocks::stamp);
        leaders.listen(directory::learn);
        store.listen((position, updates) -> updates.forEach(update -> rowChanged(update.key(), update.after())));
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
        // A catalogue of level 5 places the pools by their hashes alone, so that the few pools of a run sometimes share
        // a segment.
        Command bootstrap = new Command.FoundCluster(
                LocalCluster.plan().withFeatureLevel(Math.min(run.featureLevel(), FeatureLevel.LEVEL_5)));
        await(leaders.submit(0, 1, bootstrap, LocalCluster.deadlineNanos()));
        // The leaders' limits give a segment its newest rules, which ordinary RADIUS commands do not.
        suspendExpiry(false);
        expireLeases();
        tick();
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
        limitSilence(millis, ExpiryLimits.DEFAULT.graceMillis());
    }

    void limitSilence(long millis, long graceMillis) {
        limits = new ExpiryLimits(millis, graceMillis, FeatureLevel.LEVEL_2, false, true);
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
        suspendExpiry(isNodeDown || isDropAnnounced);
        run.loop().after(HEARTBEAT_MILLIS, null, this::exchangeHeartbeats);
    }

    /** The leaders suspend expiry by silence while a node is down or drops reports. */
    void suspendExpiry(boolean isSuspended) {
        leaders.expiryLimits(limits.at(run.featureLevel(), isSuspended));
    }

    /** Tells the listener of each change to the row of an address. A free address has the row null. */
    void listenToRows(BiConsumer<String, @Nullable UnitRow> listener) {
        rowListeners.add(listener);
    }

    /** Tells the listener of each {@code SyncGateway} call that a segment has applied, and of the caller's row after it. */
    void listenToSyncCalls(BiConsumer<SyncCommand.Call, SyncRow> listener) {
        leaders.log(entry -> {
            if (entry.envelope().command() instanceof SyncCommand.Call call) {
                byte[] row = store.segment(entry.segment()).get(new SyncRow.Key(call.gateway(), call.tenant()).ofRow());
                // A range of the command may span the pools of other segments, which this call does not reach.
                List<Integer> own = call.pools().instances().stream()
                        .filter(instance -> store.segment(entry.segment()).get(RowKeys.pool(instance)) != null)
                        .boxed()
                        .toList();
                listener.accept(
                        new SyncCommand.Call(
                                call.gateway(), call.tenant(), call.process(), own, call.page(), call.featureLevel()),
                        SyncRow.decode(row));
            }
        });
    }

    private void rowChanged(byte[] key, byte @Nullable [] value) {
        if (key[0] == RowKeys.LEARNING && value != null && !isInstalling) {
            checkAlarm(RowKeys.instance(key), LearningRow.decode(value).loss());
        }
        if (key[0] == RowKeys.ALLOCATION) {
            String address = addressOf(key);
            UnitRow row = value == null ? null : UnitRow.decode(value);
            rowListeners.forEach(listener -> listener.accept(address, row));
        }
    }

    /** A pool may take a Class for proof of lost writes only after a rollback, and only once. */
    private void checkAlarm(int instance, LearningRow.Loss loss) {
        if (loss.cause() == LossCause.CLASS && alarms.add(List.of((long) instance, loss.id()))) {
            run.trace().reached(LossCause.CLASS);
            if (!rolledBackPools.remove(instance)) {
                run.finding(Violation.Kind.FALSE_ALARM, null, null).report("pool " + instance + " has " + loss);
            }
        }
    }

    /** Puts earlier rows back, as a disk snapshot does. No command tells the pools of their loss. */
    void rollBack(Collection<SegmentImage> images) {
        pools().forEach(pool -> rolledBackPools.add(pool.instance()));
        for (SegmentImage image : images) {
            // A running store refuses to go back in its log, so only the rows, the sequence number and the clock
            // return.
            Position old = image.position();
            long index = store.segment(old.stream()).position().index() + 1;
            install(new SegmentImage(old.atLog(old.term(), index, old.clockMillis()), image.rows()));
        }
    }

    /** The operator makes a pool learn that has not noticed the rollback. Later proof of that loss is a false alarm. */
    void learnUnlessProven(PoolEntry pool, long lostSinceMillis) {
        if (rolledBackPools.remove(pool.instance())) {
            commit(
                    pool.segment(),
                    new LearningCommand.Begin(pool.instance(), -1, 0, 0, lostSinceMillis, operatorsCause()));
        }
    }

    LossCause operatorsCause() {
        return LossCause.ofOperator(leaders.featureLevel());
    }

    Collection<PoolEntry> pools() {
        return directory.all();
    }

    /** Returns null if the catalogue has no such pool. */
    @Nullable
    PoolEntry pool(String id) {
        return directory.byId(id);
    }

    /** True if the address lies in a pool of the catalogue, and its segment knows that and does not exclude it. */
    boolean isAllocatable(String address) {
        PoolEntry listed = poolOf(address);
        PoolEntry opened = listed == null ? null : directory.byInstance(listed.instance());
        if (opened == null) {
            return false;
        }
        AddressPlan plan = AddressPlan.of(opened.spec());
        return plan.unit(prefix(address)).stream().anyMatch(unit -> !plan.isWithheld(unit));
    }

    /** True if the pool has gained this allocatable address, and gives it to nobody until a BNG's table has arrived. */
    boolean awaitsTable(String address) {
        PoolEntry pool = poolOf(address);
        byte[] row = store.segment(pool.segment()).get(RowKeys.awaitedTables(pool.instance()));
        return row != null
                && AwaitedTablesRow.decode(row)
                        .covers(AddressPlan.unitContaining(pool.spec(), prefix(address))
                                .orElseThrow());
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

    Map<Integer, SegmentImage> images(Set<Integer> segments) {
        Map<Integer, SegmentImage> images = new TreeMap<>();
        segments.forEach(segment -> images.put(segment, image(segment)));
        return images;
    }

    /** Replaces the segment's rows at its leader and at every node. */
    void install(SegmentImage image) {
        isInstalling = true;
        image(image.position().stream()).rows().keySet().forEach(key -> rowChanged(key, null));
        image.rows().forEach(this::rowChanged);
        isInstalling = false;
        image.installInto(store);
        leaders.reload();
        nodes.forEach(node -> node.install(image));
    }

    /** Replaces the catalogue at its leader and at every node. */
    void installCatalogue(SegmentImage image, List<PoolEntry> pools) {
        image.installInto(store);
        leaders.reload();
        directory.replaceAll(pools);
        nodes.forEach(node -> node.install(image));
    }

    /** True while rows change because of {@link #install}, and not by a command. */
    boolean isInstalling() {
        return isInstalling;
    }

    /** Returns the addresses that a forced recovery has found leased to two subscribers. */
    Set<String> collisions() {
        Set<String> addresses = new HashSet<>();
        for (PoolEntry pool : pools()) {
            store.segment(pool.segment())
                    .scan(
                            CollisionRow.prefix(pool.instance()),
                            (key, value) -> addresses.add(text(AddressPlan.prefix(
                                    pool.spec(), CollisionRow.decode(value).unit()))));
        }
        return addresses;
    }

    /** Returns the static addresses that are reserved for their users. */
    Set<String> reservations() {
        Set<String> addresses = new HashSet<>();
        for (int segment = 1; segment <= LocalCluster.SEGMENTS; segment++) {
            store.segment(segment)
                    .scan(RowKeys.allOf(RowKeys.RESERVATION), (key, value) -> addresses.add(addressOf(key)));
        }
        return addresses;
    }

    private String addressOf(byte[] key) {
        return text(
                AddressPlan.prefix(directory.byInstance(RowKeys.instance(key)).spec(), RowKeys.unit(key)));
    }

    List<PoolEntry> learningPools() {
        return pools().stream().filter(this::isLearning).toList();
    }

    /** True if the pool would refuse a login now. Like a login, a tick first ends a wait that is over. */
    boolean isLearning(PoolEntry pool) {
        LearningRow row = learning(pool);
        if (row == null || row.phase() != LearningRow.Phase.LEARNING) {
            return false;
        }
        commit(pool.segment(), new Command.Tick());
        return learning(pool).phase() == LearningRow.Phase.LEARNING;
    }

    /** Commits an operator's command without a fault. */
    void commit(int segment, Command command) {
        commit(segment, 0, command);
    }

    /** @param id tells a command that the segment deduplicates from earlier ones */
    void commit(int segment, long id, Command command) {
        Outcome outcome = leaders.submit(segment, id, command, LocalCluster.deadlineNanos())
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

    CountersRow counters(PoolEntry pool) {
        return CountersRow.decode(store.segment(pool.segment()).get(RowKeys.counters(pool.instance())));
    }

    /** Returns null if the pool has no opted-in BNG with this label. */
    @Nullable
    OptInRow optIn(PoolEntry pool, String label) {
        byte[] row = store.segment(pool.segment()).get(RowKeys.optIn(pool.instance(), label));
        byte[] idle = store.segment(pool.segment()).get(RowKeys.idleOptIns(label));
        return row != null
                ? OptInRow.decode(row)
                : idle == null ? null : IdleOptInsRow.decode(idle).in(pool.instance());
    }

    /** Returns the pool's row for a BNG on the API, or null. */
    @Nullable
    BngRow bngRow(PoolEntry pool, String gateway) {
        return directory.poolsOf(io.nexus.statemachine.model.Bng.ofApi(gateway)).get(pool.instance());
    }

    HistoryReader.StoredHistory whoHad(String address, long fromMillis, long toMillis) {
        return new HistoryReader(store).read(List.of(poolOf(address)), prefix(address), fromMillis, toMillis);
    }
}
