package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.GroupEntryCodec;
import io.nexus.statemachine.command.CatalogueCommand.UpdateGroup;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.GroupAccepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.storage.Rows;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores and validates the pool groups of the catalogue. A pool cannot be deleted while a group lists it, so a group
 * never has a dangling reference. Pools and groups share one namespace. Single-threaded, like the engine.
 */
final class PoolGroupRegistry {
    static final int ANY_REVISION = -1;

    /** The number of group instances, and of revisions per group, that a rebuilt catalogue assumes it may have lost. */
    private static final int LOST_CHANGES_MAX = 1_024;

    private final PoolIndex pools;
    private final PendingRemovals removals;
    private final IntSupplier featureLevel;
    private final Map<String, GroupEntry> groups = new TreeMap<>();
    private final Map<Integer, GroupEntry> byInstance = new HashMap<>(); // never iterated
    private int nextInstance = 1;

    PoolGroupRegistry(PoolIndex pools, PendingRemovals removals, IntSupplier featureLevel) {
        this.featureLevel = featureLevel;
        this.pools = pools;
        this.removals = removals;
    }

    void load(Rows rows) {
        groups.clear();
        byInstance.clear();
        byte[] next = rows.get(CatalogueKeys.nextGroup());
        nextInstance = next == null ? 1 : (int) new ByteReader(next).u32();
        rows.scan(CatalogueKeys.prefix(CatalogueKeys.GROUP), (key, value) -> {
            GroupEntry group = GroupEntryCodec.decode(ByteBuffer.wrap(value));
            Invariant.check(
                    group.instance() < nextInstance,
                    "pool group %s has an instance number that was never issued",
                    group.id());
            add(group);
        });
    }

    @Nullable
    GroupEntry byId(String id) {
        return groups.get(id);
    }

    /** Returns a rejection if a group lists the pool, or null. */
    @Nullable
    Rejected rejectIfInUse(String poolId) {
        for (GroupEntry group : groups.values()) {
            if (group.pools().contains(poolId)) {
                return Rejected.because(
                        Reason.POOL_IN_USE,
                        "Pool '%s' is in group '%s'. Remove it from the group first.",
                        poolId,
                        group.id());
            }
        }
        return null;
    }

    Outcome find(String id) {
        GroupEntry group = groups.get(id);
        return group == null ? noSuchGroup(id) : new GroupAccepted(false, group);
    }

    /**
     * Creates a pool group. A repeat with the same list of pools is accepted without a change.
     *
     * @param fromBackup the group's entry in a backup, whose home segment must exist; null for a new group
     */
    Outcome create(String id, List<String> poolIds, @Nullable GroupEntry fromBackup, PendingRows pending) {
        GroupEntry existing = groups.get(id);
        if (existing != null) {
            return existing.pools().equals(poolIds) ? new GroupAccepted(false, existing) : idTaken(id, "group");
        }
        if (pools.byId(id) != null) {
            return idTaken(id, "pool");
        }
        if (groups.size() >= GroupEntry.GROUPS_MAX || nextInstance == Integer.MAX_VALUE) {
            return Rejected.because(
                    Reason.POOL_EXHAUSTED, "The catalogue is full: it has %d pool groups.", groups.size());
        }
        Rejected problem = validatePools(poolIds);
        if (problem != null) {
            return problem;
        }
        PoolEntry first =
                Invariant.present(pools.byId(poolIds.get(0)), "the first pool of pool group %s is missing", id);
        GroupEntry group = new GroupEntry(
                id,
                first.spec().space(),
                first.spec().cidr().family(),
                poolIds,
                fromBackup == null ? nextInstance : Math.max(nextInstance, fromBackup.instance()),
                fromBackup == null ? first.segment() : fromBackup.home(),
                fromBackup == null ? 0 : fromBackup.revision());
        setNextInstance(group.instance() + 1, pending);
        return store(group, pending);
    }

    private void setNextInstance(int next, PendingRows pending) {
        nextInstance = next;
        pending.put(
                CatalogueKeys.nextGroup(), new ByteWriter().u32(nextInstance).toByteArray());
    }

    /**
     * Reconciles the groups of a rebuilt catalogue, which may come from a stale replica, with its now complete set of
     * pools.
     *
     * <p>A pool that no longer exists must have been removed from its groups first. A group that has no pools left, or
     * whose id now belongs to a pool, was deleted or is lost. Instance numbers and revisions skip ahead, because home
     * segments store bindings by group instance and reject revisions older than the last one they saw.
     */
    void reconcile(PendingRows pending) {
        setNextInstance((int) Math.min((long) nextInstance + LOST_CHANGES_MAX, Integer.MAX_VALUE), pending);
        for (GroupEntry group : List.copyOf(groups.values())) {
            List<String> remaining =
                    group.pools().stream().filter(id -> isCompatible(group, id)).toList();
            if (remaining.isEmpty() || pools.byId(group.id()) != null) {
                remove(group.instance(), pending);
            } else {
                store(group.after(remaining, group.revision() + LOST_CHANGES_MAX), pending);
            }
        }
    }

    private boolean isCompatible(GroupEntry group, String poolId) {
        PoolEntry pool = pools.byId(poolId);
        return pool != null
                && pool.spec().space().equals(group.space())
                && pool.spec().cidr().family() == group.family();
    }

