package io.nexus.cli.transfer.proposal;

import io.nexus.cli.transfer.proposal.Part.Use;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Divides the parts of one address space among pools. Pools cannot overlap, and an import moves no allocation. A part
 * inside a pool of an earlier import therefore goes to that pool, and any other part joins a neighbour of the same name if it can.
 *
 * <p>A further pool starts at another subnet, after another name's addresses, after a wide gap, and after 768 separate ranges (384
 * for IPv6). A guessed pool spans at most an aligned block of 4,096 IPv4 addresses. If two files give one address to different
 * names, the earlier file wins.
 */
final class PoolLayout {
    /** A pool has at most 2^32 addresses or prefixes. */
    static final int UNIT_BITS_MAX = 32;

    private static final int NEAR_BITS = 8;
    private static final int FAR_BITS = 16;
    private static final int WIDE_GAPS_MAX = 256;
    /** A pool whose id is the name cannot become a group, so it grows across up to a /10 of IPv4. */
    private static final int SOLE_POOL_BITS = 22;

    private static final int GUESSED_IPV4_BITS_MAX = 12;

    private final NavigableMap<Prefix, PoolDraft> drafts = new TreeMap<>();
    private final AddressSet foreign;
    private final SpaceNetworks networks;
    private final Map<String, List<String>> groups;
    private final List<Part> unreachable = new ArrayList<>();
    private final Set<String> acrossSubnets = new TreeSet<>();

    /**
     * Starts a layout.
     *
     * @param foreign the addresses of the pools that the import must leave alone
     * @param groups the pool ids of each pool group
     */
    PoolLayout(List<PoolDraft> earlier, SpaceNetworks networks, AddressSet foreign, Map<String, List<String>> groups) {
        earlier.forEach(draft -> drafts.put(draft.span.first(), draft));
        this.foreign = foreign;
        this.networks = networks;
        this.groups = groups;
    }

    Collection<PoolDraft> drafts() {
        return drafts.values();
    }

    /** Returns the parts of stated names that lie in a pool of another name or shape. */
    List<Part> unreachable() {
        return unreachable;
    }

    Set<String> statedNames() {
        return drafts().stream()
                .filter(draft -> draft.isStated)
                .map(draft -> draft.name)
                .collect(Collectors.toSet());
    }

    /** Places ascending parts of names whose ranges the file states. A guessed pool takes the name of its first such part. */
    void placeStated(List<Part> parts) {
        AddressSet spans = new AddressSet();
        drafts().forEach(draft -> spans.add(draft.span));
        int wideGaps = 0;
        Part previous = null;
        for (Part part : parts) {
            overlapping(part).forEach(draft -> adopt(draft, part.at(draft.span.intersection(part.addresses()))));
            for (AddressRange free : spans.gapsIn(part.addresses())) {
                AddressRange whole = AddressSet.wholePrefixes(free, part.shape().length());
                if (whole != null && overlapping(part.at(whole)).isEmpty()) {
                    drafts.put(whole.first(), new PoolDraft(part.at(whole), true));
                }
            }
            if (previous != null
                    && !AddressSet.areNear(
                            previous.addresses(), part.addresses(), part.shape().length(), NEAR_BITS)) {
                wideGaps++;
            }
            previous = part;
        }
        merge(wideGaps > WIDE_GAPS_MAX ? FAR_BITS : NEAR_BITS);
    }

    /**
     * The pools of a group must agree on the RADIUS attribute, so they leave the group to change it. They may leave only the group
     * of their name, because a repeated import restores no other after an interruption.
     */
    boolean mayChangeAttribute(String name, List<PoolDraft> pools) {
        Set<String> ids = pools.stream().map(draft -> draft.id).collect(Collectors.toSet());
        return groups.entrySet().stream()
                .filter(group -> group.getValue().size() > 1 && !Collections.disjoint(ids, group.getValue()))
                .allMatch(group -> group.getKey().equals(name) && ids.containsAll(group.getValue()));
    }

