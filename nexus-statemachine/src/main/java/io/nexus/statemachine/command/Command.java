package io.nexus.statemachine.command;

import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.ReplicaMove;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command in a Raft group's log. It contains every input that apply needs, so apply uses no clock, randomness or
 * external state; otherwise replicas would diverge. A node proposes a command again after a leader change, so each command
 * is either idempotent or recognized by its command id.
 *
 * <p>The commands share these names:
 *
 * <ul>
 *   <li>{@code instance} identifies a pool. A pool that reuses a deleted pool's id gets a new instance.
 *   <li>{@code holder} is the identity of the subscriber that holds or requests an address.
 *   <li>The catalogue, in the meta group, defines the pools. Each pool belongs to one segment, whose log allocates from it.
 *   <li>A unit is the index of an address or prefix in its pool.
 *   <li>{@code generation}, or causal length, distinguishes successive allocations of one address.
 *   <li>{@code gateway} is the id of a BNG, and {@code attachment} gives a subscriber's BNG and circuit.
 * </ul>
 */
public sealed interface Command {
    /**
     * The lowest {@link FeatureLevel} at which a node may propose this command. A released command keeps its encoding
     * and its effect for good: new behaviour needs a new command type, or a new field, for which this method returns
     * more.
     */
    default int requiredFeatureLevel() {
        return FeatureLevel.BASE;
    }

    /* --------------- segments --------------- */

    /**
     * Adds a pool instance, or a later revision of it, to its segment. Also accepted if the segment already has this
     * revision or a later one.
     */
    record OpenPool(PoolEntry pool) implements Command {}

    /**
     * Closes a pool instance that has no allocations. Later commands for it are rejected with POOL_SEALED. Also
     * accepted if the pool is already sealed.
     */
    record SealPool(int instance) implements Command {}

    /**
     * Allocates an address or prefix. If the subscriber already has one in the pool, the command extends and returns
     * it.
     *
     * @param mac the client's MAC address; may be empty
     * @param requested the only acceptable address or prefix; null for any
     * @param type the allocation type; null means SESSION if a lease time applies, otherwise PERMANENT
     * @param ttlSeconds the lease time; 0 for the pool's default
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Allocate(
            int instance,
            Identity holder,
            byte[] mac,
            @Nullable Prefix requested,
            @Nullable AllocType type,
            long ttlSeconds,
            Attachment attachment)
            implements Command {}

    /**
     * A dry run of an allocation. It changes nothing and returns {@link Outcome.Predicted} or the rejection.
     *
     * @param allocate the command to evaluate
     */
    record DryRun(Allocate allocate) implements Command {}

    /**
     * Offers an address, as in DHCP. The offer expires unless it is confirmed. If the subscriber already has an
     * allocation in the pool, the command returns it unchanged.
     *
     * @param requested the only acceptable address or prefix; null for any
     * @param ttlSeconds the lifetime of the offer; 0 for the pool's default
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Offer(
            int instance,
            Identity holder,
            byte[] mac,
            @Nullable Prefix requested,
            long ttlSeconds,
            Attachment attachment)
            implements Command {}

    /**
     * Turns an offer into an allocation, or extends an allocation that is already confirmed.
     *
     * @param prefix the expected address or prefix; null for any
     * @param type the allocation type; null means SESSION if a lease time applies, otherwise PERMANENT
     * @param ttlSeconds the lease time; 0 for the pool's default
     * @param attachment the new attachment; {@link Attachment#NONE} keeps the current one
     */
    record Confirm(
            int instance,
            Identity holder,
            @Nullable Prefix prefix,
            @Nullable AllocType type,
            long ttlSeconds,
            Attachment attachment)
            implements Command {}

    /**
     * Ends an allocation whose holder found the address in use, and quarantines the address for the pool's decline
     * time.
     *
     * @param prefix the expected address or prefix; null for any
     * @param generation as in {@link Release}
     * @param gateway as in {@link Release}
     */
    record Decline(int instance, Identity holder, @Nullable Prefix prefix, int generation, String gateway)
            implements Command {}

    /**
     * Extends the subscriber's lease. It never shortens a lease.
     *
     * @param ttlSeconds the lease time; 0 for the pool's default
     * @param generation the expected generation; 0 for any
     * @param attachment the new attachment; {@link Attachment#NONE} keeps the current one
     */
    record Renew(int instance, Identity holder, long ttlSeconds, int generation, Attachment attachment)
            implements Command {}

    /**
     * Releases the subscriber's allocation in the pool.
     *
     * @param prefix the expected address or prefix; null for any
     * @param generation the expected generation; 0 for any
     * @param gateway the expected BNG; empty for any. It protects an allocation that has moved to another BNG, which
     *     does not change its generation.
     */
    record Release(int instance, Identity holder, @Nullable Prefix prefix, int generation, String gateway)
            implements Command {}

