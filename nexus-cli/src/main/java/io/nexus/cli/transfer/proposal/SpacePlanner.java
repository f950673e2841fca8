package io.nexus.cli.transfer.proposal;

import io.nexus.cli.transfer.proposal.Part.Shape;
import io.nexus.cli.transfer.proposal.Part.Use;
import io.nexus.cli.transfer.validation.StatedNetwork;
import io.nexus.cli.transfer.validation.UncoveredAddress;
import io.nexus.cli.transfer.validation.UncoveredAddress.Hints;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns the ranges and rows of one address space into named {@linkplain Part parts}, and places them in a layout. */
final class SpacePlanner {
    private static final RadiusAttribute DELEGATED = RadiusAttribute.DELEGATED_IPV6_PREFIX;
    private static final Comparator<Part> ASCENDING = Comparator.comparing(Part::first);

    private final String space;
    private final SpaceNetworks networks;
    private final List<UncoveredAddress> rows;
    private final PoolNames names;
    private final Set<String> notes;
    private final AddressSet dynamic = new AddressSet();
    private final int guessedLength;

    /**
     * Prepares the planning.
     *
     * @param rows the rows of the space that are in no pool of the operator
     * @param notes receives sentences for the operator
     */
    SpacePlanner(
            String space, SpaceNetworks networks, List<UncoveredAddress> rows, PoolNames names, Set<String> notes) {
        this.space = space;
        this.networks = networks;
        this.rows = rows;
        this.names = names;
        this.notes = notes;
        int needed = rows.stream()
                .filter(SpacePlanner::isPrefixOfUnknownLength)
                .mapToInt(row ->
                        Long.SIZE - Long.numberOfTrailingZeros(row.first().hi()))
                .max()
                .orElse(0);
        this.guessedLength = needed <= 56 ? 56 : needed <= 60 ? 60 : 64;
    }

    /**
     * Fills the layout. A fixed address outside the ranges takes the name of the ranges that its row names, or of its subnet's.
     *
     * @param foreign the addresses of the pools that the import must leave alone
     * @param blocked the addresses that no newcomer may get
     */
    void plan(PoolLayout layout, AddressSet foreign, AddressSet blocked) {
        List<Part> ranges = dynamicParts(layout, foreign, blocked);
        Set<String> rangeNames = new HashSet<>();
        ranges.forEach(part -> rangeNames.add(part.name()));
        rangeNames.remove("");
        List<Part> stated = names.name(space, ranges);
        Map<Prefix, String> subnetNames = new HashMap<>();
        for (Part part : stated) {
            if (part.subnet() != null) {
                subnetNames.putIfAbsent(part.subnet(), part.name());
            }
        }
        List<Part> others = new ArrayList<>();
        for (UncoveredAddress row : rows) {
            if (!dynamic.overlaps(AddressRange.of(row.first()))) {
                Part part = part(row);
                String name =
                        rangeNames.contains(part.name()) ? names.resolve(space, part) : subnetNames.get(part.subnet());
                if (name != null && !row.isLease()) {
                    stated.add(part.named(name));
                } else if (part.subnet() != null && networks.describes(part.subnet()) && !row.isLease()) {
                    // The file describes this subnet, and gives it no dynamic range.
                    subnetNames.put(part.subnet(), names.resolve(space, part));
                    stated.add(part.named(names.resolve(space, part)));
                } else {
                    others.add(part);
                }
            }
        }
        stated.sort(ASCENDING);
        layout.placeStated(stated);

        AddressSet unreachable = new AddressSet();
        layout.unreachable().forEach(part -> unreachable.add(part.addresses()));
        rows.stream()
                .filter(row -> unreachable.overlaps(AddressRange.of(row.first())))
                .forEach(row -> others.add(part(row)));
        others.removeIf(layout::placeInside);
        others.sort(ASCENDING);
        layout.placeGuessed(names.name(space, others));

        delegateAsTheRowsDo(layout);

        Set<String> statedNames = layout.statedNames();
        for (PoolDraft draft : layout.drafts()) {
            if (!draft.isStated && statedNames.contains(draft.name)) {
                draft.isStated =
                        draft.has(Use.FIXED) || !draft.contents().fixed().isEmpty();
            }
        }
    }

