package io.nexus.cli.transfer.validation;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.common.TerminalText;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds pools by id, pool group or address. A search by address costs one hash lookup per distinct pool size. */
public final class ImportPoolIndex {
    private static final int POOLS_NAMED_MAX = 5;

    private final Map<String, KnownPool> byId = new HashMap<>();
    private final Map<Prefix, List<KnownPool>> byCoveringPrefix = new HashMap<>();
    private final BitSet coveringLengths = new BitSet();
    private final Set<String> spaces = new HashSet<>();
    private final Map<String, List<String>> groups;
    private final Map<String, Set<String>> memberSets = new HashMap<>();

    /**
     * Indexes the cluster's pools.
     *
     * @param groups the pool ids of each pool group
     */
    ImportPoolIndex(Collection<PoolSpec> pools, Map<String, List<String>> groups) {
        this.groups = groups;
        groups.forEach((id, members) -> memberSets.put(id, Set.copyOf(members)));
        pools.forEach(pool -> add(KnownPool.of(pool)));
    }

    /** Adds a pool unless its id is known. */
    void add(KnownPool pool) {
        if (byId.putIfAbsent(pool.id(), pool) == null) {
            Prefix covering = pool.addresses().coveringPrefix();
            byCoveringPrefix
                    .computeIfAbsent(covering, unused -> new ArrayList<>())
                    .add(pool);
            coveringLengths.set(covering.length());
            spaces.add(pool.space());
        }
    }

    public Collection<KnownPool> all() {
        return byId.values();
    }

    /** Returns the pool ids of each of the cluster's pool groups. */
    public Map<String, List<String>> groups() {
        return groups;
    }

    /** Returns whether a pool or a pool group has this id. */
    public boolean has(String id) {
        return byId.containsKey(id) || groups.containsKey(id);
    }

    /** Returns the pool with this id, or the members of the pool group with this id. */
    public List<KnownPool> members(String id) {
        return (byId.containsKey(id) ? List.of(id) : groups.getOrDefault(id, List.of()))
                .stream().map(byId::get).filter(Objects::nonNull).toList();
    }

    /** Returns whether an import has put the pool into a pool group with dynamic ranges, and not in the first place. */
    boolean isOverflowPool(String id) {
        KnownPool pool = byId.get(id);
        ImportMark mark = pool == null ? null : pool.mark();
        return mark != null
                && mark.isStated()
                && groups.getOrDefault(mark.name(), List.of()).indexOf(id) > 0;
    }

    /** Returns whether the address space has a pool. */
    public boolean hasSpace(String space) {
        return spaces.contains(space);
    }

    /** Returns the pool with this id, or the member of the pool group with this id, if it contains the address. */
    @Nullable
    KnownPool namedContaining(String id, Prefix address) {
        KnownPool pool = byId.get(id);
        if (pool != null) {
            return pool.contains(address) ? pool : null;
        }
        Set<String> members = memberSets.get(id);
        return members == null
                ? null
                : containing(address, "").stream()
                        .filter(found -> members.contains(found.id()))
                        .findFirst()
                        .orElse(null);
    }

    /** Returns the pool with this id, or the member of a pool group that contains the address, or throws. */
    KnownPool named(String id, Prefix address) {
        KnownPool pool = byId.containsKey(id) ? byId.get(id) : namedContaining(id, address);
        if (pool != null) {
            return pool;
        }
        if (groups.containsKey(id)) {
            throw new InvalidCellException("ip", address.address() + " is in no pool of pool group " + id + ".");
        }
        throw new InvalidCellException(
                "pool_id",
                "There is no pool " + (Ids.poolProblem(id) == null ? id : TerminalText.quote(id))
                        + " in the cluster or in an earlier line.");
    }

    /**
     * Returns the pools that contain the address.
     *
     * @param space the address space to search, or empty for all
     */
    List<KnownPool> containing(Prefix address, String space) {
        List<KnownPool> found = new ArrayList<>(1);
        for (int length = coveringLengths.previousSetBit(address.length());
                length >= 0;
                length = coveringLengths.previousSetBit(length - 1)) {
            Prefix covering = Prefix.masked(address.family(), address.hi(), address.lo(), length);
            for (KnownPool pool : byCoveringPrefix.getOrDefault(covering, List.of())) {
                if (pool.contains(address) && (space.isEmpty() || space.equals(pool.space()))) {
                    found.add(pool);
                }
            }
        }
        return found;
    }

    /** Like {@link #containing}, but returns the only pool or null, and throws if there are several. */
    @Nullable
    KnownPool onlyContaining(Prefix address, String space) {
        List<KnownPool> found = containing(address, space);
        if (found.size() > 1) {
            throw new InvalidCellException(
                    "ip",
                    address.address() + " is in several pools: "
                            + found.stream()
                                    .limit(POOLS_NAMED_MAX)
                                    .map(pool -> pool.id() + " in space " + pool.space())
                                    .sorted()
                                    .collect(Collectors.joining(", "))
                            + (found.size() > POOLS_NAMED_MAX ? " and others" : "")
                            + ". Choose with --space or --pool.");
        }
        return found.isEmpty() ? null : found.get(0);
    }
}
