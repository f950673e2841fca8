package io.nexus.cli.transfer.report;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.transfer.GroupChange;
import io.nexus.cli.transfer.PoolChanges;
import io.nexus.cli.transfer.PoolUpdate;
import io.nexus.cli.transfer.proposal.AddressSet;
import io.nexus.cli.transfer.proposal.PoolProposal;
import io.nexus.cli.transfer.validation.ImportFile;
import io.nexus.cli.transfer.validation.ImportMark;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.cli.transfer.validation.UncoveredAddress;
import io.nexus.cluster.common.ShellWords;
import io.nexus.server.service.pool.PoolSuggestions;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the commands that fit the cluster's pools to a file. The caller escapes the lines for the terminal. */
public final class PoolAdvice {
    private static final int COMMANDS_MAX = 1_000;
    private static final int LISTED_GUESSES_MAX = 4;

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
    public List<String> missingPools(PoolProposal proposal) {
        if (proposal.pools().isEmpty()) {
            return proposal.notes();
        }
        List<UncoveredAddress> uncovered = file.uncovered();
        List<String> lines = new ArrayList<>();
        lines.add(
                uncovered.isEmpty()
                        ? "The file has dynamic ranges that no pool contains. These commands create pools for them:"
                        : "No pool contains " + uncovered.get(0).first().address() + " ("
                                + uncovered.get(0).position() + ")"
                                + (uncovered.size() > 1
                                        ? " or the addresses of " + Plurals.count(uncovered.size() - 1, "other row")
                                        : "")
                                + ". These commands create pools that cover the file:");
        addCommands(
                lines,
                Stream.concat(
                                proposal.pools().stream().map(PoolSuggestions::command),
                                groupCommands(proposal.changes()))
                        .toList());
        lines.addAll(proposal.notes());
        lines.add("Add --create-pools to let the import create the pools. Without --apply, it lists them all.");
        return lines;
    }

    /** Returns the lines that list every change of {@code --create-pools}, or none. */
    public List<String> createdPools(PoolProposal proposal, boolean isApplied) {
        List<String> lines = new ArrayList<>();
        Map<String, List<PoolSpec>> guesses = largeGuesses(proposal);
        if (!proposal.pools().isEmpty()) {
            lines.add((isApplied ? "The import created " : "With --apply, the import creates ")
                    + Plurals.count(proposal.pools().size(), "pool") + ", equivalent to:");
            proposal.pools().stream()
                    .filter(pool -> !guesses.containsKey(guessedName(pool)))
                    .forEach(pool -> lines.add(line(PoolSuggestions.command(pool))));
            guesses.forEach((name, pools) ->
                    lines.add("  " + pools.size() + " guessed pools for the addresses in use, from "
                            + KnownPool.of(pools.get(0)).addresses().first().address() + " to "
                            + KnownPool.of(pools.get(pools.size() - 1))
                                    .addresses()
                                    .last()
                                    .address() + ", in the pool group " + name));
        }
        PoolChanges all = proposal.changes();
        PoolChanges changes = new PoolChanges(
                all.beforeRows(),
                all.afterRows(),
                all.groups().stream()
                        .filter(group -> !guesses.containsKey(group.id()))
                        .toList());
        if (!changes.equals(PoolChanges.NONE)) {
            lines.add(isApplied ? "The import made these changes:" : "With --apply, the import makes these changes:");
            Stream.concat(changes.beforeRows().stream(), changes.afterRows().stream())
                    .map(PoolUpdate::to)
                    .forEach(pool -> lines.add("  Pool " + pool.getId() + " has the range " + pool.getRange()
                            + (pool.getExclusionsCount() == 0
                                    ? ""
                                    : " without " + String.join(",", pool.getExclusionsList()))
                            + (pool.getOnRequestCount() == 0
                                    ? ""
                                    : ", with " + String.join(",", pool.getOnRequestList()) + " only on request")
                            + "."));
            changes.beforeRows().stream()
                    .filter(update -> update.fields().contains("radius_attribute"))
                    .map(PoolUpdate::to)
                    .forEach(pool -> lines.add("  Pool " + pool.getId() + " has the RADIUS attribute "
                            + (pool.getRadiusAttribute().isEmpty() ? "of its prefix length" : pool.getRadiusAttribute())
                            + "."));
            groupCommands(changes).forEach(command -> lines.add(line(command)));
        }
        lines.addAll(proposal.notes());
        return lines;
    }