    /** A range of /64s need not say how they are used, so a row with a delegated prefix decides for all pools of its name. */
    private void delegateAsTheRowsDo(PoolLayout layout) {
        AddressSet delegated = new AddressSet();
        rows.stream()
                .filter(row -> row.hints().attribute() == DELEGATED)
                .forEach(row -> delegated.add(AddressRange.of(row.first())));
        // An interrupted import may have changed only some pools of a name.
        layout.drafts().stream()
                .filter(draft -> draft.shape.attribute() == RadiusAttribute.FRAMED_IPV6_PREFIX
                        || draft.shape.attribute() == DELEGATED)
                .filter(draft -> draft.shape.length() < Family.IPV6.bits())
                .collect(Collectors.groupingBy(draft -> draft.name))
                .forEach((name, pools) -> {
                    if (pools.stream().allMatch(draft -> draft.shape.attribute() == DELEGATED)
                            || pools.stream().noneMatch(draft -> delegated.overlaps(draft.span))) {
                        return;
                    }
                    if (layout.mayChangeAttribute(name, pools)) {
                        pools.forEach(draft -> draft.shape = new Shape(draft.shape.length(), DELEGATED));
                    } else {
                        notes.add(
                                "Warning: The file delegates prefixes of " + name
                                        + ", but its pool group uses Framed-IPv6-Prefix. Change the --radius-attribute of its pools.");
                    }
                });
    }

    /** If an operator's pool has some of a range, the rest needs a pool only if it has rows. */
    private List<Part> dynamicParts(PoolLayout layout, AddressSet foreign, AddressSet blocked) {
        AddressSet delegated = new AddressSet();
        layout.drafts().stream()
                .filter(draft -> draft.shape.attribute() == DELEGATED)
                .forEach(draft -> delegated.add(draft.span));
        Set<String> delegatedNames = new HashSet<>();
        networks.ranges().stream()
                .filter(range -> delegated.overlaps(range.addresses()))
                .forEach(range -> delegatedNames.add(range.name()));
        AddressSet held = new AddressSet();
        if (networks.ranges().stream().anyMatch(range -> foreign.overlaps(range.addresses()))) {
            rows.forEach(row -> held.add(AddressRange.of(row.first())));
        }
        List<Part> parts = new ArrayList<>();
        for (StatedNetwork range : networks.ranges()) {
            int length = range.unitLength();
            AddressRange addresses = range.addresses()
                    .within(AddressSet.widened(range.addresses().first(), length - PoolLayout.UNIT_BITS_MAX));
            boolean isPartlyOwned = foreign.overlaps(range.addresses());
            if (!isPartlyOwned && !addresses.equals(range.addresses())) {
                notes.add(
                        "The range " + range.addresses() + " is larger than a pool can be, so only its start is used.");
            }
            RadiusAttribute attribute = range.prefixUse().attribute();
            if (attribute == null
                    && (range.name().isEmpty()
                            ? delegated.overlaps(addresses)
                            : delegatedNames.contains(range.name()))) {
                attribute = DELEGATED;
            }
            Hints hints = new Hints(space, range.name(), length, null, attribute);
            foreign.gapsIn(addresses).stream()
                    .filter(free -> !isPartlyOwned || held.overlaps(free))
                    .flatMap(free -> dynamic.gapsIn(free).stream())
                    .flatMap(free -> blocked.gapsIn(free).stream())
                    .flatMap(free -> Stream.ofNullable(AddressSet.wholePrefixes(free, length)))
                    .toList()
                    .forEach(free -> {
                        dynamic.add(free);
                        parts.add(part(free, Use.DYNAMIC, length, hints));
                    });
        }
        parts.sort(ASCENDING);
        return parts;
    }

    private Part part(UncoveredAddress row) {
        int length = row.hints().unitLength() == 0
                ? row.first().length()
                : row.hints().unitLength();
        if (isPrefixOfUnknownLength(row)) {
            length = guessedLength;
            notes.add("The file does not state the length of its IPv6 prefixes. Check --prefix-length.");
        }
        AddressRange unit = length == row.first().length()
                ? new AddressRange(row.first(), row.first())
                : AddressRange.of(AddressSet.widened(row.first(), length));
        return part(unit, row.isLease() ? Use.LEASED : Use.FIXED, length, row.hints());
    }

    private Part part(AddressRange addresses, Use use, int length, Hints hints) {
        Family family = addresses.first().family();
        Prefix subnet = length == family.bits() ? subnetOf(addresses, hints) : null;
        RadiusAttribute attribute = hints.attribute();
        if (attribute == null || family == Family.IPV4 || (length == family.bits() && attribute == DELEGATED)) {
            attribute = RadiusAttribute.defaultFor(family, length);
        }
        String name = hints.poolName().isEmpty() && subnet != null ? networks.nameOf(subnet) : hints.poolName();
        return new Part(addresses, use, new Shape(length, attribute), subnet, name);
    }

    private @Nullable Prefix subnetOf(AddressRange addresses, Hints hints) {
        Prefix subnet = networks.subnetOf(addresses);
        return subnet != null ? subnet : hints.network();
    }

    private static boolean isPrefixOfUnknownLength(UncoveredAddress row) {
        return row.first().family() == Family.IPV6
                && row.hints().unitLength() == 0
                && row.first().lo() == 0;
    }
}
