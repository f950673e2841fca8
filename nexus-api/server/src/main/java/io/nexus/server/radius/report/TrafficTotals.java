package io.nexus.server.radius.report;

import io.nexus.api.v1.RadiusBngCounts;
import io.nexus.api.v1.RadiusDrops;
import io.nexus.api.v1.RadiusMissingAttribute;
import io.nexus.api.v1.RadiusSender;
import io.nexus.cluster.peer.v1.BngLogins;
import io.nexus.cluster.peer.v1.NodeCounters;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds up the nodes' counts of each BNG and each sender. */
final class TrafficTotals {
    private TrafficTotals() {}

    static List<RadiusBngCounts> bngs(List<NodeCounters> nodes) {
        Map<String, RadiusBngCounts> byName = new TreeMap<>();
        nodes.forEach(node -> node.getBngsList().forEach(bng -> byName.merge(bng.getBng(), bng, TrafficTotals::sum)));
        return List.copyOf(byName.values());
    }

    /** Returns the senders with admitted packets first, and each cause of drops with its advice. */
    static List<RadiusSender> senders(List<NodeCounters> nodes, Map<String, String> adviceByCause) {
        Map<String, List<RadiusSender>> byAddress = nodes.stream()
                .flatMap(node -> node.getSendersList().stream())
                .collect(Collectors.groupingBy(RadiusSender::getAddress));
        return byAddress.values().stream()
                .map(parts -> sum(parts, adviceByCause))
                .sorted(Comparator.comparing((RadiusSender sender) -> sender.getPackets() == 0)
                        .thenComparing(RadiusSender::getAddress))
                .toList();
    }

    static List<RadiusMissingAttribute> missingAttributes(List<NodeCounters> nodes) {
        Map<RadiusMissingAttribute, RadiusMissingAttribute> totals =
                new TreeMap<>(Comparator.comparing(RadiusMissingAttribute::getBng)
                        .thenComparing(RadiusMissingAttribute::getAttribute));
        nodes.forEach(node ->
                node.getMissingAttributesList().forEach(entry -> totals.merge(entry, entry, TrafficTotals::sum)));
        return List.copyOf(totals.values());
    }

    static Map<String, BngLogins> logins(List<NodeCounters> nodes) {
        return nodes.stream()
                .flatMap(node -> node.getLoginsList().stream())
                .collect(Collectors.toMap(BngLogins::getBng, bng -> bng, TrafficTotals::sum));
    }

    static BngLogins sum(BngLogins a, BngLogins b) {
        return (a.getWithoutPool() + a.getWithoutAddress() > 0 ? a : b)
                .toBuilder()
                        .setDirectMs(Math.max(a.getDirectMs(), b.getDirectMs()))
                        .setCopiedMs(Math.max(a.getCopiedMs(), b.getCopiedMs()))
                        .setCopied(a.getCopied() || b.getCopied())
                        .setWithoutPool(a.getWithoutPool() + b.getWithoutPool())
                        .setWithoutAddress(a.getWithoutAddress() + b.getWithoutAddress())
                        .build();
    }

    private static RadiusMissingAttribute sum(RadiusMissingAttribute a, RadiusMissingAttribute b) {
        return a.toBuilder()
                .setLogins(a.getLogins() + b.getLogins())
                .setReports(a.getReports() + b.getReports())
                .build();
    }

    private static RadiusBngCounts sum(RadiusBngCounts a, RadiusBngCounts b) {
        return RadiusBngCounts.newBuilder()
                .setBng(a.getBng())
                .addAllSources(Stream.concat(a.getSourcesList().stream(), b.getSourcesList().stream())
                        .distinct()
                        .sorted()
                        .limit(RadiusCounters.SOURCES_MAX)
                        .toList())
                .setReports(a.getReports() + b.getReports())
                .setInterimUpdates(a.getInterimUpdates() + b.getInterimUpdates())
                .setFirstSeenInInterim(a.getFirstSeenInInterim() + b.getFirstSeenInInterim())
                .setUnrecorded(a.getUnrecorded() + b.getUnrecorded())
                .setLastFailure(a.getLastFailure().isEmpty() ? b.getLastFailure() : a.getLastFailure())
                .setFirstReportMs(Math.min(a.getFirstReportMs(), b.getFirstReportMs()))
                .build();
    }

    private static RadiusSender sum(List<RadiusSender> parts, Map<String, String> adviceByCause) {
        RadiusSender.Builder sender = RadiusSender.newBuilder()
                .setAddress(parts.get(0).getAddress())
                .setPackets(parts.stream().mapToLong(RadiusSender::getPackets).sum());
        Map<String, Long> byCause = new TreeMap<>();
        parts.forEach(part ->
                part.getDropsList().forEach(drops -> byCause.merge(drops.getCause(), drops.getCount(), Long::sum)));
        byCause.forEach((cause, count) -> sender.addDrops(RadiusDrops.newBuilder()
                .setCause(cause)
                .setCount(count)
                .setAdvice(adviceByCause.getOrDefault(cause, ""))));
        return sender.build();
    }
}
