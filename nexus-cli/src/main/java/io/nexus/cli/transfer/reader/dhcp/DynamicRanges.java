package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.NetworkFact;
import io.nexus.cli.transfer.source.NetworkFact.Kind;
import io.nexus.cli.transfer.source.PrefixUse;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.statemachine.model.Family;
import java.util.ArrayList;
import java.util.List;

/** Keeps the dynamic ranges of a configuration until its end, because a range's name and restrictions may follow it. */
final class DynamicRanges {
    private static final int RANGES_MAX = 200_000;
    private static final int WARNINGS_MAX = 20;

    private record Range(RowPosition position, String addresses, int unitLength, RangeScope scope) {}

    private final List<Range> ranges = new ArrayList<>();
    private final RowSink sink;
    private int warnings;

    DynamicRanges(RowSink sink) {
        this.sink = sink;
    }

    /** Adds a range of addresses, or of prefixes if {@code unitLength} is not 0. */
    void add(RowPosition position, String addresses, int unitLength, RangeScope scope) {
        if (ranges.size() == RANGES_MAX) {
            throw new InvalidFileException(position, "The file states more than 200,000 ranges. Split it.");
        }
        ranges.add(new Range(position, addresses, unitLength, scope));
    }

    /** Adds a range of prefixes that a DHCPv6 server delegates. */
    void addDelegated(RowPosition position, String addresses, int unitLength, RangeScope scope) {
        RangeScope own = new RangeScope(scope);
        own.prefixUse = PrefixUse.DELEGATED;
        add(position, addresses, unitLength, own);
    }

    /** Reports the ranges, and warns of the rules about their clients. */
    void finish() {
        ranges.forEach(this::report);
        if (warnings > WARNINGS_MAX) {
            sink.warning(
                    "The file has such rules for " + Plurals.count(warnings - WARNINGS_MAX, "further range") + ".");
        }
    }

    private void report(Range range) {
        RangeScope scope = range.scope;
        String restriction = scope.restriction();
        boolean isOpen = restriction.isEmpty();
        String name = isOpen ? scope.inheritedName() : "";
        if (range.unitLength > 0 && scope.name.isEmpty() && !name.isEmpty()) {
            name += "-pd"; // The addresses of the shared network have its plain name.
        }
        boolean hasPrefixes = range.unitLength > 0 && range.unitLength < Family.IPV6.bits();
        sink.network(new NetworkFact(
                range.position,
                isOpen ? Kind.RANGE : Kind.RESTRICTED,
                "",
                name,
                range.addresses,
                range.unitLength,
                hasPrefixes ? scope.prefixUse : PrefixUse.UNSTATED));
        String rule = isOpen ? scope.anyRule() : restriction;
        if (!rule.isEmpty() && ++warnings <= WARNINGS_MAX) {
            sink.warning(
                    "Nexus cannot enforce " + TerminalText.quote(rule) + " for the range " + range.addresses + " ("
                            + range.position + "). "
                            + (isOpen
                                    ? "Every request that names its pool may get an address of it."
                                    : "New pools leave its free addresses out. Give its clients reservations or their own pool."));
        }
    }
}
