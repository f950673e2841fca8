package io.nexus.statemachine.catalogue;

import io.nexus.crdt.Position;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.CatalogueCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.AdoptPools;
import io.nexus.statemachine.command.Command.BeginIncarnation;
import io.nexus.statemachine.command.Command.CreatePool;
import io.nexus.statemachine.command.Command.FindPool;
import io.nexus.statemachine.command.Command.FoundCluster;
import io.nexus.statemachine.command.Command.MembershipCommand;
import io.nexus.statemachine.command.Command.RecoverSegment;
import io.nexus.statemachine.command.Command.RemovePool;
import io.nexus.statemachine.command.Command.ReplaceNode;
import io.nexus.statemachine.command.Command.Tick;
import io.nexus.statemachine.command.Command.UpdatePool;
import io.nexus.statemachine.command.CredentialCommand;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.PoolsPage;
import io.nexus.statemachine.command.RecordBackup;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.Engine;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.ReplicaMove;
import io.nexus.statemachine.storage.Rows;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the meta group. It applies the commands that change the topology, the catalogue and the
 * credentials.
 *
 * <p>Each command is idempotent by its content: a pool creation by the pool's id and specification, a removal by the
 * pool instance, which is never reused, and a node replacement by the two node ids. Until the cluster is bootstrapped,
 * every other command is rejected with {@link Reason#NODE_STARTING}.
 */
public final class CatalogueEngine implements Engine {
    /** The maximum number of pools. Every node keeps the whole catalogue in memory. */
    public static final int POOLS_MAX = 100_000;

    public static final int SEGMENTS_MAX = 64;

    private final PoolIndex pools = new PoolIndex();
    private final RecentCreations recentCreations = new RecentCreations();
    private final CatalogueDeduplicator deduplicator = new CatalogueDeduplicator();
    private final PoolInstanceCounter instances = new PoolInstanceCounter();
    private final CatalogueRecovery recovery = new CatalogueRecovery();
    private final PoolPages reportedPools = new PoolPages();
    private final PoolReferences references = new PoolReferences(pools, () -> this.clusterState.featureLevel());
    private final CredentialRegistry credentials = new CredentialRegistry();
    private final DefaultGateways gateways = new DefaultGateways(pools, () -> this.clusterState.featureLevel());
    private final PoolUpdater updater = new PoolUpdater(pools, references, gateways);
    private final CatalogueRestoreHandler restorer = new CatalogueRestoreHandler(
            pools, references, recovery, this::checkNewPool, instances, this::placeSingleReplica);
    private @Nullable Rows rows;
    private ClusterState clusterState = ClusterState.NOT_BOOTSTRAPPED;
    private long clockMillis;

    @Override
    public void load(Rows loaded, @Nullable Position position) {
        rows = loaded;
        clockMillis = position == null ? 0 : position.clockMillis();
        clusterState = ClusterState.read(loaded);
        instances.load(loaded);
        recentCreations.load(loaded);
        deduplicator.load(loaded);
        recovery.load(loaded);
        reportedPools.load(loaded);
        pools.clear();
        loaded.scan(CatalogueKeys.prefix(CatalogueKeys.ENTRY), (key, value) -> loadEntry(key, value));
        references.load(loaded);
        credentials.load(loaded);
    }

    private void loadEntry(byte[] key, byte[] value) {
        PoolEntry entry = PoolEntryCodec.decode(ByteBuffer.wrap(value));
        ClusterPlan plan = clusterState.plan();
        Invariant.check(
                entry.instance() == CatalogueKeys.instance(key)
                        && instances.isIssued(entry.instance())
                        && plan != null
                        && plan.has(entry.segment()),
                "pool %s (instance %d) does not match its key, the instance counter or the topology",
                entry.spec().id(),
                entry.instance());
        pools.add(entry);
    }

    @Override
    public Applied apply(Batch batch, int incarnation, long seq) {
        if (rows == null) {
            throw new IllegalStateException("The catalogue engine must be loaded before it applies a batch");
        }
        clockMillis = Math.max(clockMillis, batch.stampMillis());
        PendingRows pending = new PendingRows(rows);
        List<Outcome> outcomes = new ArrayList<>(batch.commands().size());
        for (Envelope envelope : batch.commands()) {
            outcomes.add(decide(envelope, pending));
        }
        return new Applied(clockMillis, outcomes, pending.updates());
    }

    @Override
    public long dedupWindowMillis(long nowMillis) {
        return deduplicator.windowMillis(nowMillis);
    }

    private Outcome decide(Envelope envelope, PendingRows pending) {
        Command command = envelope.command();
        if (command instanceof FoundCluster found) {
            return bootstrap(found.plan(), pending);
        }
        ClusterPlan current = clusterState.plan();
        if (current == null) {
            return Rejected.because(Reason.NODE_STARTING, "The cluster has not finished bootstrapping. Try again.");
        }
        if (command instanceof DedupCommand) {
            long id = envelope.commandId();
            return deduplicator.decide(
                    id, command, clockMillis, pending, inner -> decide(new Envelope(id, inner), pending));
        }
        if (command instanceof RecoverSegment recover) {
            return recovery.recoverSegment(recover.incarnation(), current, pending, this::storeRebuilt);
        }
        if (command instanceof BeginIncarnation begin) {
            return recovery.recoverMetaGroup(begin.incarnation(), current, pending, this::storeRebuilt);
        }
        if (command instanceof AdoptPools adopt) {
            return adopt(adopt, pending);
        }
        if (command instanceof PoolsPage page) {
            return receivePoolsPage(page, pending);
        }
        if (command instanceof CreatePool create) {
            return create(envelope.commandId(), create, current, pending);
        }
        if (command instanceof UpdatePool update) {
            return updater.update(update, pending);
        }
        if (command instanceof ShrinkPool shrink) {
            return updater.shrink(shrink, pending);
        }
        if (command instanceof FindPool find) {
            PoolEntry entry = pools.byId(find.poolId());
            return entry != null ? Accepted.of(false, entry) : noSuchPool(find.poolId());
        }
        if (command instanceof RemovePool remove) {
            return references.remove(remove.instance(), pending);
        }
        if (command instanceof ReplaceNode replace) {
            return replace(replace, current, pending);
        }
        if (command instanceof MembershipCommand change) {
            MembershipDecision decision = new MembershipPolicy(clusterState, current, clockMillis).decide(change);
            storeWithFounders(decision.state(), current, pending);
            return decision.outcome();
        }
        if (command instanceof RecordBackup backup) {
            LastBackup.store(backup, pending);
            return Accepted.CHANGED;
        }
        if (command instanceof RestoreCommand restore) {
            return restorer.decide(restore, current, pending);
        }
        if (command instanceof CredentialCommand credentialCommand) {
            return credentials.decide(credentialCommand, clockMillis, pending);
        }
        if (command instanceof CatalogueCommand catalogueCommand) {
            boolean isNewGroup = catalogueCommand instanceof CatalogueCommand.CreateGroup;
            return isNewGroup && recovery.isReconciliationPending()
                    ? CatalogueRecovery.RECONCILIATION_PENDING
                    : references.decide(catalogueCommand, clockMillis, pending);
        }
        return command instanceof Tick
                ? Accepted.UNCHANGED
                : Rejected.because(
                        Reason.INVARIANT_BROKEN,
                        "The meta group cannot apply the command %s.",
                        command.getClass().getSimpleName());
    }

    /* Topology */

    private Outcome bootstrap(ClusterPlan requested, PendingRows pending) {
        ClusterPlan current = clusterState.plan();
        if (current != null) {
            return current.clusterId().equals(requested.clusterId())
                    ? Accepted.UNCHANGED
                    : Rejected.because(
                            Reason.INVARIANT_BROKEN,
                            "Cluster %s is already bootstrapped and cannot become cluster %s.",
                            current.clusterId(),
                            requested.clusterId());
        }
        if (requested.segmentCount() < 1 || requested.segmentCount() > SEGMENTS_MAX) {
            return Rejected.because(
                    Reason.INVARIANT_BROKEN,
                    "The segment count is %d, but must be between 1 and %d.",
                    requested.segmentCount(),
                    SEGMENTS_MAX);
        }
        store(clusterState.with(requested), pending);
        DefaultReplication.record(requested, pending);
        return Accepted.CHANGED;
    }

    private Outcome replace(ReplaceNode command, ClusterPlan current, PendingRows pending) {
        NodeReplacement replacement = new NodeReplacement(current, command.oldNodeId(), command.node());
        if (replacement.isDone()) {
            return Accepted.UNCHANGED;
        }
        String problem = replacement.problem();
        if (problem != null) {
            return new Rejected(Reason.INVALID_FIELD, "node_id", problem);
        }
        ClusterChanges renamed = clusterState
                .changes()
                .renamed(command.oldNodeId(), command.node().nodeId());
        store(clusterState.with(replacement.plan()).with(renamed), pending);
        return Accepted.CHANGED;
    }

    /** Stores the topology after a Raft group was rebuilt, and cancels that group's replica move. */
    private void storeRebuilt(int segment, ClusterPlan next, PendingRows pending) {
        ReplicaMove move = clusterState.changes().moveOf(segment);
        ClusterChanges changes =
                move == null ? clusterState.changes() : clusterState.changes().ended(move.id());
        store(clusterState.with(next).with(segment == 0 ? changes.liftedTo(next.version()) : changes), pending);
    }

    /** Also records the first voters of a segment that the new topology adds, because only they may bootstrap its Raft group. */
    private void storeWithFounders(ClusterState next, ClusterPlan before, PendingRows pending) {
        store(next, pending);
        int segment = before.groupCount();
        ClusterPlan plan = next.plan();
        if (plan != null && plan.has(segment)) {
            pending.put(
                    CatalogueKeys.founder(segment),
                    String.join(",", plan.voters(segment)).getBytes(StandardCharsets.UTF_8));
        }
    }

    private void store(ClusterState next, PendingRows pending) {
        next.write(clusterState, pending);
        clusterState = next;
    }

    /* Pools */

    private Outcome create(long commandId, CreatePool command, ClusterPlan current, PendingRows pending) {
        int earlierInstance = recentCreations.instance(commandId);
        if (earlierInstance != 0 && pools.byInstance(earlierInstance) == null) {
            return new Rejected(
                    Reason.NO_SUCH_POOL,
                    "id",
                    "Pool '" + command.spec().id() + "' was deleted after the first attempt of this request.");
        }
        Outcome outcome = create(command, current, pending);
        if (outcome instanceof Accepted accepted && accepted.pool() != null) {
            recentCreations.remember(commandId, accepted.pool().instance(), clockMillis, pending);
        }
        return outcome;
    }

    private Outcome create(CreatePool command, ClusterPlan current, PendingRows pending) {
        PoolSpec spec = command.spec();
        PoolEntry existing = pools.byId(spec.id());
        if (existing != null) {
            return existing.spec().asAsked().equals(spec)
                    ? Accepted.of(false, existing)
                    : SpecDifference.refusal(existing.spec(), spec);
        }
        if (recovery.isReconciliationPending()) {
            return CatalogueRecovery.RECONCILIATION_PENDING;
        }
        Outcome refusal =
                references.isGroup(spec.id()) ? PoolGroupRegistry.idTaken(spec.id(), "group") : checkNewPool(spec);
        if (refusal == null) {
            refusal = gateways.check(null, spec);
        }
        if (refusal != null) {
            return refusal;
        }
        SingleReplicaPlacement placement =
                spec.isSingleReplica() ? placeSingleReplica(command.nodes(), current, pending) : null;
        if (placement != null && placement.refusal() != null) {
            return placement.refusal();
        }
        int segment =
                placement != null ? placement.segment() : PoolPlacement.segment(current, spec.id(), pools::countOf);
        PoolEntry entry = new PoolEntry(spec, instances.issue(pending), segment);
        pools.add(entry);
        pending.put(CatalogueKeys.entry(entry.instance()), PoolEntryCodec.encode(entry));
        return Accepted.of(true, entry);
    }

    /** Chooses the segment for a single-replica pool, and creates the segment if the chosen node has none. */
    private SingleReplicaPlacement placeSingleReplica(List<String> nodes, ClusterPlan current, PendingRows pending) {
        SingleReplicaPlacement placement = SingleReplicaPlacement.choose(nodes, clusterState, current, pools);
        if (placement.isNew()) {
            storeWithFounders(clusterState.with(placement.plan()), current, pending);
        }
        return placement;
    }

    private Outcome receivePoolsPage(PoolsPage page, PendingRows pending) {
        if (!recovery.isReconciliationPending()) {
            return Accepted.UNCHANGED;
        }
        if (!reportedPools.add(page, pending)) {
            return Rejected.because(
                    Reason.SEGMENT_RECOVERING, "Another recovery is now reporting pools to the catalogue. Try again.");
        }
        AdoptPools all = reportedPools.all();
        return all == null ? Accepted.CHANGED : adopt(all, pending);
    }

    /**
     * Reconciles a rebuilt catalogue with the pools that the segments report. A reported pool that still conflicts with
     * a known one is skipped.
     */
    private Outcome adopt(AdoptPools command, PendingRows pending) {
        if (!recovery.isReconciliationPending()) {
            return Accepted.UNCHANGED;
        }
        store(CatalogueRecovery.addMissingSegments(clusterState, command.pools()), pending);
        updater.removeSuperseded(command.pools(), pending);
        // Revisions come first, as added pools may use addresses that a shrink freed.
        updater.applyMissedRevisions(
                command.pools().stream()
                        .filter(entry -> clusterState.has(entry.segment()))
                        .toList(),
                pending);
        for (PoolEntry entry : command.pools()) {
            boolean canAdd = clusterState.has(entry.segment())
                    && pools.byInstance(entry.instance()) == null
                    && pools.byId(entry.spec().id()) == null
                    && checkNewPool(entry.spec()) == null;
            if (canAdd) {
                pools.add(entry);
                pending.put(CatalogueKeys.entry(entry.instance()), PoolEntryCodec.encode(entry));
                instances.skipTo(entry.instance() + 1, pending);
            }
        }
        instances.skipTo(command.firstFreeInstance(), pending);
        references.reconcile(pending);
        reportedPools.clear(pending);
        recovery.markReconciled(pending);
        return Accepted.CHANGED;
    }

    /** Returns the reason why a pool with a new id cannot be added, or null if it can. */
    private @Nullable Outcome checkNewPool(PoolSpec spec) {
        if (pools.size() >= POOLS_MAX || instances.isExhausted()) {
            return Rejected.because(Reason.POOL_EXHAUSTED, "The catalogue is full: it has %d pools.", pools.size());
        }
        Outcome overlap = updater.checkOverlap(spec);
        return overlap == null ? checkAddressPlan(spec) : overlap;
    }

    /**
     * Rejects a pool whose address plan cannot be computed; returns null otherwise. The services run the full
     * {@code PoolRules}. This check decides the outcome of log entries, so it must never change.
     */
    static @Nullable Outcome checkAddressPlan(PoolSpec spec) {
        try {
            AddressPlan.of(spec);
            String blockProblem = BlockLayout.problem(spec);
            return blockProblem == null ? null : new Rejected(Reason.INVALID_FIELD, "block_length", blockProblem);
        } catch (IllegalArgumentException e) {
            return new Rejected(Reason.INVALID_FIELD, spec.addressesField(), String.valueOf(e.getMessage()));
        }
    }

    static Outcome noSuchPool(String poolId) {
        return new Rejected(Reason.NO_SUCH_POOL, "pool_id", "Pool '" + poolId + "' does not exist.");
    }
}