    private void adopt(PoolDraft draft, Part part) {
        if (!draft.isStated
                && (draft.shape.equals(part.shape())
                        || (draft.shape.length() == part.shape().length()
                                && mayChangeAttribute(draft.name, List.of(draft))))) {
            draft.isStated = true;
            draft.name = part.name();
            draft.shape = part.shape();
        }
        boolean fits = draft.name.equals(part.name()) && draft.shape.equals(part.shape());
        if (!fits) {
            unreachable.add(part);
        } else if (part.subnet() != null && draft.subnet == null && !draft.span.isInside(part.subnet())) {
            acrossSubnets.add(draft.id);
        }
        if (fits || part.use() != Use.DYNAMIC) {
            draft.add(part);
        }
    }

    /** Adds the part of a row to the pool around it, or returns false if there is none. */
    boolean placeInside(Part part) {
        List<PoolDraft> around = overlapping(part);
        around.stream().filter(draft -> draft.span.contains(part.addresses())).forEach(draft -> draft.add(part));
        return !around.isEmpty();
    }

    /** Places the ascending parts of rows that no pool surrounds. */
    void placeGuessed(List<Part> parts) {
        for (Part part : parts) {
            if (!placeInside(part)) {
                drafts.put(part.first(), new PoolDraft(part, false));
            }
        }
        merge(NEAR_BITS);
    }

    private List<PoolDraft> overlapping(Part part) {
        Prefix from = Objects.requireNonNullElse(drafts.floorKey(part.first()), part.first());
        List<PoolDraft> found = new ArrayList<>();
        for (Map.Entry<Prefix, PoolDraft> entry :
                drafts.subMap(from, true, part.addresses().last(), true).entrySet()) {
            if (entry.getValue().span.overlaps(part.addresses())) {
                found.add(entry.getValue());
            }
        }
        return found;
    }

    private void merge(int gapBits) {
        List<PoolDraft> merged = new ArrayList<>();
        for (PoolDraft next : drafts()) {
            PoolDraft upper = next;
            while (!merged.isEmpty() && canMerge(merged.get(merged.size() - 1), upper, gapBits)) {
                PoolDraft lower = merged.remove(merged.size() - 1);
                if (upper.existing != null) {
                    upper.absorb(lower);
                } else {
                    lower.absorb(upper);
                    upper = lower;
                }
            }
            merged.add(upper);
        }
        drafts.clear();
        merged.forEach(draft -> drafts.put(draft.span.first(), draft));
    }

    private boolean canMerge(PoolDraft lower, PoolDraft upper, int gapBits) {
        if ((lower.existing != null && upper.existing != null)
                || !lower.name.equals(upper.name)
                || !lower.shape.equals(upper.shape)
                || !lower.hasRoomFor(upper)) {
            return false;
        }
        AddressRange span = lower.span.span(upper.span);
        int bits = bits(span, lower.shape);
        Prefix subnet = lower.subnet != null ? lower.subnet : upper.subnet;
        if (bits > UNIT_BITS_MAX
                || foreign.overlaps(span)
                || (subnet != null
                        && !(span.isInside(subnet) && (upper.subnet == null || upper.subnet.equals(subnet))))) {
            return false;
        }
        // A pool cannot withhold its only address, so a row on a default gateway gets no pool of its own.
        if (!lower.isStated && !upper.isStated && !networks.isGateway(lower.span) && !networks.isGateway(upper.span)) {
            return span.first().family() == Family.IPV6 || bits <= GUESSED_IPV4_BITS_MAX;
        }
        boolean isSolePool = lower.id.equals(lower.name) || upper.id.equals(upper.name);
        return subnet != null
                || (isSolePool && bits <= SOLE_POOL_BITS && (lower.has(Use.DYNAMIC) || upper.has(Use.DYNAMIC)))
                || AddressSet.areNear(lower.span, upper.span, lower.shape.length(), gapBits);
    }

    /** Returns the binary logarithm of the number of allocations in the prefix that covers a range. */
    private static int bits(AddressRange range, Part.Shape shape) {
        return shape.length() - range.coveringPrefix().length();
    }

    /** Returns the ids of the earlier pools that contain a range of the file but do not lie inside that range's subnet. */
    Set<String> acrossSubnets() {
        return acrossSubnets;
    }
}
