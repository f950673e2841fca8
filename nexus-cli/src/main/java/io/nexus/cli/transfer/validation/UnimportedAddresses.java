package io.nexus.cli.transfer.validation;

import io.nexus.api.v1.AllocType;
import io.nexus.cli.transfer.ImportRow;
import io.nexus.cli.transfer.ReservedRow;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.validation.AddressMentions.Mention;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes the warnings about addresses that occur outside the imported rows and that a pool may allocate. */
final class UnimportedAddresses {
    private static final int PLACES_MAX = 20;
    private static final int EXAMPLES_MAX = 3;

    private record Finding(Prefix address, Mention mention) {
        RowPosition position() {
            return mention.position;
        }
    }

    private UnimportedAddresses() {}

    /**
     * Returns one sentence for each place, judged by the pools that are known now.
     *
     * @param space the address space of the import, or empty for all
     */
    static List<String> warnings(AddressMentions mentions, ImportPoolIndex pools, String space, ValidRows valid) {
        Map<Prefix, List<Finding>> byUnit = new HashMap<>();
        mentions.remaining().forEach((address, list) -> {
            for (Mention mention : list) {
                Prefix unit = allocatable(address, mention.length, pools, space);
                if (unit != null) {
                    byUnit.computeIfAbsent(unit, unused -> new ArrayList<>(1)).add(new Finding(address, mention));
                }
            }
        });
        for (ImportRow row : valid.allocations()) {
            if (row.type() == AllocType.ALLOC_TYPE_PERMANENT) {
                byUnit.remove(row.prefix());
            } else if (byUnit.containsKey(row.prefix())) { // A row may name its prefix by an address inside it.
                byUnit.get(row.prefix())
                        .removeIf(finding -> finding.position().equals(row.position())
                                || finding.mention().place.startsWith(RowSink.SESSIONS_PLACE));
            }
        }
        for (ReservedRow row : valid.reservations()) {
            byUnit.remove(row.unit().prefix());
        }

        Map<String, Map<Prefix, Finding>> byPlace = new LinkedHashMap<>();
        byUnit.values().stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(
                                (Finding finding) -> finding.position().file())
                        .thenComparingLong(finding -> finding.position().line())
                        .thenComparing(Finding::address))
                .forEach(finding -> {
                    String place = finding.mention().place;
                    String shown = byPlace.size() < PLACES_MAX || byPlace.containsKey(place) ? place : "";
                    byPlace.computeIfAbsent(shown, unused -> new LinkedHashMap<>())
                            .putIfAbsent(finding.address(), finding);
                });
        List<String> warnings = new ArrayList<>();
        byPlace.forEach((place, findings) -> warnings.add(sentence(place, findings)));
        if (mentions.isIncomplete()) {
            warnings.add("The input names more than " + AddressMentions.MENTIONS_MAX
                    + " addresses outside the imported rows, and not all were compared with the pools.");
        }
        return warnings;
    }

    /**
     * Returns a unit that a pool may allocate and that overlaps the address or prefix, or null. A prefix that contains a
     * whole pool, such as the pool's own CIDR, describes the network and has no holder.
     */
    private static @Nullable Prefix allocatable(Prefix address, int length, ImportPoolIndex pools, String space) {
        Prefix masked = Prefix.masked(address.family(), address.hi(), address.lo(), length);
        Prefix stated = masked.firstAddress().equals(address) ? masked : address;
        for (Prefix end : List.of(stated.lastAddress(), address)) {
            for (KnownPool pool : pools.containing(end, space)) {
                boolean isNetwork = stated.length() < pool.unitLength()
                        && stated.contains(pool.addresses().coveringPrefix());
                if (!isNetwork && !pool.withholds(pool.unitContaining(end))) {
                    return pool.unitContaining(end);
                }
            }
        }
        return null;
    }

    private static String sentence(String place, Map<Prefix, Finding> findings) {
        int count = findings.size();
        String examples = findings.values().stream()
                .limit(EXAMPLES_MAX)
                .map(finding -> finding.address().address()
                        + (finding.mention().length < finding.address().length() ? "/" + finding.mention().length : "")
                        + " (" + finding.position() + ")")
                .collect(Collectors.joining(", "));
        return (count == 1 ? "1 pool address" : count + " pool addresses") + " in "
                + (place.isEmpty() ? "text outside the imported rows" : place) + (count == 1 ? " was" : " were")
                + " not imported: " + examples + (count > EXAMPLES_MAX ? ", ..." : ".")
                + " Import, reserve or exclude any that is in use, or Nexus may give it to another subscriber.";
    }
}
