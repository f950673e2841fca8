package io.nexus.cli.transfer.validation;

import static io.nexus.cli.transfer.validation.RowParser.cell;

import io.nexus.cli.transfer.source.SourceLayout;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.cli.transfer.validation.UncoveredAddress.Hints;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Chooses the pool of a row: the one that the row names, the one that {@code --pool} names, or the one with its address. */
final class RowPoolChooser {
    private static final int LINK_PREFIX_LENGTH = 64;

    private final ImportPoolIndex pools;
    private final ImportFile.Settings settings;
    private final Map<Hints, Hints> sharedHints = new HashMap<>();
    private boolean hasSpaceColumn;

    RowPoolChooser(ImportPoolIndex pools, ImportFile.Settings settings) {
        this.pools = pools;
        this.settings = settings;
    }

    /** Notes the columns of the following rows. With a column for the space, an empty cell prefers the default space. */
    void setLayout(SourceLayout layout) {
        hasSpaceColumn = layout.usedColumns().containsKey("space");
    }

    /**
     * Returns the pool, or null if nothing names one and none contains the address.
     *
     * @param hasForeignNames whether the row's pool name counts only if that pool contains the address
     */
    @Nullable
    KnownPool resolve(SourceRow row, Prefix address, boolean hasForeignNames) {
        KnownPool other = poolOfOtherAddress(row, address);
        if (other != null) {
            return pools.onlyContaining(address, other.space());
        }
        String name = cell(row, "pool_id");
        if (!name.isEmpty() && !hasForeignNames) {
            return pools.named(name, address);
        }
        String space = space(row);
        KnownPool named = name.isEmpty() ? null : pools.namedContaining(name, address);
        if (named != null && (space.isEmpty() || space.equals(named.space()))) {
            return named;
        }
        if (!settings.poolId().isEmpty()) {
            return pools.named(settings.poolId(), address);
        }
        List<KnownPool> inDefault =
                space.isEmpty() && hasSpaceColumn ? pools.containing(address, KnownPool.DEFAULT_SPACE) : List.of();
        return inDefault.size() == 1 ? inDefault.get(0) : pools.onlyContaining(address, space);
    }

    /**
     * Returns the pool that a row of a dual-stack table names for another of its addresses, or null. For example, a row
     * names the IPv4 pool and also has a prefix, which then belongs to a pool of the same address space.
     */
    private @Nullable KnownPool poolOfOtherAddress(SourceRow row, Prefix address) {
        if (row.addressColumn().isEmpty()) {
            return null;
        }
        String own = cell(row, "pool_id");
        String name =
                own.isEmpty() || (!pools.has(own) && row.guessedFields().contains("pool_id")) ? settings.poolId() : own;
        List<KnownPool> members = pools.members(name);
        // A row can have an IPv6 address and IPv6 prefixes from different pools.
        boolean isForAddress = members.stream()
                .anyMatch(pool -> pool.contains(address)
                        || (address.family() == Family.IPV4
                                && pool.addresses().first().family() == Family.IPV4));
        return members.isEmpty() || isForAddress ? null : members.get(0);
    }

    /** Returns the row's address space, unless that has no pools and {@code --space} names another. Empty means any. */
    private String space(SourceRow row) {
        String space = space(cell(row, "space"));
        // A guessed column that names a Nexus pool keeps the row in that pool's space.
        String name = cell(row, "pool_id");
        List<KnownPool> named = space.isEmpty() && row.guessedFields().contains("pool_id")
                ? pools.members(pools.has(name) ? name : ForeignNames.toId(name))
                : List.of();
        return named.isEmpty() ? space : named.get(0).space();
    }

    /** Returns whether a guessed column names a pool that does not exist, and nothing else says where the row belongs. */
    boolean hasUnknownPoolName(SourceRow row) {
        String name = cell(row, "pool_id");
        return row.guessedFields().contains("pool_id")
                && !name.isEmpty()
                && !pools.has(name)
                && !pools.has(ForeignNames.toId(name))
                && settings.poolId().isEmpty()
                && space(row).isEmpty();
    }

    /** Like {@link #space(SourceRow)}, for the name that a file gives to an address space. */
    String space(String name) {
        String own = ForeignNames.toId(name);
        return pools.hasSpace(own) || settings.space().isEmpty() ? own : settings.space();
    }

    /** Returns whether any pool contains the address. */
    boolean hasPoolFor(Prefix address) {
        return !pools.containing(address, settings.space()).isEmpty();
    }

    /**
     * Describes a row that needs a pool.
     *
     * @param around the pool of an earlier import that contains the address, or null
     */
    UncoveredAddress uncovered(SourceRow row, StatedAddress address, boolean isLease, @Nullable KnownPool around) {
        KnownPool other = poolOfOtherAddress(row, address.first());
        String space = other != null ? other.space() : space(row);
        if (around != null && !around.space().equals(KnownPool.DEFAULT_SPACE)) {
            space = around.space();
        }
        String name = other != null ? "" : ForeignNames.toId(cell(row, "pool_id"));
        Prefix network = address.network();
        String networkText = cell(row, "network");
        if (!networkText.isEmpty()) {
            Parsed<Prefix> parsed = AddressText.parseSubnet(networkText);
            network = parsed.isOk() && parsed.get().contains(address.first()) ? parsed.get() : network;
        }
        // In a link's subnet, 2001:db8::/127 is one address and not a delegated prefix of unknown length.
        boolean isHost = address.length() == 0 && network != null && network.length() >= LINK_PREFIX_LENGTH;
        int length =
                around != null ? around.unitLength() : isHost ? address.first().length() : address.length();
        var hints = new Hints(space, name, length, network, row.prefixUse().attribute());
        return new UncoveredAddress(
                row.position(), address.first(), sharedHints.computeIfAbsent(hints, same -> same), isLease);
    }
}