    /** Returns the guessed pools of each pool group that has too many of them to list. */
    private static Map<String, List<PoolSpec>> largeGuesses(PoolProposal proposal) {
        Map<String, List<PoolSpec>> byName =
                proposal.pools().stream().collect(Collectors.groupingBy(PoolAdvice::guessedName));
        Map<String, List<PoolSpec>> large = new TreeMap<>();
        for (GroupChange group : proposal.changes().groups()) {
            List<PoolSpec> pools = byName.getOrDefault(group.id(), List.of());
            if (pools.size() > LISTED_GUESSES_MAX
                    && pools.stream()
                            .map(PoolSpec::getId)
                            .collect(Collectors.toSet())
                            .equals(Set.copyOf(group.pools()))) {
                large.put(group.id(), pools);
            }
        }
        return large;
    }

    private static String guessedName(PoolSpec pool) {
        ImportMark mark = ImportMark.of(pool);
        return mark == null || mark.isStated() ? "" : mark.name();
    }

    private static Stream<String> groupCommands(PoolChanges changes) {
        return changes.groups().stream()
                .map(group -> (group.isNew() ? "nexus group create " : "nexus group update ")
                        + ShellWords.join(Stream.concat(Stream.of(group.id()), group.pools().stream())
                                .toList()));
    }

    /** Returns warnings about the gateways and withheld addresses of the file that Nexus may allocate, with the remedy. */
    public List<String> unprotectedAddresses() {
        Map<String, NavigableSet<Prefix>> withheld = file.allocatableWithheld();
        Map<String, List<Prefix>> gateways = file.allocatableGateways();
        List<String> lines = new ArrayList<>();
        gateways.entrySet().stream()
                .limit(COMMANDS_MAX)
                .forEach(entry -> lines.add("Warning: Pool " + entry.getKey() + " may allocate "
                        + entry.getValue().get(0).address()
                        + (entry.getValue().size() > 1
                                ? " and "
                                        + Plurals.count(entry.getValue().size() - 1, "other address", "other addresses")
                                : "")
                        + ", which the file states as a default gateway."));
        if (!withheld.isEmpty()) {
            long count =
                    withheld.values().stream().mapToLong(NavigableSet::size).sum();
            lines.add("Warning: Nexus may allocate " + Plurals.count(count, "address", "addresses")
                    + " that the file marks as declined, abandoned or disabled.");
        }
        List<String> commands = new ArrayList<>();
        List<String> overfull = new ArrayList<>();
        for (KnownPool pool : file.directory().all()) {
            List<String> options = protectingOptions(
                    pool,
                    gateways.getOrDefault(pool.id(), List.of()),
                    withheld.getOrDefault(pool.id(), Collections.emptyNavigableSet()),
                    overfull);
            if (!options.isEmpty()) {
                commands.add("nexus pool update "
                        + ShellWords.join(Stream.concat(Stream.of(pool.id()), options.stream())
                                .toList()));
            }
        }
        if (!commands.isEmpty()) {
            lines.add(lines.remove(lines.size() - 1) + " To prevent that, run:");
        }
        addCommands(lines, commands);
        lines.addAll(overfull);
        return lines;
    }

    /**
     * Returns the options of the {@code pool update} that protects the addresses.
     *
     * @param overfull receives a sentence if the pool would need too many exclusions
     */
    private static List<String> protectingOptions(
            KnownPool pool, List<Prefix> gateways, Set<Prefix> withheld, List<String> overfull) {
        List<String> options = new ArrayList<>();
        AddressSet excluded = new AddressSet();
        withheld.forEach(unit -> excluded.add(AddressRange.of(unit)));
        for (Prefix gateway : gateways) {
            if (options.isEmpty() && pool.spec().getGateway().isEmpty() && pool.unitLength() == gateway.length()) {
                options.addAll(List.of("--gateway", gateway.address()));
            } else {
                excluded.add(AddressRange.of(pool.unitContaining(gateway)));
            }
        }
        if (excluded.ranges().isEmpty()) {
            return options;
        }
        List<String> exclusions = new ArrayList<>(pool.spec().getExclusionsList());
        excluded.ranges().forEach(range -> exclusions.add(range.toString()));
        if (exclusions.size() > PoolRules.EXCLUSIONS_MAX) {
            overfull.add("Pool " + pool.id() + " would need " + exclusions.size() + " exclusions, but the limit is "
                    + PoolRules.EXCLUSIONS_MAX + ".");
        } else {
            options.addAll(List.of("--exclude", String.join(",", exclusions)));
        }
        return options;
    }

    private String line(String command) {
        return "  " + command + (connection.isEmpty() ? "" : " " + ShellWords.join(connection));
    }

    private void addCommands(List<String> lines, List<String> commands) {
        commands.stream().limit(COMMANDS_MAX).forEach(command -> lines.add(line(command)));
        if (commands.size() > COMMANDS_MAX) {
            lines.add("Run these, and then the import again for the other "
                    + Plurals.count(commands.size() - COMMANDS_MAX, "command") + ".");
        }
    }
}
