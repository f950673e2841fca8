package io.nexus.cli.transfer.validation;

import static io.nexus.cli.transfer.validation.RowParser.cell;

import io.nexus.api.service.pool.PoolSuggestions.Hints;
import io.nexus.cli.transfer.source.SourceLayout;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Chooses the pool of a row: the one that the row names, the one that {@code --pool} names, or the one with its address. */
final class RowPoolChooser {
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

    /** Returns the row's address space, unless that has no pools and {@code --space} names another. Empty means any. */
    private String space(SourceRow row) {
        return space(cell(row, "space"));
    }

    /** Like {@link #space(SourceRow)}, for the name that a file gives to an address space. */
    String space(String name) {
        String own = ForeignNames.toId(name);
        return pools.hasSpace(own) || settings.space().isEmpty() ? own : settings.space();
    }

    /** Describes a row for which {@link #resolve} has found no pool. */
    UncoveredAddress uncovered(SourceRow row, StatedAddress address, boolean isLease) {
        String space = space(row);
        Prefix network = address.network();
        String networkText = cell(row, "network");
        if (!networkText.isEmpty()) {
            Parsed<Prefix> parsed = AddressText.parseSubnet(networkText);
            network = parsed.isOk() && parsed.get().contains(address.first()) ? parsed.get() : network;
        }
        var hints = new Hints(space, ForeignNames.toId(cell(row, "pool_id")), address.length(), network, null);
        return new UncoveredAddress(
                row.position(), address.first(), sharedHints.computeIfAbsent(hints, same -> same), isLease);
    }
}
