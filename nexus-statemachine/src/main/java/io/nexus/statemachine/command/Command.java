package io.nexus.statemachine.command;

import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.NodeStanding;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.SeatMove;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An intent that the log orders. Everything that apply needs is in it: no clock, no randomness, no look outside. */
public sealed interface Command {
    /**
     * The lowest {@link FeatureLevel} at which a node may propose this command. A released command keeps its encoding
     * and its effect for good: new behaviour needs a new command type, or a new field, for which this method returns more.
     */
    default int requiredFeatureLevel() {
        return FeatureLevel.BASE;
    }

    /* --------------- segment groups --------------- */

    /**
     * Makes a pool instance, or a later revision of it, known to its segment. Accepted again if it is known already, or
     * a later one is.
     */
    record OpenPool(PoolEntry pool) implements Command {}

    /** Ends a pool instance that has no allocations; from then on POOL_SEALED. Accepted again if it ended already. */
    record SealPool(int instance) implements Command {}

    /**
     * @param requested give exactly this one; null: any
     * @param type null: SESSION if a lease time applies, else PERMANENT
     * @param ttlSeconds 0: the pool's default
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Allocate(
            int instance,
            Identity owner,
            byte[] mac,
            @Nullable Prefix requested,
            @Nullable AllocType type,
            long ttlSeconds,
            Attachment attachment)
            implements Command {
        /** From nowhere in particular. */
        public Allocate(
                int instance,
                Identity owner,
                byte[] mac,
                @Nullable Prefix requested,
                @Nullable AllocType type,
                long ttlSeconds) {
            this(instance, owner, mac, requested, type, ttlSeconds, Attachment.NONE);
        }
    }

    /** Answers what this allocate would be answered now, and changes nothing: {@link Outcome.Foreseen}, or the refusal. */
    record Foresee(Allocate wish) implements Command {}

    /**
     * Like an allocate, but what is given ends by itself unless it is confirmed. What the owner has already is answered
     * unchanged.
     *
     * @param requested offer exactly this one; null: any
     * @param ttlSeconds how long the offer stands; 0: as the pool says
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Offer(
            int instance,
            Identity owner,
            byte[] mac,
            @Nullable Prefix requested,
            long ttlSeconds,
            Attachment attachment)
            implements Command {}

    /**
     * Makes an offer an allocation; extends one that is confirmed already.
     *
     * @param prefix only this one; null: whatever was offered
     * @param type null: SESSION if a lease time applies, else PERMANENT
     * @param ttlSeconds 0: the pool's default
     * @param attachment none: as it was
     */
    record Confirm(
            int instance,
            Identity owner,
            @Nullable Prefix prefix,
            @Nullable AllocType type,
            long ttlSeconds,
            Attachment attachment)
            implements Command {
        public Confirm(
                int instance, Identity owner, @Nullable Prefix prefix, @Nullable AllocType type, long ttlSeconds) {
            this(instance, owner, prefix, type, ttlSeconds, Attachment.NONE);
        }
    }

    /**
     * Ends an allocation whose owner found the address in use elsewhere: nobody gets it for the pool's time.
     *
     * @param prefix only this one; null: whatever the owner holds in the pool
     * @param generation as of a release, and so is the gateway
     */
    record Decline(int instance, Identity owner, @Nullable Prefix prefix, int generation, String gateway)
            implements Command {
        public Decline(int instance, Identity owner, @Nullable Prefix prefix) {
            this(instance, owner, prefix, 0, "");
        }
    }

    /**
     * Extends the lease that the owner has, never shortens it.
     *
     * @param generation only if what the owner holds has this causal length; 0: whatever it has
     * @param attachment none: as it was
     */
    record Renew(int instance, Identity owner, long ttlSeconds, int generation, Attachment attachment)
            implements Command {
        public Renew(int instance, Identity owner, long ttlSeconds, int generation) {
            this(instance, owner, ttlSeconds, generation, Attachment.NONE);
        }

        public Renew(int instance, Identity owner, long ttlSeconds) {
            this(instance, owner, ttlSeconds, 0);
        }
    }

    /**
     * Frees what the owner holds in the pool.
     *
     * @param prefix only this one; null: whatever it is
     * @param generation only if what the owner holds has this causal length; 0: whatever it has
     * @param gateway not if it is attached at another one by now, which leaves the generation as it is; empty: wherever
     */
    record Release(int instance, Identity owner, @Nullable Prefix prefix, int generation, String gateway)
            implements Command {
        public Release(int instance, Identity owner, @Nullable Prefix prefix, int generation) {
            this(instance, owner, prefix, generation, "");
        }

        public Release(int instance, Identity owner, @Nullable Prefix prefix) {
            this(instance, owner, prefix, 0);
        }
    }

    /**
     * Frees everything in the pool that was given through a gateway before, offers too: a gateway that restarts has no
     * sessions. Decided at once; where that is much, the rows are changed by {@link FinishRelease} later, and until then
     * a {@link io.nexus.statemachine.rows.CutoffsRow} says that they do not count.
     *
     * <p>Of a gateway that restarted at a known time only what was not used since, in parts: each looks at as many units as a
     * batch has room for, and is answered with {@link Outcome.ReleasedPart}, which names the first unit of the next.
     *
     * @param gateway as the callers named it
     * @param idleSinceMillis only leases and offers that were given or renewed last before this time; 0: everything
     * @param fromUnit of a part its first unit; {@link #UNDIVIDED}: it is none
     */
    record ReleaseGateway(int instance, String gateway, long idleSinceMillis, long fromUnit) implements Command {
        public static final long UNDIVIDED = -1;

        public ReleaseGateway {
            if (idleSinceMillis == 0 && fromUnit != UNDIVIDED) {
                throw new IllegalArgumentException("everything is released at once, not from unit " + fromUnit);
            }
        }

        /** Everything. */
        public ReleaseGateway(int instance, String gateway) {
            this(instance, gateway, 0, UNDIVIDED);
        }

        /** As older logs have it: looks at all units until a batch's room is used up, and is repeated until it answers 0. */
        public ReleaseGateway(int instance, String gateway, long idleSinceMillis) {
            this(instance, gateway, idleSinceMillis, UNDIVIDED);
        }

        public boolean isOfEverything() {
            return idleSinceMillis == 0;
        }

        public boolean isPart() {
            return fromUnit != UNDIVIDED;
        }
    }

    /** Changes some more rows of what {@link ReleaseGateway} ended; proposed by the leader only. */
    record FinishRelease(int instance) implements Command {}

    /** Frees those of the units whose lease, offer or hold has ended by the state's clock; proposed by the leader only. */
    @SuppressWarnings("ArrayRecordComponent")
    record Expire(int instance, long[] units) implements Command {}

    /**
     * Forgets those of the rows of history, of allocations or of reservations, that are older than their pool keeps; proposed
     * by the leader only. Where one of each ended at the same time it is that of the allocation, unless that is gone.
     *
     * @param ended when each of them ended, by position of its unit
     */
    @SuppressWarnings("ArrayRecordComponent")
    record ForgetHistory(int instance, long[] units, long[] ended) implements Command {
        public ForgetHistory {
            if (units.length != ended.length) {
                throw new IllegalArgumentException(units.length + " units, " + ended.length + " times");
            }
        }
    }

    /**
     * Reserves a unit: nobody but the claimant gets it from then on. Accepted again if it is reserved so already; what
     * somebody else has cannot be reserved.
     */
    record Reserve(int instance, Prefix prefix, Claimant claimant) implements Command {}

    /** Ends a reservation; who holds the unit keeps it. Accepted again if there is none. */
    record Unreserve(int instance, Prefix prefix) implements Command {}

    /**
     * The first entry of a group that goes on with a stream whose own group was lost; also the meta group's. What is
     * decided before it is rejected.
     */
    record BeginIncarnation(Incarnation incarnation) implements Command {}

    /**
     * Settles what becomes of what other copies held when the segment was rebuilt: adopted where it is free, in
     * quarantine where its owner has something else by now. Nothing where this incarnation is settled already.
     *
     * @param incarnation of the stream, for which this was found out
     * @param last nothing more comes: new allocations are made again
     */
    record AdoptOrphans(int incarnation, List<Orphan> orphans, boolean last) implements Command {
        public AdoptOrphans {
            orphans = List.copyOf(orphans);
        }
    }

    /**
     * Ends a pool that the catalogue does not have any more, whoever has something in it: the segment was rebuilt from rows of
     * before the pool was empty. Refused with OVERLOADED, and to be repeated, while there is more in it than one step can end.
     */
    record EndPool(int instance) implements Command {}

    /** Moves the state's clock on, on a group with no other traffic. */
    record Tick() implements Command {}

    /* --------------- meta group --------------- */

    /** The founding act; accepted again if it is the same cluster. */
    record FoundCluster(ClusterPlan plan) implements Command {}

    /**
     * Enters a pool into the catalogue; answers its entry. Accepted again with an equal spec.
     *
     * @param nodes ids of those on which a pool with one replica may live; empty: any
     */
    record CreatePool(PoolSpec spec, List<String> nodes) implements Command {
        public CreatePool {
            nodes = List.copyOf(nodes);
        }

        public CreatePool(PoolSpec spec) {
            this(spec, List.of());
        }

        @Override
        public int requiredFeatureLevel() {
            return spec.requiredFeatureLevel();
        }
    }

    /**
     * Changes a pool; answers its entry. Id, space and what is handed out stay. The CIDR may grow; how it shrinks is said by
     * the extent, and ended by {@link ShrinkPool}. Accepted again with an equal spec.
     *
     * @param revision of the entry that the change was made from
     */
    record UpdatePool(int instance, int revision, PoolSpec spec) implements Command {
        @Override
        public int requiredFeatureLevel() {
            return spec.requiredFeatureLevel();
        }
    }

    /** Reads a pool's entry at the head of the log: the answer of the owner, not of a copy. */
    record FindPool(String poolId) implements Command {}

    /** Takes a sealed instance out of the catalogue. Accepted again if it is gone already. */
    record RemovePool(int instance) implements Command {}

    /** A segment goes on as a new incarnation, with other members. Accepted again if it does already. */
    record RecoverSegment(Incarnation incarnation) implements Command {}

    /**
     * Settles a rebuilt catalogue: pools that segments know and it does not, and numbers that were given before.
     *
     * @param pools of instances that the catalogue has not
     * @param firstFreeInstance larger than all that were ever given
     */
    record AdoptPools(List<PoolEntry> pools, int firstFreeInstance) implements Command {
        public AdoptPools {
            pools = List.copyOf(pools);
        }
    }

    /** Gives the seats of a node that lost its disk to the new node at its address. */
    record ReplaceNode(String oldNodeId, NodeEntry node) implements Command {}

    /* --------------- meta group: who belongs to the cluster, and whose seats move --------------- */

    /** What {@code io.nexus.statemachine.catalogue.RosterRules} decides. */
    sealed interface RosterCommand extends Command {}

    /** Makes a token good for one join. Accepted again with an equal hash. */
    record IssueToken(String hash, long expiresMillis) implements RosterCommand {}

    /** Takes a node into the roster and uses the token up. Accepted again for the same node. */
    record AdmitNode(NodeEntry node, String tokenHash) implements RosterCommand {}

    /**
     * Decides about a node. Accepted again where it is so already.
     *
     * @param expected only if this is its standing now; null: whatever it is
     * @param wanted null: take it off the roster, once it departs and nothing of it is left
     */
    record MarkNode(
            String nodeId,
            @Nullable NodeStanding expected,
            @Nullable NodeStanding wanted) implements RosterCommand {}

    /**
     * Begins the move of a seat. Accepted again while the same move is under way.
     *
     * @param planVersion only if this is the plan: what was weighed is still so
     * @param from empty: the group grows
     * @param to empty: the group shrinks
     */
    record BeginMove(long planVersion, int segment, String from, String to) implements RosterCommand {}

    /**
     * A phase of a move is over: the next one begins, or the move ends. Accepted without effect if the move is past
     * the phase.
     *
     * @param giveUp end the move as if it had never been; only while the group has not taken the new member in
     */
    record AdvanceMove(long moveId, SeatMove.Phase done, boolean giveUp) implements RosterCommand {}

    /** Makes a member the preferred owner of its segment. Accepted again if it is. */
    record PreferOwner(long planVersion, int segment, String nodeId) implements RosterCommand {}

    /**
     * Raises the cluster's feature level. Accepted without effect if the level is that high already. Nodes of the first
     * release cannot decode this command, so the proposer first confirms that every node supports the level.
     *
     * @param confirmedNodeIds the nodes that confirmed; the command is rejected if the cluster has any other by now
     */
    record RaiseFeatureLevel(int level, List<String> confirmedNodeIds) implements RosterCommand {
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
    record ChangeNodeAddresses(long planVersion, NodeEntry node) implements RosterCommand {
        @Override
        public int requiredFeatureLevel() {
            return FeatureLevel.LEVEL_1;
        }
    }

    /** Commands that have a file of their own: {@link CatalogueCommand}, {@link SeatCommand}, {@link ShrinkPool}. */
    non-sealed interface Further extends Command {}
}
