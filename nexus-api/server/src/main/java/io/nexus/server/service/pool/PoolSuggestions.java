package io.nexus.server.service.pool;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cluster.common.ShellWords;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Proposes pools for the addresses that no pool contains.
 *
 * <p>It sorts the addresses of a space and divides them into runs of neighbours. A run becomes a CIDR pool: the
 * shortest cover of whole blocks, where a block has 256 allocations. If that CIDR
 * would overlap another pool or run, the run becomes a range pool.
 */
public final class PoolSuggestions {
    /** The default lease time of a proposed pool. */
    public static final long LEASE_SECONDS = 3600;

    private static final int BLOCK_BITS = 8;
    private static final int UNIT_BITS_MAX = 32;
    private static final int IPV4_NEIGHBOUR_BITS = 12;
    private static final int IPV6_NEIGHBOUR_BITS = 16;
    private static final int IPV6_ADDRESS_BLOCK_BITS = 16;
    private static final String DEFAULT_SPACE = io.nexus.statemachine.model.PoolSpec.DEFAULT_SPACE;

    private final List<ExistingPool> existing;
    private final NewPoolIds ids;
    private final List<PoolSpec> pools = new ArrayList<>();

    /** An address or prefix that no pool contains. */
    public record Address(Prefix unit, Hints hints) {}

    /**
     * What the source of an address says about its pool.
     *
     * @param space empty if unknown
     * @param attribute the RADIUS attribute that carries the address; null if unknown
     */
    public record Hints(String space, @Nullable RadiusAttribute attribute) {
        public String targetSpace() {
            return space.isEmpty() ? DEFAULT_SPACE : space;
        }
    }

    /** The addresses of a pool that exists already. */
    public record ExistingPool(String space, AddressRange addresses) {}

    /** Neighbouring addresses that can share a pool. */
    private static final class Run {
        final Hints hints;
        final Prefix first;
        Prefix last;

        Run(Hints hints, Prefix unit) {
            this.hints = hints;
            this.first = unit;
            this.last = unit;
        }
    }

    public PoolSuggestions(List<Address> uncovered, List<ExistingPool> existing, Predicate<String> isIdTaken) {
        this.existing = existing;
        this.ids = new NewPoolIds(isIdTaken);
        Map<String, List<Address>> bySpace = new TreeMap<>();
        for (Address address : uncovered) {
            bySpace.computeIfAbsent(address.hints().targetSpace(), unused -> new ArrayList<>())
                    .add(address);
        }
        bySpace.forEach(this::suggest);
    }

    /** Returns one {@code nexus pool create} for each pool. */
    public List<String> commands() {
        return pools.stream().map(PoolSuggestions::command).toList();
    }

    /** Returns the {@code nexus pool create} that creates a proposed pool. */
    public static String command(PoolSpec pool) {
        List<String> words = new ArrayList<>(List.of(pool.getId()));
        addOption(words, "--cidr", pool.getCidr());
        addOption(words, "--range", pool.getRange());
        if (pool.getAllAddresses()) {
            words.add("--all-addresses");
        }
        addOption(words, "--gateway", pool.getGateway());
        addOption(words, "--exclude", String.join(",", pool.getExclusionsList()));
        addOption(words, "--on-request", String.join(",", pool.getOnRequestList()));
        if (pool.getPrefixLength() > 0) {
            addOption(words, "--prefix-length", Integer.toString(pool.getPrefixLength()));
        }
        addOption(words, "--radius-attribute", pool.getRadiusAttribute());
        if (!pool.getSpace().isEmpty()) {
            words.add("--space=" + pool.getSpace());
        }
        if (pool.getDefaultTtlSeconds() > 0) {
            addOption(words, "--ttl", Long.toString(pool.getDefaultTtlSeconds()));
        }
        new TreeMap<>(pool.getMetadataMap()).forEach((key, value) -> addOption(words, "--meta", key + "=" + value));
        return "nexus pool create " + ShellWords.join(words);
    }

    private static void addOption(List<String> words, String option, String value) {
        if (!value.isEmpty()) {
            words.addAll(List.of(option, value));
        }
    }

    private void suggest(String space, List<Address> addresses) {
        addresses.sort(Comparator.comparing(address -> address.unit().firstAddress()));
        boolean isAnySpace =
                addresses.stream().allMatch(address -> address.hints().space().isEmpty());
        NavigableMap<Prefix, AddressRange> taken = taken(isAnySpace ? "" : space);
        List<Run> runs = runs(addresses, taken);
        for (int i = 0; i < runs.size(); i++) {
            pools.add(pool(runs.get(i), i + 1 < runs.size() ? runs.get(i + 1).first : null, taken));
        }
    }

    /**
     * Returns the addresses that pools own, as disjoint ranges by their first address.
     *
     * @param space empty for all spaces, because an overlap with any would make rows without a space ambiguous
     */
    private NavigableMap<Prefix, AddressRange> taken(String space) {
        NavigableMap<Prefix, AddressRange> taken = new TreeMap<>();
        existing.stream()
                .filter(pool -> space.isEmpty() || pool.space().equals(space))
                .map(ExistingPool::addresses)
                .sorted(Comparator.comparing(AddressRange::first))
                .forEach(range -> {
                    Map.Entry<Prefix, AddressRange> last = taken.lastEntry();
                    boolean overlaps = last != null && last.getValue().overlaps(range);
                    taken.merge(last != null && overlaps ? last.getKey() : range.first(), range, AddressRange::span);
                });
        return taken;
    }

