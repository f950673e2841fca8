package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.NetworkFact;
import io.nexus.cli.transfer.source.NetworkFact.Kind;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import java.util.List;

/** Reports the subnets, dynamic ranges and default gateways of {@code dhcpd.conf}. */
final class DhcpdNetworks {
    private DhcpdNetworks() {}

    /** Returns whether the statement was reported in full. */
    static boolean report(DhcpdStatement statement, RangeScope scope, DynamicRanges ranges, RowSink sink) {
        RowPosition position = statement.position();
        List<String> operands = statement.operands();
        switch (statement.keyword(0)) {
            case "subnet" -> {
                Parsed<Prefix> mask = AddressText.parseAddress(statement.word(3));
                if (!mask.isOk() || mask.get().family() != Family.IPV4) {
                    return false;
                }
                int length = Integer.bitCount((int) mask.get().lo());
                sink.network(NetworkFact.of(position, Kind.SUBNET, statement.word(1) + "/" + length));
            }
            case "subnet6" -> sink.network(NetworkFact.of(position, Kind.SUBNET, String.join("", operands)));
            case "range", "range6" -> {
                List<String> ends = operands.stream()
                        .filter(word -> !word.equalsIgnoreCase("dynamic-bootp") && !word.equalsIgnoreCase("temporary"))
                        .toList();
                boolean isPrefix = ends.stream().anyMatch(word -> word.contains("/"));
                if (ends.isEmpty() || (!isPrefix && ends.size() > 2)) {
                    return false;
                }
                String range = isPrefix ? String.join("", ends) : range(ends, statement.keyword(0));
                ranges.add(position, range, 0, scope);
            }
            case "prefix6" -> {
                return reportDelegation(statement, scope, ranges);
            }
            case "option" -> {
                if (!statement.keyword(1).equals("routers") || operands.size() < 2) {
                    return false;
                }
                List<String> routers = operands.subList(1, operands.size());
                if (!routers.stream()
                        .allMatch(word -> AddressText.parseAddress(word).isOk())) {
                    return false;
                }
                routers.forEach(router -> sink.network(NetworkFact.of(position, Kind.GATEWAY, router)));
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Joins two ends, which dhcpd accepts in either order. One address in {@code range6} stands for its /64. */
    private static String range(List<String> ends, String keyword) {
        if (ends.size() == 1) {
            return keyword.equals("range6") ? ends.get(0) + "/64" : ends.get(0);
        }
        Parsed<Prefix> first = AddressText.parseAddress(ends.get(0));
        Parsed<Prefix> last = AddressText.parseAddress(ends.get(1));
        boolean isReversed = first.isOk() && last.isOk() && first.get().compareTo(last.get()) > 0;
        return isReversed ? ends.get(1) + "-" + ends.get(0) : String.join("-", ends);
    }

    /** Reports {@code prefix6 FIRST LAST /LENGTH}, in which LAST is the start of the last delegated prefix. */
    private static boolean reportDelegation(DhcpdStatement statement, RangeScope scope, DynamicRanges ranges) {
        String[] parts = String.join(" ", statement.operands()).split("[ /]++", -1);
        if (parts.length != 3 || !parts[2].matches("[1-9][0-9]{0,2}")) {
            return false;
        }
        String range = parts[0] + "-" + parts[1];
        ranges.addDelegated(statement.position(), range, Integer.parseInt(parts[2]), scope);
        return true;
    }
}
