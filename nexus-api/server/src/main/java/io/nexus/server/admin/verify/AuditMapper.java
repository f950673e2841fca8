package io.nexus.server.admin.verify;

import io.nexus.api.v1.SegmentAudit;
import io.nexus.api.v1.Violation;
import io.nexus.statemachine.audit.AuditResult;
import io.nexus.statemachine.storage.Recount;

/** Converts an {@link Audit} to its protobuf message. */
final class AuditMapper {
    private AuditMapper() {}

    static SegmentAudit toMessage(String nodeId, int segment, Audit audit) {
        AuditResult rows = audit.result();
        Recount recount = rows.recount();
        SegmentAudit.Builder message = SegmentAudit.newBuilder()
                .setNodeId(nodeId)
                .setSegment(segment)
                .setIncarnation(recount.position().incarnation())
                .setSeq(recount.position().seq())
                .setDigest(recount.digest().hex())
                .setRows(recount.rows())
                .setBytes(recount.bytes())
                .setAllocations(recount.live())
                .setPools(rows.pools())
                .setHistory(rows.history())
                .setIndexEntries(rows.indexEntries())
                .setAllocator(audit.allocatorUnits() > 0)
                .setAllocatorUnits(audit.allocatorUnits())
                .setViolationCount(audit.counts().values().stream()
                        .mapToLong(Long::longValue)
                        .sum())
                .setAction(audit.action());
        audit.violations()
                .forEach(violation -> message.addViolations(Violation.newBuilder()
                        .setKind(AuditMetrics.name(violation.kind()))
                        .setDetail(violation.detail())));
        return message.build();
    }
}
