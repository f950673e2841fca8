package io.nexus.statemachine.audit;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.statemachine.audit.Violation.Kind;
import io.nexus.statemachine.catalogue.CatalogueEngine;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.model.Invariant.InvariantBrokenException;
import io.nexus.statemachine.storage.IndexRule;
import io.nexus.statemachine.storage.Recount;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.util.function.IntConsumer;

/** Runs all consistency checks on a snapshot of one segment. */
public final class SegmentAudit {
    private SegmentAudit() {}

    /**
     * Reads every row, the units that have history a second time, and then the subscriber index. Blocks on disk.
     *
     * @param rule the rule with which the index was written
     * @param throttle receives the size of everything read; it may block, or throw to abort the audit
     */
    public static AuditResult run(StoreSnapshot snapshot, IndexRule rule, IntConsumer throttle) {
        Findings findings = new Findings();
        RowAudit rows = new RowAudit(snapshot, rule, throttle, findings);
        Recount recount = snapshot.recount(throttle, rows::row);
        rows.end();
        findings.check(
                recount.intact(),
                Kind.DIGEST,
                "the rows have digest %s and %d allocations, but their position is %s",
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

    /** Loading the catalogue validates its ids, instances, segments, overlaps and credentials. */
    private static void checkCatalogue(StoreSnapshot snapshot, Findings findings) {
        try {
            new CatalogueEngine().load(snapshot, snapshot.position());
        } catch (InvariantBrokenException | MalformedBytesException | IllegalArgumentException e) {
            findings.add(Kind.CATALOGUE, "%s", String.valueOf(e.getMessage()));
        }
    }
}
