package io.nexus.server.admin.verify;

import io.nexus.api.v1.CopyComparison;
import io.nexus.api.v1.CopyDigest;
import io.nexus.api.v1.NotCompared;
import io.nexus.api.v1.SegmentAudit;
import io.nexus.api.v1.VerifyProgress;
import io.nexus.api.v1.VerifyReport;
import io.nexus.api.v1.VerifyResponse;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Collects the audits and replica comparisons of one verification, and builds its report. Thread-safe. */
final class VerifyRun {
    private static final int ALL_SEGMENTS = -1;

    private final List<NodeEntry> nodes;
    private final Collection<Integer> segments;
    private final Consumer<VerifyResponse> out;
    private final List<SegmentAudit> audits = new ArrayList<>();
    private final List<CopyComparison> comparisons = new ArrayList<>();
    private final List<NotCompared> notCompared = new ArrayList<>();
    private final Set<String> finished = new TreeSet<>();
    private final Map<String, String> unreachable = new HashMap<>();
    private long rows;

    VerifyRun(List<NodeEntry> nodes, Collection<Integer> segments, Consumer<VerifyResponse> out) {
        this.nodes = nodes;
        this.segments = segments;
        this.out = out;
    }

    synchronized void audited(SegmentAudit audit) {
        audits.add(audit);
        rows += audit.getRows();
        out.accept(VerifyResponse.newBuilder()
                .setProgress(VerifyProgress.newBuilder()
                        .setAuditsDone(audits.size())
                        .setAudits(nodes.size() * segments.size())
                        .setRows(rows)
                        .setNodeId(audit.getNodeId())
                        .setSegment(audit.getSegment()))
                .build());
    }

    synchronized void finished(NodeEntry node) {
        finished.add(node.nodeId());
        Set<Integer> auditedSegments = audits.stream()
                .filter(audit -> audit.getNodeId().equals(node.nodeId()))
                .map(SegmentAudit::getSegment)
                .collect(Collectors.toSet());
        segments.stream()
                .filter(segment -> !auditedSegments.contains(segment))
                .forEach(segment -> addNotCompared(node, segment, "it has no replica of the segment"));
    }

    synchronized void notReached(NodeEntry node, String reason) {
        finished.remove(node.nodeId());
        if (unreachable.putIfAbsent(node.nodeId(), reason) == null) {
            addNotCompared(node, ALL_SEGMENTS, reason);
        }
    }

    private void addNotCompared(NodeEntry node, int segment, String reason) {
        notCompared.add(NotCompared.newBuilder()
                .setNodeId(node.nodeId())
                .setNodeName(node.name())
                .setSegment(segment)
                .setReason(reason)
                .build());
    }

    /** Returns the nodes that completed their audits. */
    synchronized List<NodeEntry> reached() {
        return nodes.stream().filter(node -> finished.contains(node.nodeId())).toList();
    }

    synchronized void compared(ReplicaComparisons all) {
        comparisons.addAll(all.compared());
        all.unresolved().forEach((segment, last) -> {
            Set<String> withoutDigest = last.getCopiesList().stream()
                    .filter(replica -> replica.getDigest().isEmpty())
                    .map(CopyDigest::getNodeId)
                    .collect(Collectors.toSet());
            nodes.stream()
                    .filter(node -> finished.contains(node.nodeId()))
                    .filter(node -> withoutDigest.contains(node.nodeId()))
                    .forEach(node -> addNotCompared(
                            node,
                            segment,
                            "it has no digest for position " + last.getIncarnation() + "." + last.getSeq()
                                    + ", at which the replicas were to be compared"));
        });
    }

    synchronized VerifyReport report(long millis) {
        audits.sort(Comparator.comparingInt(SegmentAudit::getSegment).thenComparing(SegmentAudit::getNodeId));
        long violations =
                audits.stream().mapToLong(SegmentAudit::getViolationCount).sum();
        boolean equal = comparisons.stream().allMatch(CopyComparison::getEqual);
        return VerifyReport.newBuilder()
                .setClean(violations == 0 && equal)
                .setComplete(notCompared.isEmpty())
                .addAllAudits(audits)
                .addAllComparisons(comparisons)
                .addAllNotCompared(notCompared)
                .setNodes(finished.size())
                .setSegments(segments.size())
                .setRows(rows)
                .setBytes(audits.stream().mapToLong(SegmentAudit::getBytes).sum())
                .setIndexEntries(
                        audits.stream().mapToLong(SegmentAudit::getIndexEntries).sum())
                .setAllocatorUnits(audits.stream()
                        .mapToLong(SegmentAudit::getAllocatorUnits)
                        .sum())
                .setViolations(violations)
                .setMillis(millis)
                .build();
    }
}