    private List<Run> runs(List<Address> sorted, NavigableMap<Prefix, AddressRange> taken) {
        List<Run> runs = new ArrayList<>();
        Run run = null;
        for (Address address : sorted) {
            Prefix unit = address.unit();
            if (run == null || !run.last.overlaps(unit)) {
                if (run != null
                        && run.hints.attribute() == address.hints().attribute()
                        && isNeighbour(run, unit)
                        && isFree(new AddressRange(run.last.firstAddress(), unit.lastAddress()), taken)) {
                    run.last = unit;
                } else {
                    run = new Run(address.hints(), unit);
                    runs.add(run);
                }
            }
        }
        return runs;
    }

    private static boolean isNeighbour(Run run, Prefix unit) {
        if (unit.family() != run.last.family()
                || unit.length() != run.last.length()
                || unit.length() - run.first.commonPrefix(unit).length() > UNIT_BITS_MAX) {
            return false;
        }
        if (unit.family() == Family.IPV6 && unit.isAddress()) {
            return true;
        }
        if (unit.family() == Family.IPV6) {
            return widened(run.last, IPV6_NEIGHBOUR_BITS).contains(unit);
        }
        return widened(run.last, IPV4_NEIGHBOUR_BITS).contains(unit)
                || (unit.lo() >> BLOCK_BITS) - (run.last.lo() >> BLOCK_BITS) == 1;
    }

    private static Prefix widened(Prefix prefix, int bits) {
        return Prefix.masked(prefix.family(), prefix.hi(), prefix.lo(), Math.max(0, prefix.length() - bits));
    }

    private static boolean isFree(AddressRange range, NavigableMap<Prefix, AddressRange> taken) {
        Map.Entry<Prefix, AddressRange> before = taken.floorEntry(range.last());
        return before == null || !before.getValue().overlaps(range);
    }

    /**
     * Returns the pool for a run, and marks its addresses as taken.
     *
     * @param next the first address of the following run, or null
     */
    private PoolSpec pool(Run run, @Nullable Prefix next, NavigableMap<Prefix, AddressRange> taken) {
        boolean isIpv4 = run.first.family() == Family.IPV4;
        int blockBits = !isIpv4 && run.first.isAddress() ? IPV6_ADDRESS_BLOCK_BITS : BLOCK_BITS;
        AddressRange blocks = new AddressRange(
                widened(run.first, blockBits).firstAddress(),
                widened(run.last, blockBits).lastAddress());
        Prefix cidr = blocks.coveringPrefix();
        AddressRange owned = AddressRange.of(cidr);
        boolean isMostlyUnused = isIpv4 && size(owned) > Math.max(1L << IPV4_NEIGHBOUR_BITS, 2 * size(blocks));
        PoolSpec.Builder pool = PoolSpec.newBuilder().setId(ids.next(run.first));
        if (isMostlyUnused || !isFree(owned, taken) || (next != null && cidr.overlaps(next))) {
            owned = new AddressRange(run.first.firstAddress(), run.last.lastAddress());
            pool.setRange(owned.firstToLast());
        } else {
            allowSpecialAddresses(pool.setCidr(cidr.toString()), run, cidr);
        }
        taken.put(owned.first(), owned);
        if (!isIpv4) {
            pool.setPrefixLength(run.first.length());
        }
        RadiusAttribute attribute = run.hints.attribute();
        if (attribute != null && attribute != RadiusAttribute.defaultFor(run.first.family(), run.first.length())) {
            pool.setRadiusAttribute(attribute.text());
        }
        if (!run.hints.targetSpace().equals(DEFAULT_SPACE)) {
            pool.setSpace(run.hints.targetSpace());
        }
        return pool.setDefaultTtlSeconds(LEASE_SECONDS).build();
    }

    private static long size(AddressRange ipv4) {
        return ipv4.last().lo() - ipv4.first().lo() + 1;
    }

    /** Makes a pool allocate the network, broadcast or gateway addresses that the run uses. */
    private static void allowSpecialAddresses(PoolSpec.Builder pool, Run run, Prefix cidr) {
        if (!run.first.isAddress()) {
            return;
        }
        boolean isIpv4 = cidr.family() == Family.IPV4;
        if (run.first.equals(cidr.firstAddress()) || (isIpv4 && run.last.equals(cidr.lastAddress()))) {
            pool.setAllAddresses(true);
        } else if (isIpv4 && run.first.lo() == cidr.lo() + 1) { // A range pool assumes no default gateway.
            Prefix lastHost = new Prefix(Family.IPV4, 0, cidr.lastAddress().lo() - 1, Family.IPV4.bits());
            pool.setRange(new AddressRange(run.first, lastHost).firstToLast());
        }
    }
}
