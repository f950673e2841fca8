package io.nexus.server.radius.session;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.crdt.Position;
import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.session.StoppedSessions.Stopped;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.allocation.LineLeaseService;
import io.nexus.server.service.record.RecordKind;
import io.nexus.server.service.record.RecordService;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.LineKeys;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.CommitListener;
import io.nexus.statemachine.storage.RowUpdate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks a session record as stopped when the session's last lease has ended without a Stop, and deletes the record later. It
 * follows the ends of leases, because a scan could not tell RADIUS' records from those that a client has written.
 *
 * <p>Every node sees every commit, so one node does this work. Its queues are in memory. Runs on its own thread, which blocks.
 */
public final class SessionRecordCloser implements CommitListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SessionRecordCloser.class);

    /** A lease waits for one whole round, in which the record of its Stop or login arrives from another node. */
    private static final long ROUND_SECONDS = 3;

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int QUEUED_LEASES_MAX = 131_072;
    private static final int BATCH_SIZE = 64;

    /** Under CPU pressure, as while a restarted BNG's subscribers redial, a round leaves further leases for later. */
    private static final int LEASES_PER_BUSY_ROUND = 256;

    /** Fills one commit, which then starts without a delay. */
    private static final int DELETION_BATCH_SIZE = 256;

    private final RecordService records;
    private final LineLeaseService leases;
    private final CallContextFactory contexts;
    private final InstantSource clock;
    private final BooleanSupplier isResponsible;
    private final BooleanSupplier isCpuBusy;
    private final Queue<byte[]> endedRows = new LinkedBlockingQueue<>(QUEUED_LEASES_MAX);
    private final StoppedSessions stopped = new StoppedSessions();
    private final ScheduledExecutorService scheduler =
            Threads.named("session-close").scheduler();
    private int dueRows;

    /** @param isResponsible true on the node that does the work; it must not block */
    public SessionRecordCloser(
            RecordService records,
            LineLeaseService leases,
            CallContextFactory contexts,
            InstantSource clock,
            BooleanSupplier isResponsible,
            BooleanSupplier isCpuBusy) {
        this.isCpuBusy = isCpuBusy;
        this.records = records;
        this.leases = leases;
        this.contexts = contexts;
        this.clock = clock;
        this.isResponsible = isResponsible;
    }

    public void start() {
        var unused = scheduler.scheduleWithFixedDelay(
                () -> {
                    try {
                        runRound();
                    } catch (RuntimeException e) {
                        LOG.atWarn().setCause(e).log("Failed to close session records");
                    }
                },
                ROUND_SECONDS,
                ROUND_SECONDS,
                TimeUnit.SECONDS);
    }

    @Override
    public void onCommit(Position after, List<RowUpdate> updates) {
        for (RowUpdate update : updates) {
            if (RowKeys.kind(update.key()) == RowKeys.ALLOCATION
                    && isAllocation(update.before())
                    && !isAllocation(update.after())) {
                endedRows.offer(update.before());
            }
        }
    }

    private static boolean isAllocation(byte @Nullable [] row) {
        return row != null && UnitRow.isAllocation(row);
    }

    /** Handles the leases that had ended by the previous round, and deletes the records that are due. */
    public void runRound() {
        boolean isActive = isResponsible.getAsBoolean();
        if (isActive && isCpuBusy.getAsBoolean()) {
            dueRows = Math.min(dueRows, Math.max(LEASES_PER_BUSY_ROUND, dueRows - QUEUED_LEASES_MAX / 2));
        }
        while (dueRows > 0 && !scheduler.isShutdown()) {
            List<CompletableFuture<Void>> batch = new ArrayList<>();
            while (dueRows > 0 && batch.size() < BATCH_SIZE) {
                dueRows--;
                byte[] row = endedRows.remove();
                if (isActive
                        && UnitRow.decode(row) instanceof AllocationRow lease
                        && !lease.usage().sessions().isEmpty()) {
                    batch.add(RadiusSessions.ignoreFailure(closeRecordIfOpen(lease)));
                }
            }
            awaitAll(batch);
        }
        dueRows = endedRows.size();
        List<Stopped> due;
        do {
            due = stopped.takeDue(clock.millis(), DELETION_BATCH_SIZE);
            awaitAll(due.stream().map(this::delete).toList());
        } while (!due.isEmpty() && !scheduler.isShutdown());
    }

    private static void awaitAll(List<CompletableFuture<Void>> batch) {
        CompletableFuture.allOf(batch.toArray(CompletableFuture<?>[]::new))
                .orTimeout(TIMEOUT_NANOS, TimeUnit.NANOSECONDS)
                .join();
    }

    /** Looks at the fields first, because a full read would force a commit for each subscriber who has just redialled. */
    private CompletableFuture<Void> closeRecordIfOpen(AllocationRow ended) {
        return records.fields(RecordKind.SESSION, ended.holder().subscriber(), context())
                .thenCompose(fields -> fields.isPresent() && !isOpen(ended, fields.get())
                        ? CompletableFuture.completedFuture(null)
                        : closeRecord(ended));
    }

    private static boolean isOpen(AllocationRow ended, Map<String, Object> fields) {
        return !RadiusSessions.isStopped(fields) && listsSession(ended, fields);
    }

    private CompletableFuture<Void> closeRecord(AllocationRow ended) {
        String name = ended.holder().subscriber();
        return readRecords(name).thenCompose(found -> {
            List<RecordService.View> open = filter(found, each -> isOpen(ended, each.fields()));
            if (open.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            RecordService.View record = open.get(0);
            LineKeys keys = new LineKeys();
            ended.usage().sessions().forEach(session -> keys.session(session.bng(), session.id(), session.login()));
            return leases.unitsOf(name, keys, context())
                    .thenCompose(left -> any(left.units(), unit -> listsSession(unit.lineLease(), record.fields()))
                            ? CompletableFuture.completedFuture(null)
                            : markStopped(SessionCounters.join(record, List.of(ended))));
        });
    }

    /** A lease has the realm in lower case, but its record has the name as the BNG sent it. */
    private CompletableFuture<List<RecordService.View>> readRecords(String name) {
        String user = name.substring(0, name.lastIndexOf('@') + 1);
        return records.read(RecordKind.SESSION, name, context())
                .thenCompose(read -> read.view() != null || user.isEmpty()
                        ? CompletableFuture.completedFuture(
                                Stream.ofNullable(read.view()).toList())
                        : records.list(RecordKind.SESSION, user, "", 0, context())
                                .thenApply(page ->
                                        filter(page.views(), view -> view.id().equalsIgnoreCase(name))));
    }

    private static boolean listsSession(@Nullable AllocationRow lease, Map<String, Object> fields) {
        String id = PacketIdentity.sessionId((String) fields.getOrDefault("session_id", ""));
        return lease != null
                && any(
                        lease.usage().sessions(),
                        session -> session.isUser() && session.id().equals(id));
    }

    private CompletableFuture<Void> markStopped(RecordService.View record) {
        Map<String, Object> fields = new HashMap<>(record.fields());
        fields.put("state", RadiusSessions.STOPPED);
        return records.replaceDeferred(record, fields, context()).thenAccept(version -> {
            for (Stopped old : stopped.add(new Stopped(record.id(), version.text(), clock.millis()))) {
                var unused = delete(old);
            }
        });
    }

    private CompletableFuture<Void> delete(Stopped session) {
        return RadiusSessions.ignoreFailure(
                records.deleteDeferred(RecordKind.SESSION, session.subscriber(), session.version(), context()));
    }

    private CallContext context() {
        return contexts.create(Scope.ALL, System.nanoTime() + TIMEOUT_NANOS);
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
        Threads.awaitTermination(scheduler, ROUND_SECONDS, "session-close");
    }
}
