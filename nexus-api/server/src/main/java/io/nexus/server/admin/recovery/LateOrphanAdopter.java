package io.nexus.server.admin.recovery;

import io.nexus.api.v1.RecoveryResult;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.crdt.Branches;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.OrphanSearch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.rows.RowKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits the orphans that this node saved in {@link LateOrphanFiles} to their segment, and writes a report. It waits until
 * the rebuilt segment is settled and has a leader. A page is deleted only afterwards, so the work resumes after a
 * restart. Runs on its own thread, which blocks.
 */
final class LateOrphanAdopter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LateOrphanAdopter.class);
    private static final long POLL_INTERVAL_SECONDS = 2;
    private static final long COMMAND_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int ORPHANS_PER_COMMAND = 200;

    private final RecoveryContext context;
    private final ScheduledExecutorService executor =
            Threads.named("late-orphans").scheduler();

    private long retryAtNanos = System.nanoTime();

    LateOrphanAdopter(RecoveryContext context) {
        this.context = context;
    }

    void start() {
        ScheduledFuture<?> unused = executor.scheduleWithFixedDelay(
                this::poll, POLL_INTERVAL_SECONDS, POLL_INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    private void poll() {
        if (System.nanoTime() - retryAtNanos < 0) {
            return;
        }
        try {
            LateOrphanFiles.pending(context.files()).forEach(this::adoptIfReady);
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Cannot list the saved orphan allocations; will retry");
        }
    }

    private void adoptIfReady(LateOrphanFiles.Page page) {
        try {
            Incarnation current = context.incarnations().of(page.segment());
            if (current != null && page.isSupersededBy(current) && isReady(current)) {
                adopt(page, current);
            }
        } catch (IOException | RuntimeException e) {
            retryAtNanos = System.nanoTime() + RETRY_DELAY_NANOS;
            LOG.atWarn()
                    .addKeyValue("page", page.file())
                    .setCause(e)
                    .log("Cannot adopt the saved orphan allocations; will retry");
        }
    }

    /**
     * True if the local replica has reached the incarnation, is settled and has a leader. The recovery's own orphans
     * thus take precedence.
     */
    private boolean isReady(Incarnation current) {
        var local = context.store().segment(current.segment()).position();
        return local != null
                && (local.incarnation() > current.number()
                        || (local.incarnation() == current.number() && local.nonce() == current.nonce()))
                && !PendingOrphanStore.isUnsettled(context.store(), current.segment())
                && context.groups().leader(current.segment()) != null;
    }

    private void adopt(LateOrphanFiles.Page page, Incarnation current) throws IOException {
        Map<OrphanSearch.Candidate, ReplicaReport> orphans = page.read();
        orphans.keySet()
                .removeIf(found -> isInSegment(
                        current.segment(), found)); // The segment has most of them, because they were renewed.
        if (page.ofLog()) {
            // Up to the fork, a log entry is either in the segment's history or was overwritten by a committed entry,
            // and so never acknowledged.
            Branches branches = BranchesRow.of(context.store().segment(current.segment()));
            Position oldBranch = Position.start(page.segment(), page.incarnation(), page.nonce());
            orphans.keySet()
                    .removeIf(found -> OrphanRecorder.isInHistory(
                            AllocationRow.decode(found.orphan().row()), oldBranch, branches));
        }
        String name = "late-" + page.incarnation() + (page.ofLog() ? "-log-" : "-") + page.number();
        ReplicaReport source = ReplicaReport.unreachable(context.selfId(), name);
        RecoveryReport report = new RecoveryReport(context, current, source, List.of(), orphans);
        List<OrphanSearch.Candidate> all = List.copyOf(orphans.keySet());
        for (int from = 0; from < all.size(); from += ORPHANS_PER_COMMAND) {
            List<OrphanSearch.Candidate> batch = all.subList(from, Math.min(all.size(), from + ORPHANS_PER_COMMAND));
            Command adopt = new Command.AdoptOrphans(
                    0, batch.stream().map(OrphanSearch.Candidate::orphan).toList(), false);
            Outcome outcome = context.router()
                    .submit(
                            current.segment(),
                            current.nonce() + page.file().hashCode() + from,
                            adopt,
                            System.nanoTime() + COMMAND_TIMEOUT_NANOS)
                    .join()
                    .outcome();
            if (!(outcome instanceof Outcome.Accepted accepted)) {
                throw new IOException("Segment " + current.segment() + " rejected the orphan allocations: " + outcome);
            }
            report.recordOutcomes(batch, accepted.allocations(), event -> {});
        }
        if (!orphans.isEmpty()) {
            logResult(report.finish().getResult());
        }
        Files.delete(page.file());
    }

    private static void logResult(RecoveryResult result) {
        LOG.atWarn()
                .addKeyValue("segment", result.getSegment())
                .addKeyValue("adopted", result.getAdopted())
                .addKeyValue("report", result.getReport())
                .log("This node had allocations that a rebuilt segment lacked; check the report for collisions");
    }

    private boolean isInSegment(int segment, OrphanSearch.Candidate found) {
        Orphan orphan = found.orphan();
        byte[] row = context.store().segment(segment).get(RowKeys.allocation(orphan.instance(), orphan.unit()));
        return OrphanSearch.covers(row, AllocationRow.decode(orphan.row()));
    }

    /** Interrupts the thread. The remaining pages are processed after the next start. */
    @Override
    public void close() {
        executor.shutdownNow();
    }
}
