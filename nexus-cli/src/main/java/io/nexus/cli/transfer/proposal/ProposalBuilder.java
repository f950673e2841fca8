package io.nexus.cli.transfer.proposal;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.PoolChanges;
import io.nexus.cli.transfer.PoolContents;
import io.nexus.cli.transfer.PoolUpdate;
import io.nexus.cli.transfer.proposal.Part.Use;
import io.nexus.cli.transfer.validation.ImportFile;
import io.nexus.cli.transfer.validation.ImportMark;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.cli.transfer.validation.StatedNetwork;
import io.nexus.cli.transfer.validation.UncoveredAddress;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Plans each address space of a file, and collects the differences from the cluster in a {@link PoolProposal}. */
final class ProposalBuilder {
    private static final int EXAMPLES_MAX = 5;

    private final ImportFile file;
    private final Function<String, PoolContents> contents;
    private final List<PoolSpec> pools = new ArrayList<>();
    private final PoolChanges changes = new PoolChanges(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    private final Set<String> notes = new LinkedHashSet<>();
    private final PoolNames names;

    ProposalBuilder(ImportFile file, Function<String, PoolContents> contents) {
        this.file = file;
        this.contents = contents;
        this.names = new PoolNames(file, notes);
    }

    PoolProposal build() {
        Map<String, List<UncoveredAddress>> rows =
                file.uncovered().stream().collect(groupingBy(row -> row.hints().targetSpace()));
        Map<String, List<StatedNetwork>> networks = file.hasChosenPool()
                ? Map.of()
                : file.networks().stream().collect(groupingBy(StatedNetwork::targetSpace));
        Set<String> spaces = new TreeSet<>(rows.keySet());
        spaces.addAll(networks.keySet());
        spaces.forEach(
                space -> plan(space, rows.getOrDefault(space, List.of()), networks.getOrDefault(space, List.of())));
        if (rows.keySet().stream()
                .anyMatch(space -> !file.directory().hasSpace(space) && !space.equals(KnownPool.DEFAULT_SPACE))) {
            notes.add("To use the pools of an existing address space instead, name it with --space.");
        }
        return new PoolProposal(pools, changes, List.copyOf(notes));
    }

    private void plan(String space, List<UncoveredAddress> rows, List<StatedNetwork> facts) {
        // An overlap with a pool of any space would make rows without a space ambiguous.
        boolean isAnySpace = rows.stream().allMatch(row -> row.hints().space().isEmpty())
                && facts.stream().allMatch(fact -> fact.space().isEmpty());
        SpaceNetworks networks = new SpaceNetworks(facts);
        List<KnownPool> inSpace = file.directory().all().stream()
                .filter(pool -> pool.space().equals(space))
                .toList();
        List<PoolDraft> earlier = new ArrayList<>();
        AddressSet foreign = new AddressSet();
        AddressSet guesses = new AddressSet();
        for (KnownPool pool : isAnySpace ? file.directory().all() : inSpace) {
            ImportMark mark = pool.mark();
            if (mark != null && pool.space().equals(space) && file.mayRevise(pool)) {
                earlier.add(new PoolDraft(pool, mark, () -> contents.apply(pool.id())));
            } else {
                foreign.add(pool.addresses());
                if (mark != null && !mark.isStated() && pool.space().equals(space)) {
                    guesses.add(pool.addresses());
                }
            }
        }
        if (networks.ranges().stream().anyMatch(range -> guesses.overlaps(range.addresses()))) {
            notes.add("Warning: The file has the bounds of a guessed pool. Add --create-pools to correct the guess.");
        }
        networks.ranges().stream()
                .filter(range -> file.createsPools()
                        && !range.name().isEmpty()
                        && !file.directory().has(range.name())
                        && foreign.overlaps(range.addresses()))
                .forEach(
                        range -> notes.add(
                                "Warning: Logins to " + range.name()
                                        + " do not reach its addresses in the pools that an operator has made or changed. Add those pools to a pool group of that name."));

        AddressSet withheld = new AddressSet();
        networks.withheld().forEach(withheld::add);
        file.withheld().forEach(address -> withheld.add(AddressRange.of(address)));
        AddressSet blocked = WithheldRecord.read(inSpace);
        List<AddressRange> unrecorded = withheld.ranges().stream()
                .flatMap(range -> blocked.gapsIn(range).stream())
                .toList();
        unrecorded.forEach(blocked::add);
        networks.infrastructure().forEach(address -> blocked.add(AddressRange.of(address)));

        PoolLayout layout =
                new PoolLayout(earlier, networks, foreign, file.directory().groups());
        new SpacePlanner(space, networks, rows, names, notes).plan(layout, foreign, blocked);
        changes.groups().addAll(names.assign(layout.drafts()));
        Collection<AddressRange> left = WithheldRecord.write(unrecorded, layout.drafts());
        if (!left.isEmpty() && !layout.drafts().isEmpty()) {
            notes.add("Warning: The pools have no room to record that " + examples(left)
                    + " must stay unused. Import this file again after any other whose ranges contain them.");
        }
        layout.drafts().forEach(draft -> add(space, draft, blocked, networks));
        describe(layout);
    }

    private void add(String space, PoolDraft draft, AddressSet blocked, SpaceNetworks networks) {
        AddressSet members = draft.members(blocked);
        AddressSet withLeases = draft.withNewLeases(members);
        if (members.ranges().isEmpty()) { // The cluster refuses a pool that excludes all its addresses.
            notes.add("Warning: Pool " + draft.id + " has only routed, restricted or withheld addresses (" + draft.span
                    + "). Keep newcomers out with `nexus pool update " + draft.id + " --drain`.");
            members = withLeases;
            if (members.ranges().isEmpty()) {
                return;
            }
        }
        AddressSet dynamic = draft.dynamicMembers();
        PoolSpec forRows = draft.build(space, withLeases, dynamic, networks);
        if (draft.existing == null) {
            pools.add(forRows);
        } else if (!draft.existing.spec().equals(forRows)) {
            changes.beforeRows().add(new PoolUpdate(draft.existing.spec(), forRows));
        }
        PoolSpec last = draft.build(space, members, dynamic, networks);
        if (!last.equals(forRows)) {
            changes.afterRows().add(new PoolUpdate(forRows, last));
        }
    }

    private void describe(PoolLayout layout) {
        layout.unreachable().stream()
                .collect(groupingBy(Part::name, TreeMap::new, mapping(Part::addresses, toList())))
                .forEach((name, ranges) -> notes.add("Warning: Logins to " + name + " do not reach " + examples(ranges)
                        + ", because an earlier import put a pool of another name or kind there."
                        + " Delete that pool, and import this file first."));
        layout.acrossSubnets()
                .forEach(
                        id -> notes.add(
                                "Warning: Pool " + id
                                        + " of an earlier import reaches beyond a subnet of this file, so it cannot have that subnet's default gateway. Delete that pool, and import this file first."));
        AddressSet guessed = new AddressSet();
        AddressSet fixed = new AddressSet();
        layout.drafts().stream()
                .filter(draft -> !draft.isStated && draft.existing == null)
                .forEach(draft -> (draft.has(Use.LEASED) ? guessed : fixed).add(draft.span));
        if (!guessed.ranges().isEmpty()) {
            notes.add("Warning: The file gives no bounds for " + examples(guessed.ranges())
                    + ", so the range is a guess: it has only the addresses in use, and none for newcomers. To correct it, import"
                    + " the pool table or the configuration with --create-pools.");
            layout.drafts().stream()
                    .filter(draft ->
                            guessed.overlaps(draft.span) && draft.span.first().family() == Family.IPV4)
                    .findFirst()
                    .ifPresent(draft -> notes.add("Without such a file, import one with the line `/ip pool add name="
                            + draft.name + " ranges=FIRST-LAST`."));
        }
        if (!fixed.ranges().isEmpty()) {
            notes.add("The file gives no bounds for " + examples(fixed.ranges())
                    + ", so the range is a guess: it has only the fixed addresses.");
            if (layout.drafts().stream().anyMatch(draft -> draft.has(Use.DYNAMIC))) {
                notes.add("Warning: A login finds the fixed address in " + examples(fixed.ranges())
                        + " only if its reply has the address, or if it names a pool group with that pool.");
            }
        }
    }

    private static String examples(Collection<AddressRange> ranges) {
        return ranges.stream().limit(EXAMPLES_MAX).map(AddressRange::toString).collect(joining(", "))
                + (ranges.size() > EXAMPLES_MAX ? " and " + (ranges.size() - EXAMPLES_MAX) + " more" : "");
    }
}
