package io.nexus.cluster.raft.group;

import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.LeaderHints;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.raft.RaftSetup;
import io.nexus.cluster.raft.StateMachineFactory;
import io.nexus.cluster.raft.StateMachineFactory.Machine;
import io.nexus.cluster.raft.log.RaftGroupDirectory;
import io.nexus.cluster.raft.transport.RaftPort;
import io.nexus.cluster.raft.transport.RaftTransport;
import io.nexus.cluster.raft.workaround.ElectionGuard;
import io.nexus.cluster.raft.workaround.RaftAddressResolver;
import io.nexus.cluster.raft.workaround.RaftLogRepair;
import io.nexus.cluster.raft.workaround.RaftTlsDialer;
import io.nexus.cluster.raft.workaround.RatisServerCloser;
import io.nexus.cluster.raft.workaround.TornAppendTracker;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.ratis.GroupHooks;
import io.nexus.statemachine.ratis.GroupIds;
import io.nexus.statemachine.ratis.StoreStateMachine;
import io.nexus.statemachine.ratis.SyncedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.StreamSupport;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the Ratis server and the Raft groups that run on this node. It restarts the groups that it finds on disk, and
 * creates, reconfigures and removes groups. On this node, a segment's group is in one of these states:
 *
 * <pre>
 * State     Meaning                                      Entered by
 * unhosted  the node has no voting replica               removeGroup
 * created   Ratis has asked for the state machine        start, createGroup, createEmpty
 * hosted    the replica runs, and onOpened has seen it   the same calls, once Ratis has started the group
 * stopped   the replica applies nothing more             markStopped; restart makes it hosted again
 * missing   the topology assigns a group that is absent  GroupSupervisor; the view reports it as stopped
 * </pre>
 *
 * <p>{@link #start} checks and repairs every log before Ratis opens it, because Ratis cannot open a log with a torn append.
 * It deletes the groups that a recovery has replaced, which must not vote. A state machine can stop before its replica is
 * hosted, so the reason is kept by segment, and such a replica never receives commands.
 *
 * <p>Any thread may call the view methods, which never block. Changes run one at a time on a dedicated thread, and
 * their futures complete on that thread or on a Ratis thread. A future that fails carries the exception from Ratis. The
 * change may have taken effect anyway, so all changes are idempotent and can be retried.
 */
public final class RatisGroups implements RaftGroupView, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RatisGroups.class);

    private final RaftSetup setup;
    private final RaftGroupDirectory directory;
    private final StateMachineFactory machines;
    private final GroupHooks hooks;
    private final LeaderHints hints;
    private final RatisRequestIds ids = new RatisRequestIds();
    private final Map<Integer, CreatedMachine> created = new ConcurrentHashMap<>();
    private final Map<Integer, String> stopReasons = new ConcurrentHashMap<>();
    private final Map<Integer, HostedGroup> hosted = new ConcurrentSkipListMap<>();
    private final DiskStallDetector diskStalls = new DiskStallDetector();
    private final TornAppendTracker tornAppends = new TornAppendTracker(this::hosted);
    private final RaftTransport transport;
    private final RaftAddressResolver addresses;
    private final @Nullable RaftTlsDialer tlsDialer;
    private final Consumer<HostedGroup> onOpened;
    private final Consumer<HostedGroup> onClosed;
    private volatile @Nullable RaftServer server;
    private volatile @Nullable GroupAdmin admin;
    private volatile boolean closing;
    private volatile IntConsumer restartListener = segment -> {};
    private volatile Set<Integer> missing = Set.of();

    private record CreatedMachine(RaftGroupId id, Machine machine) {}

    private record LogSync(int segment, long index) {}

    /**
     * Creates the object; {@link #start} starts the server.
     *
     * @param onOpened receives each replica that starts on this node
     * @param onClosed receives each replica that was removed or has stopped
     * @param onConnectionClosed receives the node id of a peer whose inbound connection has closed; must not block
     * @param cpuPressure returns the CPU pressure, from 0 to 1
     */
    public RatisGroups(
            RaftSetup setup,
            StateMachineFactory machines,
            GroupHooks hooks,
            LeaderHints hints,
            Peers peers,
            Consumer<HostedGroup> onOpened,
            Consumer<HostedGroup> onClosed,
            Consumer<String> onConnectionClosed,
            DoubleSupplier cpuPressure) {
        this.setup = setup;
        PeerTls tls = setup.tls();
        this.transport = new RaftTransport(
                setup.nodeId(),
                this::lastSyncedIndex,
                this::hosted,
                new ElectionGuard(diskStalls::stalled, this::appliedBeyondLog, tornAppends),
                onConnectionClosed,
                cpuPressure,
                tls,
                setup.plaintextRefusal());
        diskStalls.watch(this::logSyncsInProgress);
        this.tlsDialer = tls != null && tls.dialsTls() ? new RaftTlsDialer(tls) : null;
        this.addresses = new RaftAddressResolver(peers, tlsDialer);
        this.directory = new RaftGroupDirectory(setup.directory(), setup.clusterId());
        this.machines = machines;
        this.hooks = hooks;
        this.hints = hints;
        this.onOpened = onOpened;
        this.onClosed = onClosed;
    }

    /**
     * Starts the server and every Raft group on disk, and blocks until they are running.
     *
     * @throws IOException if the address is in use, or if the directory contains anything but this cluster's groups
     */
    public void start() throws IOException {
        RaftProperties properties =
                RatisSettings.properties(setup.directory(), setup.host(), setup.port(), setup.overrides());
        directory.prepare(this::repairLog, setup.incarnations());
        RaftPort.requireFree(setup.host(), setup.port());
        Parameters parameters = new Parameters();
        transport.customize(parameters);
        if (tlsDialer != null) {
            tlsDialer.putInto(parameters);
        }
        RaftServer starting = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(setup.nodeId()))
                .setStateMachineRegistry(this::createStateMachine)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setProperties(properties)
                .setParameters(parameters)
                .build();
        server = starting;
        admin = new GroupAdmin(starting, directory, this::id, ids);
        addresses.install(starting);
        starting.start();
        for (RaftGroupId id : starting.getGroupIds()) {
            register(id);
        }
        LOG.atInfo()
                .addKeyValue("address", setup.host() + ":" + setup.port())
                .addKeyValue("groups", hosted.keySet())
                .log("Raft server started");
    }

    /* --------------- views --------------- */

    @Override
    public GroupState group(int segment) {
        HostedGroup group = hosted.get(segment);
        if (group == null) {
            Condition condition = missing.contains(segment) ? Condition.STOPPED : Condition.UNHOSTED;
            return new GroupState(segment, false, false, 0, null, List.of(), condition);
        }
        return group.state();
    }

    /**
     * Returns the leader known to the local replica, unless another node has reported a later term. A replica that was
     * partitioned may still name an old leader.
     */
    @Override
    public @Nullable String leader(int segment) {
        HostedGroup group = hosted.get(segment);
        LeaderHints.Hint hint = hints.hint(segment);
        if (group == null || group.stopReason() != null) {
            return hint == null ? null : hint.nodeId();
        }
        long term = group.currentTerm();
        String leader = group.leader();
        if (hint != null && (hint.term() > term || (leader == null && hint.term() == term))) {
            return hint.nodeId();
        }
        return leader;
    }

    @Override
    public boolean diskStalled() {
        return diskStalls.stalled();
    }

    /** Returns the detector, which watches the Raft logs and may be given further syncs to watch. */
    public DiskStallDetector diskStalls() {
        return diskStalls;
    }

    public TornAppendTracker tornAppends() {
        return tornAppends;
    }

    public @Nullable HostedGroup hosted(int segment) {
        return hosted.get(segment);
    }

    private @Nullable HostedGroup hosted(RaftGroupId id) {
        HostedGroup group = hosted.get(GroupIds.segment(id));
        CreatedMachine newest = created.get(GroupIds.segment(id));
        // During a restart, the closed replica is still listed while Ratis already serves its successor.
        return group != null && newest != null && newest.id.equals(id) && newest.machine == group.machine()
                ? group
                : null;
    }

    /**
     * Returns the incarnation of the segment's Raft group on this node, or 0 if there is none. A group counts even if it is
     * not hosted because its creation has failed halfway, since it can still vote and write rows.
     */
    public int runningIncarnation(int segment) {
        HostedGroup group = hosted.get(segment);
        return group != null
                ? group.incarnation()
                : StreamSupport.stream(server().getGroupIds().spliterator(), false)
                        .filter(id -> GroupIds.segment(id) == segment)
                        .mapToInt(GroupIds::incarnation)
                        .findAny()
                        .orElse(0);
    }

    public Collection<HostedGroup> hosted() {
        return hosted.values();
    }

    /** Returns false once Ratis has shut itself down, for example after a long process pause. */
    boolean running() {
        RaftServer current = server;
        return current != null && current.getLifeCycleState() == LifeCycle.State.RUNNING;
    }

    boolean closing() {
        return closing;
    }

    public String nodeId() {
        return setup.nodeId();
    }

    boolean hasBrokenInvariant(int segment) {
        return stopReasons.containsKey(segment);
    }

    /** Records that a broken invariant has stopped the segment's state machine on this node. */
    public void markStopped(int segment, String reason) {
        stopReasons.put(segment, reason);
        HostedGroup group = hosted.get(segment);
        if (group != null) {
            markStopped(group, reason);
        }
    }

    void markStopped(HostedGroup group, String reason) {
        group.stop(reason);
        if (hosted.get(group.segment()) == group) {
            onClosed.accept(group);
        }
    }

    public Path directory(int segment) {
        return directory.of(id(segment));
    }

    /** Returns the segments that are assigned to this node but whose Raft groups are not running. */
    Set<Integer> missing() {
        return missing;
    }

    void missing(Set<Integer> segments) {
        missing = segments;
    }

    /* --------------- changes --------------- */

    /**
     * Bootstraps a Raft group, and fails if another incarnation of the segment runs on this node. The caller names the
     * incarnation, because a recovery may decide a new one, with other members, at any time.
     */
    public CompletableFuture<Void> createGroup(int segment, int incarnation, List<NodeEntry> members) {
        RaftGroupId id = GroupIds.of(setup.clusterId(), segment, incarnation);
        return admin().bootstrap(id, members, () -> unregister(segment)).thenRun(() -> register(id));
    }

    /** Like {@link #createGroup}, but the replica has no configuration until a leader adds it. */
    public CompletableFuture<Void> createEmpty(int segment, int incarnation) {
        RaftGroupId id = GroupIds.of(setup.clusterId(), segment, incarnation);
        return admin().createEmpty(id).thenRun(() -> register(id));
    }

    /**
     * Fails if the replica to replace is the only one. It also fails if that replica is on this node; leadership is
     * then transferred, and the caller must retry on the new leader.
     */
    public CompletableFuture<Void> replaceMember(int segment, String oldNodeId, NodeEntry replacement) {
        return onHosted(segment, group -> admin().replace(group, oldNodeId, replacement));
    }

    public CompletableFuture<Void> addMember(int segment, NodeEntry node) {
        return onHosted(segment, group -> admin().add(group, node));
    }

    public CompletableFuture<Void> removeMember(int segment, String nodeId) {
        return onHosted(segment, group -> admin().removeMember(group, nodeId));
    }

    /** Sets the listener that receives the segment of each restarted replica, which has a new state machine. */
    public void onRestart(IntConsumer listener) {
        restartListener = listener;
    }

    /**
     * Starts a replica that Ratis has closed, with its log, term and vote. The closed replica stays listed meanwhile, so
     * that no other component takes the group for lost. Does nothing if the replica has been removed.
     */
    CompletableFuture<Void> restart(HostedGroup closed) {
        int segment = closed.segment();
        return admin().onThread(() -> {
            if (!closing && hosted.get(segment) == closed) {
                RaftGroupId id = id(segment);
                closed.machine().prepareClose();
                repairLog(directory.of(id), id);
                admin().reopen(id);
                register(id);
                restartListener.accept(segment);
                LOG.atInfo().addKeyValue("segment", segment).log("Started the closed replica again");
            }
        });
    }

    private CompletableFuture<Void> onHosted(int segment, Function<HostedGroup, CompletableFuture<Void>> change) {
        HostedGroup group = hosted.get(segment);
        return group == null
                ? CompletableFuture.failedFuture(
                        new IOException("this node has no voting replica of segment " + segment))
                : change.apply(group);
    }

    public CompletableFuture<Void> removeGroup(int segment) {
        return admin().remove(segment, () -> unregister(segment));
    }

    public CompletableFuture<Void> transferLeadership(int segment, String nodeId) {
        return admin().transfer(segment, nodeId, GroupAdmin.TRANSFER_TIMEOUT_MILLIS);
    }

    public void learnLeader(int segment, long term, String nodeId) {
        hints.learn(segment, term, nodeId);
    }

    CompletableFuture<Void> snapshot(int segment) {
        return admin().snapshot(segment);
    }

    public RatisRequestIds ids() {
        return ids;
    }

    /**
     * Blocks until every replica has applied its committed entries and closed its state machine. Only then may the
     * store be closed.
     */
    @Override
    public void close() throws IOException {
        closing = true;
        addresses.close();
        GroupAdmin current = admin;
        if (current != null) {
            current.close();
        }
        created.values().parallelStream().forEach(each -> each.machine.prepareClose());
        RaftServer running = server;
        if (running != null) {
            RatisServerCloser.close(running);
        }
        transport.close();
    }

    /* --------------- internals --------------- */

    private StateMachine createStateMachine(RaftGroupId id) {
        int segment = GroupIds.segment(id);
        stopReasons.remove(segment);
        Machine machine = machines.create(segment, GroupIds.incarnation(id), hooks);
        created.put(segment, new CreatedMachine(id, machine));
        return machine.ratis();
    }

    /** Makes the groups that this node leads send their commit indexes promptly for a while, because readers wait for them. */
    public void readBarrierServed() {
        transport.commitIndexDelay().readBarrierServed(System.nanoTime());
    }

    /** Returns the index of the last log entry on disk, or -1 if the Raft group is not running on this node. */
    private long lastSyncedIndex(RaftGroupId id) {
        HostedGroup group = hosted(id);
        return group == null ? -1 : SyncedLog.end(group.division());
    }

    /**
     * If a log has lost applied entries, the leader sends them again. An only voter has no leader to ask and would reuse
     * their indexes, so its store replaces its log.
     */
    private void repairLog(Path path, RaftGroupId id) throws IOException {
        int segment = GroupIds.segment(id);
        boolean complete = RaftLogRepair.repair(path, segment, lastApplied(id).getIndex());
        if (!complete && directory.isOnlyVoter(id, setup.nodeId())) {
            StoreStateMachine.snapshotBeforeStart(machines.store(), segment, path);
            RaftLogRepair.deleteLog(path);
        }
        tornAppends.open(id, path);
    }

    private List<LogSync> logSyncsInProgress() {
        return hosted.values().stream()
                .filter(group -> !group.lifeCycle().isClosingOrClosed())
                .map(group -> new LogSync(group.segment(), SyncedLog.syncInProgress(group.division())))
                .filter(sync -> sync.index >= 0)
                .toList();
    }

    /** Returns the last entry of the Raft group's log that the store contains; its index is -1 if there is none. */
    private TermIndex lastApplied(RaftGroupId id) {
        Position position = machines.store().segment(GroupIds.segment(id)).position();
        return position == null || position.incarnation() != GroupIds.incarnation(id)
                ? TermIndex.INITIAL_VALUE
                : TermIndex.valueOf(position.term(), position.index());
    }

    /** Returns the last applied entry, unless the group runs and its log or snapshot is at least as up to date. */
    private @Nullable TermIndex appliedBeyondLog(RaftGroupId id) {
        TermIndex applied = lastApplied(id);
        HostedGroup group = hosted(id);
        return applied.getIndex() < 0 || (group != null && group.lastEntry().compareTo(applied) >= 0) ? null : applied;
    }

    /** Unregisters a replica before a planned close. */
    private void unregister(int segment) {
        HostedGroup removed = hosted.remove(segment);
        if (removed != null) {
            onClosed.accept(removed);
        }
        CreatedMachine closing = created.remove(segment);
        if (closing != null) {
            closing.machine.prepareClose();
        }
    }

    private void register(RaftGroupId id) {
        int segment = GroupIds.segment(id);
        CreatedMachine entry = created.get(segment);
        Machine machine = entry == null ? null : entry.machine;
        HostedGroup known = hosted.get(segment);
        if (machine == null || (known != null && known.machine() == machine)) {
            return;
        }
        try {
            HostedGroup group = new HostedGroup(segment, server().getDivision(id), machine);
            hosted.put(segment, group);
            String reason = stopReasons.get(segment);
            if (reason == null) {
                onOpened.accept(group);
            } else {
                group.stop(reason); // the state machine stopped before the replica was registered
            }
        } catch (IOException e) {
            LOG.atError().addKeyValue("segment", segment).setCause(e).log("Raft group failed to start");
        }
    }

    /** Returns the id of the segment's running Raft group, or else the id that a new one should have. */
    private RaftGroupId id(int segment) {
        CreatedMachine running = created.get(segment);
        return running != null
                ? running.id
                : GroupIds.of(setup.clusterId(), segment, setup.incarnations().applyAsInt(segment));
    }

    private RaftServer server() {
        RaftServer current = server;
        if (current == null) {
            throw new IllegalStateException("The Raft server has not been started");
        }
        return current;
    }

    private GroupAdmin admin() {
        GroupAdmin current = admin;
        if (current == null) {
            throw new IllegalStateException("The Raft server has not been started");
        }
        return current;
    }
}