    Outcome update(UpdateGroup command, PendingRows pending) {
        GroupEntry group = byInstance.get(command.instance());
        if (group == null) {
            return Rejected.because(Reason.NO_SUCH_POOL, "The pool group no longer exists.");
        }
        if (group.pools().equals(command.pools())) {
            return new GroupAccepted(false, group);
        }
        if (command.revision() != ANY_REVISION && command.revision() != group.revision()) {
            return Rejected.because(
                    Reason.VERSION_MISMATCH,
                    "Pool group '%s' has revision %d, not %d.",
                    group.id(),
                    group.revision(),
                    command.revision());
        }
        Rejected problem = validatePools(command.pools());
        if (problem != null) {
            return problem;
        }
        PoolEntry first = Invariant.present(
                pools.byId(command.pools().get(0)), "the first pool of pool group %s is missing", group.id());
        return isCompatible(group, first.spec().id())
                ? store(group.with(command.pools()), pending)
                : invalid(
                        "pools",
                        "Pool group '" + group.id() + "' must remain " + group.family() + " in space " + group.space()
                                + ".");
    }

    private @Nullable Rejected validatePools(List<String> ids) {
        if (ids.isEmpty()) {
            return invalid("pools", "A pool group needs at least one pool.");
        }
        int poolsMax = GroupEntry.poolsMax(featureLevel.getAsInt());
        if (ids.size() > poolsMax) {
            return invalid("pools", "The group lists " + ids.size() + " pools, but the limit is " + poolsMax + ".");
        }
        if (new HashSet<>(ids).size() < ids.size()) {
            return invalid("pools", "The group lists a pool twice.");
        }
        PoolEntry first = null;
        for (String id : ids) {
            PoolEntry pool = pools.byId(id);
            if (pool == null) {
                return groups.containsKey(id)
                        ? invalid("pools", "'" + id + "' is a pool group, and a group can contain only pools.")
                        : new Rejected(Reason.NO_SUCH_POOL, "pools", "Pool '" + id + "' does not exist.");
            }
            Rejected beingDeleted = removals.rejectIfBeingDeleted(pool);
            if (beingDeleted != null) {
                return beingDeleted;
            }
            first = first == null ? pool : first;
            if (!pool.spec().space().equals(first.spec().space())) {
                return invalid(
                        "pools",
                        "Pool '" + id + "' is in space " + pool.spec().space() + ", but pool '"
                                + first.spec().id() + "' is in space "
                                + first.spec().space() + ". The pools of a group must share one space.");
            }
            if (pool.spec().cidr().family() != first.spec().cidr().family()) {
                return invalid(
                        "pools", "Pool '" + id + "' has a different address family. A group cannot mix IPv4 and IPv6.");
            }
        }
        String conflict = attributeConflict(specs(ids).toList());
        return conflict == null ? null : invalid("pools", conflict);
    }

    /** Why the changed pool would disagree with one of its groups on the RADIUS attribute; null if it would not. */
    @Nullable
    Rejected attributeConflict(PoolSpec changed) {
        for (GroupEntry group : groups.values()) {
            if (!group.pools().contains(changed.id())) {
                continue;
            }
            String conflict = attributeConflict(specs(group.pools())
                    .map(pool -> pool.id().equals(changed.id()) ? changed : pool)
                    .toList());
            if (conflict != null) {
                return invalid(
                        "radius_attribute", conflict + " Remove the pool from group '" + group.id() + "' first.");
            }
        }
        return null;
    }

    /** Pools that all use the default for their length may differ, as in a group of /56 and /64 pools. */
    private static @Nullable String attributeConflict(List<PoolSpec> specs) {
        PoolSpec named = specs.stream()
                .filter(pool -> pool.radiusAttribute() != null)
                .findFirst()
                .orElse(null);
        if (named == null) {
            return null;
        }
        RadiusAttribute attribute = RadiusAttribute.of(named);
        for (PoolSpec pool : specs) {
            if (RadiusAttribute.of(pool) != attribute) {
                return "Pool '" + named.id() + "' uses " + attribute.text() + " and pool '" + pool.id() + "' uses "
                        + RadiusAttribute.of(pool).text()
                        + ", but the pools of a group must agree on the RADIUS attribute.";
            }
        }
        return null;
    }

    private Stream<PoolSpec> specs(List<String> ids) {
        return ids.stream().flatMap(id -> Stream.ofNullable(pools.byId(id))).map(PoolEntry::spec);
    }

    private Outcome store(GroupEntry group, PendingRows pending) {
        add(group);
        pending.put(CatalogueKeys.group(group.instance()), GroupEntryCodec.encode(group));
        return new GroupAccepted(true, group);
    }

    private void add(GroupEntry group) {
        groups.put(group.id(), group);
        byInstance.put(group.instance(), group);
    }

    @Nullable
    GroupEntry byInstance(int instance) {
        return byInstance.get(instance);
    }

    /** Removes a group. The caller has checked that no ISP refers to it. */
    Outcome remove(int instance, PendingRows pending) {
        GroupEntry group = byInstance.get(instance);
        if (group == null) {
            return Accepted.UNCHANGED;
        }
        groups.remove(group.id());
        byInstance.remove(instance);
        pending.delete(CatalogueKeys.group(instance));
        return new GroupAccepted(true, group);
    }

    static Rejected idTaken(String id, String kind) {
        return new Rejected(
                Reason.POOL_EXISTS,
                "id",
                "'" + id + "' is already the id of a " + kind + ". Choose another id, or delete the " + kind
                        + " first.");
    }

    private static Rejected noSuchGroup(String id) {
        return new Rejected(Reason.NO_SUCH_POOL, "id", "Pool group '" + id + "' does not exist.");
    }

    private static Rejected invalid(String field, String detail) {
        return new Rejected(Reason.INVALID_FIELD, field, detail);
    }
}
