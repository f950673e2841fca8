package io.nexus.cli.transfer.proposal;

import static java.util.stream.Collectors.groupingBy;

import io.nexus.api.service.pool.NewPoolIds;
import io.nexus.api.service.pool.PoolSuggestions;
import io.nexus.api.service.pool.PoolSuggestions.ExistingPool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.validation.ImportFile;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.cli.transfer.validation.StatedNetwork;
import io.nexus.cli.transfer.validation.UncoveredAddress;
import io.nexus.statemachine.model.AddressRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * The pools that a file needs and the cluster lacks. If the file states subnets or dynamic ranges, the pools allocate
 * only those ranges and the addresses of rows. Otherwise {@link PoolSuggestions} guesses their sizes.
 *
 * @param notes sentences that say what the operator should check
 */
public record PoolProposal(List<PoolSpec> pools, List<String> notes) {
    public static final PoolProposal NONE = new PoolProposal(List.of(), List.of());

    /** Proposes pools for a file that has been read. */
    public static PoolProposal of(ImportFile file) {
        Map<String, List<UncoveredAddress>> rows =
                file.uncovered().stream().collect(groupingBy(row -> row.hints().targetSpace()));
        Map<String, List<StatedNetwork>> networks = file.hasChosenPool()
                ? Map.of()
                : file.networks().stream().collect(groupingBy(StatedNetwork::targetSpace));
        if (rows.isEmpty() && networks.isEmpty()) {
            return NONE;
        }
        Set<String> spaces = new TreeSet<>(rows.keySet());
        spaces.addAll(networks.keySet());

        NewPoolIds ids = new NewPoolIds(file.directory()::has);
        Set<String> notes = new LinkedHashSet<>();
        AddressSet withheld = new AddressSet();
        file.withheld().forEach(address -> withheld.add(new AddressRange(address, address)));
        Map<String, SpacePlanner> planners = new HashMap<>();
        List<PoolSpec> pools = new ArrayList<>();
        List<UncoveredAddress> remaining = new ArrayList<>();
        for (String space : spaces) {
            List<UncoveredAddress> ownRows = rows.getOrDefault(space, List.of());
            List<StatedNetwork> ownNetworks = networks.getOrDefault(space, List.of());
            // An overlap with a pool of any space would make rows without a space ambiguous.
            boolean isAnySpace = ownRows.stream()
                            .allMatch(row -> row.hints().space().isEmpty())
                    && ownNetworks.stream().allMatch(network -> network.space().isEmpty());
            AddressSet owned = new AddressSet();
            file.directory().all().stream()
                    .filter(pool -> isAnySpace || pool.space().equals(space))
                    .forEach(pool -> owned.add(pool.addresses()));
            SpacePlanner planner =
                    new SpacePlanner(space, new SpaceNetworks(ownNetworks), ownRows, owned, withheld, ids, notes);
            planners.put(space, planner);
            pools.addAll(planner.statedPools(remaining));
        }

        PoolSuggestions guessed = guess(file, remaining, pools, ids);
        guessed.pools().forEach(pool -> ids.reserve(pool.getId()));
        for (PoolSpec pool : guessed.pools()) {
            String space = pool.getSpace().isEmpty() ? KnownPool.DEFAULT_SPACE : pool.getSpace();
            pools.addAll(Objects.requireNonNull(planners.get(space)).restrict(pool));
        }
        if (!remaining.isEmpty()) {
            notes.add("Nexus may allocate every address of a pool. Check the sizes, and add --gateway and --exclude as"
                    + " needed.");
        }
        if (guessed.hasGuessedLength()) {
            notes.add("The file does not state the length of its IPv6 prefixes. Check --prefix-length.");
        }
        if (rows.keySet().stream()
                .anyMatch(space -> !file.directory().hasSpace(space) && !space.equals(KnownPool.DEFAULT_SPACE))) {
            notes.add("To use the pools of an existing address space instead, name it with --space.");
        }
        return new PoolProposal(pools, List.copyOf(notes));
    }

    private static PoolSuggestions guess(
            ImportFile file, List<UncoveredAddress> rows, List<PoolSpec> stated, NewPoolIds ids) {
        List<KnownPool> others = new ArrayList<>(file.directory().all());
        stated.forEach(pool -> others.add(KnownPool.of(pool)));
        return new PoolSuggestions(
                rows.stream()
                        .map(row -> new PoolSuggestions.Address(row.first(), row.hints(), row.isLease()))
                        .toList(),
                others.stream()
                        .map(pool -> new ExistingPool(pool.space(), pool.addresses()))
                        .toList(),
                ids::isTaken);
    }
}