    /**
     * Releases all allocations and offers of one BNG in the pool, because a BNG that restarts has lost its sessions.
     * The release is atomic. If it is too large for one batch, {@link FinishRelease} updates the rows later, and a
     * {@code CutoffsRow} marks them as ended until then.
     *
     * <p>If the time of the restart is known, the command releases only leases that have been idle since then, and runs
     * in parts. Each part examines as many units as a batch has room for and returns {@link Outcome.ReleasedPart},
     * which gives the first unit of the next part.
     *
     * @param gateway the gateway id that the allocations were made with
     * @param idleSinceMillis releases only leases and offers last allocated or renewed before this time; 0 for all
     * @param fromUnit the first unit of this part, or {@link #UNDIVIDED} if the command is not a part
     */
    record ReleaseGateway(int instance, String gateway, long idleSinceMillis, long fromUnit) implements Command {
        public static final long UNDIVIDED = -1;

        public ReleaseGateway {
            if (idleSinceMillis == 0 && fromUnit != UNDIVIDED) {
                throw new IllegalArgumentException("A release of all allocations cannot start at unit " + fromUnit);
            }
        }

        public boolean isOfEverything() {
            return idleSinceMillis == 0;
        }

        public boolean isPart() {
            return fromUnit != UNDIVIDED;
        }
    }

    /** Updates more rows of allocations that {@link ReleaseGateway} has ended. Only the leader proposes it. */
    record FinishRelease(int instance) implements Command {}

    /**
     * Ends the leases, offers and holds of these units if they have expired by the state machine's clock. Only the
     * leader proposes it.
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Expire(int instance, long[] units) implements Command {}

    /**
     * Deletes these history entries if they are older than the pool's retention period. If an allocation and a
     * reservation of a unit ended at the same time, the allocation's entry is deleted first. Only the leader proposes
     * it.
     *
     * @param ended the end time of each entry, in the order of {@code units}
     */
    @SuppressWarnings("ArrayRecordComponent")
    record ForgetHistory(int instance, long[] units, long[] ended) implements Command {
        public ForgetHistory {
            if (units.length != ended.length) {
                throw new IllegalArgumentException(
                        "ForgetHistory has " + units.length + " units but " + ended.length + " end times");
            }
        }
    }

    /**
     * Reserves a unit, so that only the claimant can get it. Also accepted if the same reservation exists. The command
     * is rejected if another subscriber holds the unit.
     *
     * @param managedByFile whether a pools file manages the reservation from now on, also if it exists already
     */
    record Reserve(int instance, Prefix prefix, Claimant claimant, boolean managedByFile) implements Command {
        public Reserve(int instance, Prefix prefix, Claimant claimant) {
            this(instance, prefix, claimant, false);
        }

        @Override
        public int requiredFeatureLevel() {
            return managedByFile ? FeatureLevel.LEVEL_6 : FeatureLevel.BASE;
        }
    }

    /**
     * Ends a reservation. The unit's holder keeps its allocation. Also accepted if no reservation exists.
     *
     * @param ifManagedByFile true to change nothing unless a pools file manages the reservation
     */
    record Unreserve(int instance, Prefix prefix, boolean ifManagedByFile) implements Command {
        public Unreserve(int instance, Prefix prefix) {
            this(instance, prefix, false);
        }

        @Override
        public int requiredFeatureLevel() {
            return ifManagedByFile ? FeatureLevel.LEVEL_6 : FeatureLevel.BASE;
        }
    }

    /**
     * The first entry of a Raft group that disaster recovery creates to replace a lost segment or meta group. Commands
     * that are applied before it are rejected.
     */
    record BeginIncarnation(Incarnation incarnation) implements Command {}

    /**
     * Adopts orphans: allocations that other replicas had and the rebuilt segment lacks. An orphan is adopted if its
     * unit is free, and its unit is quarantined if its holder has another address by now. The command has no effect
     * once this incarnation's recovery is complete.
     *
     * @param incarnation the incarnation for which the orphans were collected; 0 outside a recovery
     * @param last completes the recovery, so that the segment makes new allocations again
     */
    record AdoptOrphans(int incarnation, List<Orphan> orphans, boolean last) implements Command {
        public AdoptOrphans {
            orphans = List.copyOf(orphans);
        }
    }

    /**
     * Ends all allocations of a pool that the catalogue has deleted, and seals it. This is needed if the segment was
     * rebuilt from a state in which the pool was not empty yet. While more allocations remain than one batch can end,
     * the command is rejected with OVERLOADED and must be repeated.
     */
    record EndPool(int instance) implements Command {}

    /** Advances the state machine's clock in a Raft group that has no other traffic. */
    record Tick() implements Command {}

    /* --------------- meta group --------------- */

    /** Bootstraps the cluster with its initial topology. A duplicate for the same cluster is accepted. */
    record FoundCluster(ClusterPlan plan) implements Command {}

    /**
     * Adds a pool to the catalogue and returns its entry. A duplicate with an equal spec is accepted.
     *
     * @param nodes the ids of the nodes that may host a single-replica pool; empty for any
     */
    record CreatePool(PoolSpec spec, List<String> nodes) implements Command {
        public CreatePool {
            nodes = List.copyOf(nodes);
        }

