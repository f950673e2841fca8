package io.nexus.api.admin.recovery;

import io.nexus.api.admin.recovery.replay.OrphanSearch;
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
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has what {@link OrphanRecorder} wrote down entered where it is free, and reports it: as soon as the rebuilt segment is settled
 * and serves, after a restart too. On a thread of its own, which blocks.
 */
final class LateOrphans implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LateOrphans.class);
    private static final long LOOK_SECONDS = 2;
    private static final long DECIDE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int AT_ONCE = 200;

    private final RecoveryContext ports;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "late-orphans"));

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
            LOG.atError().setCause(e).log("looking for what is not settled failed, goes on");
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
            LOG.atWarn().addKeyValue("page", page.file()).setCause(e).log("not settled, will be tried again");
        }
    }

    /** Settled, with this copy put right: what the recovery itself found comes first. */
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
        orphans.keySet().removeIf(found -> isThere(now.segment(), found)); // most were renewed since
        if (page.ofLog()) {
            // Up to the fork, an entry either is part of the segment's history or lost to a committed one.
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
                throw new IOException("segment " + now.segment() + " refuses: " + outcome);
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
                .log("this copy held allocations that a rebuilt segment went on without: see the report");
    }

    private boolean isThere(int segment, OrphanSearch.Found found) {
        Orphan orphan = found.orphan();
        byte[] row = ports.store().segment(segment).get(RowKeys.allocation(orphan.instance(), orphan.unit()));
        return OrphanSearch.isIn(row, AllocationRow.decode(orphan.row()));
    }

    /** Begins nothing any more; what is left is settled by the next run. */
    @Override
    public void close() {
        thread.shutdownNow();
    }
}
