package io.nexus.cli.transfer.proposal;

import io.nexus.api.service.pool.NewPoolIds;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.proposal.RangePoolBuilder.Part;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.cli.transfer.validation.StatedNetwork;
import io.nexus.cli.transfer.validation.UncoveredAddress;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.UnitRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fits the new pools of one address space to what the file states. An address is <em>held</em> if a row without a pool
 * has it. It is <em>blocked</em> if it is a default gateway, is declined or disabled, or is the network or broadcast
 * address of a stated subnet. A new pool allocates a blocked address only if the address is held.
 */
final class SpacePlanner {
    private final String space;
    private final SpaceNetworks networks;
    private final List<UncoveredAddress> rows;
    private final AddressSet owned;
    private final AddressSet withheld;
    private final NewPoolIds ids;
    private final Set<String> notes;
    private final AddressSet held = new AddressSet();
    private final AddressSet infrastructure = new AddressSet();

    /**
     * Prepares the planning.
     *
     * @param rows the rows of the space that have no pool
     * @param owned the addresses of existing pools
     * @param withheld the declined and disabled addresses
     * @param notes receives sentences for the operator
     */
    SpacePlanner(
            String space,
            SpaceNetworks networks,
            List<UncoveredAddress> rows,
            AddressSet owned,
            AddressSet withheld,
            NewPoolIds ids,
            Set<String> notes) {
        this.space = space;
        this.networks = networks;
        this.rows = rows;
        this.owned = owned;
        this.ids = ids;
        this.notes = notes;
        this.withheld = withheld;
        networks.gateways().forEach(this::block);
        for (Prefix subnet : networks.subnets()) {
            if (subnet.hasNetworkAddress() || subnet.hasRouterAddress()) {
                block(subnet.firstAddress());
            }
            if (subnet.hasNetworkAddress()) {
                block(subnet.lastAddress());
            }
        }
        if (blocksAny() || !networks.ranges().isEmpty()) {
            rows.forEach(row -> held.add(new AddressRange(row.first(), row.first())));
        }
    }

    private void block(Prefix address) {
        infrastructure.add(AddressRange.of(address));
    }

    private boolean blocksAny() {
        return !withheld.ranges().isEmpty() || !infrastructure.ranges().isEmpty();
    }

    private Stream<AddressRange> unblockedIn(AddressRange range) {
        return infrastructure.gapsIn(range).stream().flatMap(free -> withheld.gapsIn(free).stream());
    }

    /**
     * Returns pools that allocate exactly the stated dynamic ranges and the held addresses.
     *
     * @param remaining receives the rows about whose pool the file says too little
     */
    List<PoolSpec> statedPools(List<UncoveredAddress> remaining) {
        List<Part> parts = new ArrayList<>();
        AddressSet dynamic = new AddressSet();
        networks.ranges().forEach(range -> addDynamicParts(range, dynamic, parts));
        for (UncoveredAddress row : rows) {
            Prefix first = row.first();
            if (dynamic.overlaps(AddressRange.of(first))) {
                continue;
            }
            int length = row.hints().unitLength();
            boolean isLengthUnknown = length == 0 && first.family() == Family.IPV6 && first.lo() == 0;
            if (isLengthUnknown || !networks.configures(first.family())) {
                remaining.add(row);
            } else {
                Prefix unit = length == 0 ? first : AddressSet.widened(first, length);
                AddressRange addresses = unit.isAddress() ? new AddressRange(first, first) : AddressRange.of(unit);
                parts.add(part(addresses, unit.length(), "", row.hints().poolName(), row.isLease()));
            }
        }
        parts.sort(Comparator.comparing(part -> part.addresses().first()));
        return pools(parts);
    }

    /** Adds the parts of a range. If an existing pool has some of the range, the rest needs a pool only for its rows. */
    private void addDynamicParts(StatedNetwork range, AddressSet dynamic, List<Part> parts) {
        int length = range.unitLength();
        AddressRange addresses = range.addresses()
                .within(AddressSet.widened(range.addresses().first(), length - RangePoolBuilder.UNIT_BITS_MAX));
        boolean isPartlyOwned = owned.overlaps(range.addresses());
        if (!isPartlyOwned && !addresses.equals(range.addresses())) {
            notes.add("The range " + range.addresses() + " is larger than a pool can be, so only its start is used.");
        }
        owned.gapsIn(addresses).stream()
                .filter(free -> !isPartlyOwned || held.overlaps(free))
                .flatMap(free -> dynamic.gapsIn(free).stream())
                .flatMap(this::unblockedIn)
                .flatMap(free -> Stream.ofNullable(AddressSet.wholePrefixes(free, length)))
                .toList()
                .forEach(free -> {
                    dynamic.add(free);
                    parts.add(part(free, length, range.name(), "", true));
                });
    }