        @Override
        public int requiredFeatureLevel() {
            return spec.requiredFeatureLevel();
        }
    }

    /**
     * Updates a pool and returns its entry. The id, the address space and the size of a unit cannot change. The CIDR
     * may grow. The spec's extent starts a shrink, and {@link ShrinkPool} completes it. A duplicate with an equal spec
     * is accepted.
     *
     * @param revision the expected revision of the entry
     */
    record UpdatePool(int instance, int revision, PoolSpec spec) implements Command {
        @Override
        public int requiredFeatureLevel() {
            return spec.requiredFeatureLevel();
        }
    }

    /** Reads a pool's entry through the log, which makes the read linearizable. */
    record FindPool(String poolId) implements Command {}

    /** Deletes a sealed pool instance from the catalogue. Also accepted if it is already deleted. */
    record RemovePool(int instance) implements Command {}

    /** Records that a segment continues as a new incarnation with other replicas. A duplicate is accepted. */
    record RecoverSegment(Incarnation incarnation) implements Command {}

    /**
     * Completes a rebuilt catalogue with the pools that only the segments know, and with the instance numbers in use.
     *
     * @param pools the pool instances that the catalogue lacks
     * @param firstFreeInstance a number above every instance that was ever assigned
     */
    record AdoptPools(List<PoolEntry> pools, int firstFreeInstance) implements Command {
        public AdoptPools {
            pools = List.copyOf(pools);
        }
    }

    /** Transfers the replica assignments of a node that lost its disk to the new node at the same address. */
    record ReplaceNode(String oldNodeId, NodeEntry node) implements Command {}

    /* --------------- meta group: membership and replica moves --------------- */

    /** Commands that change the cluster's membership, its replica assignments or its feature level. */
    sealed interface MembershipCommand extends Command {}

    /** Registers a join token, which admits one node. A duplicate with an equal hash is accepted. */
    record IssueToken(String hash, long expiresMillis) implements MembershipCommand {}

    /** Adds a node to the membership and consumes its join token. A duplicate for the same node is accepted. */
    record AdmitNode(NodeEntry node, String tokenHash) implements MembershipCommand {}

    /**
     * Sets a node's membership state. Also accepted if the node is already in that state.
     *
     * @param expected the expected state; null for any
     * @param wanted the new state; null removes a departing node that has no replicas left
     */
    record MarkNode(
            String nodeId,
            @Nullable MembershipState expected,
            @Nullable MembershipState wanted) implements MembershipCommand {}

    /**
     * Starts to move a voting replica of a segment. A duplicate is accepted while the same move is in flight.
     *
     * @param planVersion the expected topology version, on which the decision to move was based
     * @param from the node that gives up the replica; empty adds a replica
     * @param to the node that gets the replica; empty removes a replica
     */
    record BeginMove(long planVersion, int segment, String from, String to) implements MembershipCommand {}

    /**
     * Completes one phase of a replica move, which starts the next phase or ends the move. Accepted without effect if
     * the move is past that phase.
     *
     * @param giveUp cancels the move; allowed only before the Raft group has added the new replica
     */
    record AdvanceMove(long moveId, ReplicaMove.Phase done, boolean giveUp) implements MembershipCommand {}

    /** Makes a voting replica the preferred leader of its segment. Also accepted if it already is. */
    record PreferOwner(long planVersion, int segment, String nodeId) implements MembershipCommand {}

    /**
     * Adds a segment to the hash ring. A duplicate is rejected, because the topology has a new version by then.
     *
     * @param voters the nodes that bootstrap the segment's Raft group, preferred leader first
     */
    record AddSegment(long planVersion, List<String> voters) implements MembershipCommand {
        public AddSegment {
            voters = List.copyOf(voters);
        }

        @Override
        public int requiredFeatureLevel() {
            return FeatureLevel.LEVEL_6;
        }
    }

    /**
     * Raises the cluster's feature level. Accepted without effect if the level is that high already. Nodes of the first
     * release cannot decode this command, so the proposer first confirms that every node supports the level.
     *
     * @param confirmedNodeIds the nodes that confirmed; the command is rejected if the cluster has any other by now
     */
    record RaiseFeatureLevel(int level, List<String> confirmedNodeIds) implements MembershipCommand {
        public RaiseFeatureLevel {
            confirmedNodeIds = List.copyOf(confirmedNodeIds);
        }
    }

    /**
     * Replaces the name and the addresses of the node with the same id. Accepted without effect if they are recorded
     * already.
     *
     * @param planVersion the command is rejected at any other version, so a late retry cannot undo a later change
     */
    record ChangeNodeAddresses(long planVersion, NodeEntry node) implements MembershipCommand {
        @Override
        public int requiredFeatureLevel() {
            return FeatureLevel.LEVEL_1;
        }
    }

    /**
     * The supertype of the commands that are declared in other files, such as {@link CatalogueCommand},
     * {@link BindingCommand} and {@link ShrinkPool}.
     */
    non-sealed interface Extension extends Command {}
}
