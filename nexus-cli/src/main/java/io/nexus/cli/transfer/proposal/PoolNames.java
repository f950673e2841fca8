package io.nexus.cli.transfer.proposal;

import io.nexus.cli.transfer.GroupChange;
import io.nexus.cli.transfer.proposal.Part.Use;
import io.nexus.cli.transfer.validation.ImportFile;
import io.nexus.cli.transfer.validation.ImportMark;
import io.nexus.cli.transfer.validation.ImportPoolIndex;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.server.service.pool.NewPoolIds;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the ids of new pools, and the pool groups through which one name reaches all its pools. If {@code homes} needs two
 * pools, they are {@code homes-1} and {@code homes-2} in the group {@code homes}.
 */
final class PoolNames {
    private static final int IPV4_NEIGHBOUR_BITS = 12;
    private static final int PREFIX_NEIGHBOUR_BITS = 16;

    private final ImportPoolIndex directory;
    private final Map<String, String> nextPools;
    private final Set<String> notes;
    private final Map<Key, String> resolved = new HashMap<>();
    private final Set<String> taken = new HashSet<>();
    private final Set<String> givenNames = new HashSet<>();

    /** The subnet tells apart two networks for which the same name is derived. */
    private record Key(
            String space,
            String name,
            RadiusAttribute attribute,
            @Nullable Prefix subnet) {}

    PoolNames(ImportFile file, Set<String> notes) {
        this.directory = file.directory();
        this.nextPools = file.nextPools();
        this.notes = notes;
        file.networks().forEach(network -> givenNames.add(network.name()));
        file.uncovered().forEach(row -> givenNames.add(row.hints().poolName()));
    }

    /** Gives ascending parts usable names. The nameless parts of a subnet or neighbourhood are named after the first of them. */
    List<Part> name(String space, List<Part> parts) {
        List<Part> named = new ArrayList<>(parts.size());
        Part previous = null;
        for (Part part : parts) {
            if (!part.name().isEmpty()) {
                named.add(part.named(resolve(space, part)));
                continue;
            }
            boolean continues = previous != null
                    && previous.shape().equals(part.shape())
                    && Objects.equals(previous.subnet(), part.subnet())
                    && (part.subnet() != null
                            || AddressSet.areNear(
                                    previous.addresses(),
                                    part.addresses(),
                                    part.shape().length(),
                                    neighbourBits(part)));
            previous = part.named(previous != null && continues ? previous.name() : resolve(space, part));
            named.add(previous);
        }
        return named;
    }

    private static int neighbourBits(Part part) {
        return part.first().family() == Family.IPV4
                ? IPV4_NEIGHBOUR_BITS
                : part.shape().length() < part.first().length() ? PREFIX_NEIGHBOUR_BITS : PoolLayout.UNIT_BITS_MAX;
    }

    /** Returns the part's name, with a suffix if an operator's pool, another space or another kind of address has that id. */
    String resolve(String space, Part part) {
        String name = part.name();
        String base = name.isEmpty()
                ? NewPoolIds.derived(
                        AddressSet.widened(part.first(), part.shape().length()))
                : Character.isLetterOrDigit(name.charAt(0)) ? name : "pool" + name;
        Key key = new Key(space, base, part.shape().attribute(), name.isEmpty() ? part.subnet() : null);
        return resolved.computeIfAbsent(key, unused -> {
            String id = base;
            for (int suffix = 2;
                    !isUsable(id, key) || (suffix > 2 && givenNames.contains(id)) || !taken.add(id);
                    suffix++) {
                id = base + "-" + suffix;
            }
            if (!name.isEmpty() && !id.equals(name)) {
                notes.add("Warning: The id " + name + " is not available for " + part.addresses()
                        + ", so logins must name " + id + ".");
            }
            return id;
        });
    }

    private boolean isUsable(String id, Key key) {
        return !directory.has(id)
                || directory.members(id).stream()
                        .anyMatch(pool -> hasName(pool, id)
                                && pool.space().equals(key.space)
                                && pool.attribute() == key.attribute
                                && (key.subnet == null || pool.addresses().overlaps(key.subnet)));
    }

    private static boolean hasName(KnownPool pool, String name) {
        ImportMark mark = pool.mark();
        return mark != null && mark.name().equals(name);
    }

    /** Gives the new pools of one space their ids, and returns the changes to pool groups. */
    List<GroupChange> assign(Collection<PoolDraft> drafts) {
        Map<String, List<PoolDraft>> byName = new TreeMap<>();
        drafts.forEach(draft ->
                byName.computeIfAbsent(draft.name, unused -> new ArrayList<>()).add(draft));
        byName.forEach(this::assignIds);
        List<GroupChange> changes = new ArrayList<>();
        byName.forEach((name, own) -> {
            if (own.stream().allMatch(draft -> draft.parts.isEmpty())) {
                return;
            }
            List<String> wanted = reachedBy(name, own.get(0).shape.attribute(), byName);
            List<String> current = directory.groups().get(name);
            if (current != null) {
                Set<String> pools = new LinkedHashSet<>(current);
                drafts.stream()
                        .filter(draft ->
                                draft.existing != null && hasName(draft.existing, name) && !wanted.contains(draft.id))
                        .forEach(draft -> pools.remove(draft.id));
                pools.addAll(wanted);
                if (!pools.equals(Set.copyOf(current))) {
                    changes.add(new GroupChange(
                            name, current, List.copyOf(pools.size() == wanted.size() ? wanted : pools)));
                }
            } else if (!directory.has(name) && !wanted.contains(name)) {
                changes.add(new GroupChange(name, List.of(), wanted));
            } else if (!wanted.equals(List.of(name)) && own.stream().anyMatch(draft -> draft.isStated)) {
                notes.add("Warning: " + name
                        + " is already the id of one pool, so logins need a pool group to reach all its"
                        + " addresses. Create one with `nexus group create GROUP " + String.join(" ", wanted) + "`.");
            }
        });
        return changes;
    }

    private void assignIds(String name, List<PoolDraft> own) {
        // A guess leaves the file's name to a group, because the real bounds may need several pools.
        boolean isSole = own.size() == 1
                && !directory.has(name)
                && !nextPools.containsKey(name)
                && (own.get(0).isStated || !givenNames.contains(name));
        int suffix = 0;
        for (PoolDraft draft : own) {
            while (draft.id.isEmpty()) {
                suffix++;
                String id = isSole ? name : name + "-" + suffix;
                if (isSole || (!directory.has(id) && !givenNames.contains(id) && taken.add(id))) {
                    draft.id = id;
                }
            }
        }
    }

    /**
     * Returns the pools of a name and of the names that it overflows to. Stated pools displace guesses. Pools without a dynamic range
     * come first, because a node of release 0.2 asks the pools in order, even for a client with a reservation.
     */
    private List<String> reachedBy(String name, RadiusAttribute attribute, Map<String, List<PoolDraft>> byName) {
        List<String> ids = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (String next = name; next != null && seen.add(next); next = nextPools.get(next)) {
            List<PoolDraft> pools = byName.getOrDefault(next, List.of());
            if (pools.isEmpty()) {
                notes.add("Warning: Logins to " + name + " do not overflow to " + next
                        + ", which no import has created.");
            }
            boolean isStated = pools.stream().anyMatch(draft -> draft.isStated);
            pools.stream()
                    .filter(draft -> draft.isStated == isStated && draft.shape.attribute() == attribute)
                    .sorted(Comparator.comparing(draft -> draft.has(Use.DYNAMIC) || !draft.has(Use.FIXED)))
                    .forEach(draft -> ids.add(draft.id));
        }
        return ids;
    }
}
