package io.nexus.statemachine.audit;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.statemachine.audit.Violation.Kind;
import io.nexus.statemachine.catalogue.CatalogueEngine;
import io.nexus.statemachine.codec.MalformedBytes;
import io.nexus.statemachine.model.Invariant.InvariantBroken;
import io.nexus.statemachine.storage.IndexRule;
import io.nexus.statemachine.storage.Recount;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.util.function.IntConsumer;

/** One audit of one segment: everything that a snapshot of it can be compared with. */
public final class SegmentAudit {
    private SegmentAudit() {}

    /**
     * Reads every row once and the history's units once more, then the subscriber index. Blocks.
     *
     * @param rule by which the index was written
     * @param throttle hears the bytes of all that is read, and may block or throw to end the audit
     */
    public static AuditResult run(StoreSnapshot snapshot, IndexRule rule, IntConsumer throttle) {
        Findings findings = new Findings();
        RowAudit rows = new RowAudit(snapshot, rule, throttle, findings);
        Recount recount = snapshot.recount(throttle, rows::row);
        rows.end();
        findings.check(
                recount.intact(),
                Kind.DIGEST,
                "the rows add up to %s with %d allocations, their position says %s",
                recount.digest().hex(),
                recount.live(),
                recount.position());
        IndexAudit index = new IndexAudit(snapshot, rule, throttle, rows.pools(), findings);
        index.run(rows.expectedIndex());
        if (recount.position().stream() == META_SEGMENT) {
            checkCatalogue(snapshot, findings);
        }
        return new AuditResult(
                recount,
                rows.pools().size(),
                rows.historyRows(),
                index.entries(),
                findings.counts(),
                findings.first(),
                index.damaged());
    }

    /** Whoever starts from these rows checks them: ids, instances, segments, overlaps. */
    private static void checkCatalogue(StoreSnapshot snapshot, Findings findings) {
        try {
            new CatalogueEngine().load(snapshot, snapshot.position());
        } catch (InvariantBroken | MalformedBytes | IllegalArgumentException e) {
            findings.add(Kind.CATALOGUE, "%s", String.valueOf(e.getMessage()));
        }
    }
}