    private Part part(AddressRange addresses, int unitLength, String rangeName, String rowName, boolean hasLeases) {
        Prefix subnet = unitLength == addresses.first().length() ? networks.subnetOf(addresses) : null;
        String subnetName = subnet == null ? "" : networks.nameOf(subnet);
        return new Part(
                addresses, unitLength, subnet, rangeName, subnetName.isEmpty() ? rowName : subnetName, hasLeases);
    }

    /** Returns a pool of a guessed size with its gateway and exclusions, or several if it needs too many exclusions. */
    List<PoolSpec> restrict(PoolSpec guessed) {
        if (!blocksAny()) {
            return List.of(guessed);
        }
        KnownPool pool = KnownPool.of(guessed);
        int length = pool.unitLength();
        Prefix subnet =
                guessed.getCidr().isEmpty() || length < pool.addresses().first().length()
                        ? null
                        : AddressText.parseSubnet(guessed.getCidr()).get();
        Prefix gateway = subnet == null ? null : networks.gatewayOf(subnet);
        PoolSpec.Builder restricted = guessed.toBuilder();
        if (gateway != null && !pool.addresses().equals(AddressRange.of(gateway))) {
            pool = KnownPool.of(restricted.setGateway(gateway.address()).build());
        }
        AddressSet excluded = new AddressSet();
        AddressSet unblocked = new AddressSet();
        unblockedIn(pool.addresses()).forEach(unblocked::add);
        for (AddressRange range : unblocked.gapsIn(pool.addresses())) {
            for (AddressRange unheld : held.gapsIn(range)) {
                Prefix first = pool.unitContaining(unheld.first());
                Prefix last = pool.unitContaining(unheld.last());
                if (!first.equals(last) || !(pool.withholds(first) || held.overlaps(AddressRange.of(first)))) {
                    excluded.add(new AddressRange(first.firstAddress(), last.lastAddress()));
                }
            }
        }
        if (excluded.ranges().size() <= PoolRules.EXCLUSIONS_MAX) {
            excluded.ranges().forEach(range -> restricted.addExclusions(range.toString()));
            return List.of(restricted.build());
        }
        pool.plan().withheld().stream()
                .map(spanOf(pool))
                .filter(pool.addresses()::overlaps)
                .forEach(excluded::add);
        return pools(excluded.gapsIn(pool.addresses()).stream()
                .map(free -> new Part(free, length, subnet, "", guessed.getId(), guessed.getDefaultTtlSeconds() > 0))
                .toList());
    }

    private static Function<UnitRange, AddressRange> spanOf(KnownPool pool) {
        return units -> new AddressRange(
                pool.plan().prefix(units.first()).firstAddress(),
                pool.plan().prefix(units.last()).lastAddress());
    }

    /** Joins ascending parts into as few pools as possible. */
    private List<PoolSpec> pools(List<Part> parts) {
        List<RangePoolBuilder> builders = new ArrayList<>();
        RangePoolBuilder current = null;
        for (Part part : parts) {
            if (current != null && (current.span().overlaps(part.addresses()) || joins(current, part))) {
                continue;
            }
            current = new RangePoolBuilder(part, gatewayOf(part));
            builders.add(current);
        }
        return builders.stream()
                .map(builder -> builder.build(ids)
                        .setSpace(space.equals(KnownPool.DEFAULT_SPACE) ? "" : space)
                        .build())
                .toList();
    }

    private boolean joins(RangePoolBuilder pool, Part part) {
        if (!pool.suits(part) || owned.overlaps(pool.span().span(part.addresses()))) {
            return false;
        }
        boolean hasRoom = pool.add(part);
        if (!hasRoom) {
            notes.add("A pool can have only " + PoolRules.EXCLUSIONS_MAX + " exclusions, so a further pool starts at "
                    + part.addresses().first().address() + ".");
        }
        return hasRoom;
    }

    private @Nullable Prefix gatewayOf(Part part) {
        return part.subnet() == null ? null : networks.gatewayOf(part.subnet());
    }
}
