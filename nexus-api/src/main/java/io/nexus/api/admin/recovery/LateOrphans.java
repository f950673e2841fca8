package io.nexus.api.admin.recovery;

import io.nexus.api.admin.recovery.replay.OrphanSearch;
import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.v1.RecoveryResult;
import io.nexus.crdt.Branches;
import io.nexus.crdt.Position;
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
 * Submits the orphans that this node saved in {@link LatePages} to their segment, and writes a report. It waits until
 * the rebuilt segment is settled and has a leader. A page is deleted only afterwards, so the work resumes after a
 * restart. Runs on its own thread, which blocks.
 */
final class LateOrphans implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LateOrphans.class);
    private static final long LOOK_SECONDS = 2;
    private static final long DECIDE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int AT_ONCE = 200;

    private final RecoveryContext ports;
    private final ScheduledExecutorService thread =
            Threads.named("late-orphans").scheduler();

    private long notBefore = System.nanoTime();

    LateOrphans(RecoveryContext ports) {
        this.ports = ports;
    }

    void start() {
        ScheduledFuture<?> unused =
                thread.scheduleWithFixedDelay(this::look, LOOK_SECONDS, LOOK_SECONDS, TimeUnit.SECONDS);
    }

    private void look() {
        if (System.nanoTime() - notBefore < 0) {
            return;
        }
        try {
            LatePages.waiting(ports.files()).forEach(this::settleIfServed);
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Cannot list the saved orphan allocations; will retry");
        }
    }

    private void settleIfServed(LatePages.Page page) {
        try {
            Incarnation now = ports.incarnations().of(page.segment());
            if (now != null && page.isBefore(now) && serves(now)) {
                settle(page, now);
            }
        } catch (IOException | RuntimeException e) {
            notBefore = System.nanoTime() + RETRY_NANOS;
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
    private boolean serves(Incarnation now) {
        var here = ports.store().segment(now.segment()).position();
        return here != null
                && (here.incarnation() > now.number()
                        || (here.incarnation() == now.number() && here.nonce() == now.nonce()))
                && !PendingOrphanStore.is(ports.store(), now.segment())
                && ports.groups().leader(now.segment()) != null;
    }

    private void settle(LatePages.Page page, Incarnation now) throws IOException {
        Map<OrphanSearch.Found, ReplicaReport> orphans = page.read();
        orphans.keySet()
                .removeIf(found ->
                        isThere(now.segment(), found)); // The segment has most of them, because they were renewed.
        if (page.ofLog()) {
            // Up to the fork, a log entry is either in the segment's history or was overwritten by a committed entry,
            // and so never acknowledged.
            Branches branches = BranchesRow.of(ports.store().segment(now.segment()));
            Position left = Position.start(page.segment(), page.incarnation(), page.nonce());
            orphans.keySet()
                    .removeIf(found -> OrphanRecorder.isKept(
                            AllocationRow.decode(found.orphan().row()), left, branches));
        }
        String name = "late-" + page.incarnation() + (page.ofLog() ? "-log-" : "-") + page.number();
        ReplicaReport source = ReplicaReport.gone(ports.selfId(), name);
        RecoveryReport report = new RecoveryReport(ports, now, source, List.of(), orphans);
        List<OrphanSearch.Found> all = List.copyOf(orphans.keySet());
        for (int from = 0; from < all.size(); from += AT_ONCE) {
            List<OrphanSearch.Found> some = all.subList(from, Math.min(all.size(), from + AT_ONCE));
            Command adopt = new Command.AdoptOrphans(
                    0, some.stream().map(OrphanSearch.Found::orphan).toList(), false);
            Outcome outcome = ports.router()
                    .submit(
                            now.segment(),
                            now.nonce() + page.file().hashCode() + from,
                            adopt,
                            System.nanoTime() + DECIDE_NANOS)
                    .join()
                    .outcome();
            if (!(outcome instanceof Outcome.Accepted accepted)) {
                throw new IOException("Segment " + now.segment() + " rejected the orphan allocations: " + outcome);
            }
            report.settled(some, accepted.allocations(), event -> {});
        }
        if (!orphans.isEmpty()) {
            tell(report.finish().getResult());
        }
        Files.delete(page.file());
    }

    private static void tell(RecoveryResult result) {
        LOG.atWarn()
                .addKeyValue("segment", result.getSegment())
                .addKeyValue("adopted", result.getAdopted())
                .addKeyValue("report", result.getReport())
                .log("This node had allocations that a rebuilt segment lacked; check the report for collisions");
    }

    private boolean isThere(int segment, OrphanSearch.Found found) {
        Orphan orphan = found.orphan();
        byte[] row = ports.store().segment(segment).get(RowKeys.allocation(orphan.instance(), orphan.unit()));
        return OrphanSearch.isIn(row, AllocationRow.decode(orphan.row()));
    }

    /** Interrupts the thread. The remaining pages are processed after the next start. */
    @Override
    public void close() {
        thread.shutdownNow();
    }
}
