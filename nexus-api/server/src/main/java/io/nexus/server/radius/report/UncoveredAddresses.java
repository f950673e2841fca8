package io.nexus.server.radius.report;

import io.nexus.api.v1.RadiusUncoveredRange;
import io.nexus.cluster.peer.v1.NodeCounters;
import io.nexus.cluster.peer.v1.UncoveredBlock;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.pool.PoolSuggestions;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Compares the addresses that had no pool when they were reported with the pools of today. */
final class UncoveredAddresses {
    private final PoolDirectory directory;
    private final List<RadiusUncoveredRange> ranges = new ArrayList<>();
    private final Map<Prefix, List<PoolSuggestions.Address>> toCover = new TreeMap<>();
    private final Set<String> lateOrForeignPools = new TreeSet<>();

    private record Block(String bng, String space, Prefix firstUnit, RadiusAttribute attribute) {}

    UncoveredAddresses(List<NodeCounters> nodes, PoolDirectory directory) {
        this.directory = directory;
        Map<Block, BitSet> blocks = new TreeMap<>(Comparator.comparing(Block::bng)
                .thenComparing(Block::space)
                .thenComparing(Block::firstUnit)
                .thenComparing(Block::attribute));
        for (NodeCounters node : nodes) {
            for (UncoveredBlock row : node.getUncoveredList()) {
                Block block = new Block(
                        row.getBng(),
                        row.getSpace(),
                        AddressText.parseAddressOrPrefix(row.getFirstUnit()).get(),
                        RadiusAttribute.parse(row.getAttribute()).get());
                blocks.computeIfAbsent(block, added -> new BitSet())
                        .or(BitSet.valueOf(row.getUnits().toByteArray()));
            }
        }
        blocks.forEach(this::add);
    }

    private void add(Block block, BitSet indexes) {
        List<PoolEntry> nearby = directory.everOverlapping(block.space, AddressBlocks.block(block.firstUnit)).stream()
                .map(pool -> directory.byId(pool.spec().id()))
                .filter(pool -> pool != null && pool.spec().space().equals(block.space))
                .toList();
        List<Prefix> units = new ArrayList<>();
        indexes.stream()
                .mapToObj(index -> AddressBlocks.unit(block.firstUnit, index))
                .forEach(unit -> nearby.stream()
                        .filter(pool -> pool.spec().addresses().overlaps(unit))
                        .findFirst()
                        .ifPresentOrElse(
                                pool -> lateOrForeignPools.add(pool.spec().id()), () -> units.add(unit)));
        if (units.isEmpty()) {
            return;
        }
        List<Prefix> ends = List.of(units.get(0), units.get(units.size() - 1));
        ranges.add(RadiusUncoveredRange.newBuilder()
                .setBng(block.bng)
                .setSpace(block.space)
                .setFirst(RadiusCounters.text(ends.get(0)))
                .setLast(RadiusCounters.text(ends.get(1)))
                .setCount(units.size())
                .build());
        Prefix first = block.firstUnit;
        // A BNG may send a single address in an attribute that a pool cannot use for it.
        boolean isIpv6Prefix = first.family() == Family.IPV6 && !first.isAddress();
        boolean fits = isIpv6Prefix
                && (block.attribute == RadiusAttribute.FRAMED_IPV6_PREFIX
                        || block.attribute == RadiusAttribute.DELEGATED_IPV6_PREFIX);
        PoolSuggestions.Hints hints = new PoolSuggestions.Hints(block.space, fits ? block.attribute : null);
        // A pool that covers both ends covers the rest, unless another pool lies between them.
        for (Prefix unit : nearby.isEmpty() ? ends : units) {
            toCover.computeIfAbsent(unit, added -> new ArrayList<>()).add(new PoolSuggestions.Address(unit, hints));
        }
    }

    /** Returns the ranges that still have no pool. */
    List<RadiusUncoveredRange> ranges() {
        return ranges;
    }

    /** Returns the pools that were created after a report of one of their addresses, or lie outside the reporter's scope. */
    Set<String> lateOrForeignPools() {
        return lateOrForeignPools;
    }

    /** Returns the shell commands that create pools for the {@link #ranges}. */
    List<String> commands(Predicate<String> isIdTaken) {
        List<PoolSuggestions.ExistingPool> existing = directory.all().stream()
                .map(pool -> new PoolSuggestions.ExistingPool(
                        pool.spec().space(), pool.spec().addresses()))
                .toList();
        return new PoolSuggestions(
                        toCover.values().stream().flatMap(List::stream).toList(), existing, isIdTaken)
                .commands();
    }
}
