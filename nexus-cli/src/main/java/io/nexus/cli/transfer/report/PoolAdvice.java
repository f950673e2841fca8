package io.nexus.cli.transfer.report;

import io.nexus.api.common.ShellWords;
import io.nexus.api.service.pool.PoolSuggestions;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.transfer.validation.ImportFile;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.cli.transfer.validation.UncoveredAddress;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;

/** Writes the commands that fit the cluster's pools to a file. The caller escapes the lines for the terminal. */
public final class PoolAdvice {
    private static final int COMMANDS_MAX = 1_000;

    private final ImportFile file;
    private final List<String> connection;

    /**
     * Prepares the advice for a file that has been read.
     *
     * @param connection the arguments with which each command reaches the same cluster
     */
    public PoolAdvice(ImportFile file, List<String> connection) {
        this.file = file;
        this.connection = connection;
    }

    /** Returns the lines that say how to create the missing pools, or none. */
    public List<String> missingPools() {
        List<UncoveredAddress> uncovered = file.uncovered();
        if (uncovered.isEmpty()) {
            return List.of();
        }
        PoolSuggestions suggestions = new PoolSuggestions(
                uncovered.stream()
                        .map(row -> new PoolSuggestions.Address(row.first(), row.hints(), row.isLease()))
                        .toList(),
                file.directory().all().stream()
                        .map(pool -> new PoolSuggestions.ExistingPool(pool.space(), pool.addresses()))
                        .toList(),
                file.directory()::has);
        List<String> lines = new ArrayList<>();
        lines.add("No pool contains " + uncovered.get(0).first().address() + " ("
                + uncovered.get(0).position() + ")"
                + (uncovered.size() > 1
                        ? " or the addresses of " + Plurals.count(uncovered.size() - 1, "other row")
                        : "")
                + ". These commands create pools that cover the file:");
        addCommands(lines, suggestions.commands());
        lines.add(
                "Nexus may allocate every address of a pool. Check the sizes, and add --gateway and --exclude as needed.");
        if (suggestions.hasGuessedLength()) {
            lines.add("The file does not state the length of its IPv6 prefixes. Check --prefix-length.");
        }
        if (uncovered.stream()
                .anyMatch(address -> !file.directory().hasSpace(address.hints().targetSpace())
                        && !address.hints().targetSpace().equals(KnownPool.DEFAULT_SPACE))) {
            lines.add("To use the pools of an existing address space instead, name it with --space.");
        }
        return lines;
    }

    /** Returns the lines that say how to exclude the addresses that the other system withholds, or none. */
    public List<String> withheldAddresses() {
        Map<String, NavigableSet<Prefix>> byPool = file.allocatableWithheld();
        if (byPool.isEmpty()) {
            return List.of();
        }
        List<List<String>> commands = new ArrayList<>();
        List<String> overfull = new ArrayList<>();
        for (KnownPool pool : file.directory().all()) {
            NavigableSet<Prefix> units = byPool.get(pool.id());
            if (units != null) {
                List<String> exclusions = new ArrayList<>(pool.spec().getExclusionsList());
                merged(units).forEach(range -> exclusions.add(range.toString()));
                if (exclusions.size() > PoolRules.EXCLUSIONS_MAX) {
                    overfull.add("Pool " + pool.id() + " would need " + exclusions.size()
                            + " exclusions, but the limit is " + PoolRules.EXCLUSIONS_MAX + ".");
                } else {
                    commands.add(List.of("pool", "update", pool.id(), "--exclude", String.join(",", exclusions)));
                }
            }
        }
        long count = byPool.values().stream().mapToLong(NavigableSet::size).sum();
        List<String> lines = new ArrayList<>();
        lines.add("Warning: Nexus may allocate " + Plurals.count(count, "address", "addresses")
                + " that the file marks as declined, abandoned or disabled."
                + (commands.isEmpty() ? "" : " To prevent that, run:"));
        addCommands(lines, commands);
        lines.addAll(overfull);
        return lines;
    }

    private static List<AddressRange> merged(NavigableSet<Prefix> units) {
        List<AddressRange> ranges = new ArrayList<>();
        for (Prefix unit : units) {
            AddressRange next = AddressRange.of(unit);
            int last = ranges.size() - 1;
            if (last >= 0 && follows(next.first(), ranges.get(last).last())) {
                ranges.set(last, ranges.get(last).span(next));
            } else {
                ranges.add(next);
            }
        }
        return ranges;
    }

    private static boolean follows(Prefix address, Prefix previous) {
        return address.lo() == previous.lo() + 1 && address.hi() == previous.hi() + (address.lo() == 0 ? 1 : 0);
    }

    private void addCommands(List<String> lines, List<List<String>> commands) {
        for (List<String> arguments : commands.subList(0, Math.min(commands.size(), COMMANDS_MAX))) {
            List<String> words = new ArrayList<>(arguments);
            words.addAll(connection);
            lines.add("  nexus " + ShellWords.join(words));
        }
        if (commands.size() > COMMANDS_MAX) {
            lines.add("Run these, and then the import again for the other "
                    + Plurals.count(commands.size() - COMMANDS_MAX, "command") + ".");
        }
    }
}
