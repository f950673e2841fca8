package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.node.NexusNode;
import io.nexus.server.node.RaftSubsystem;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.directory.StorePoolDirectory;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.ClockRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.assertj.core.util.introspection.FieldSupport;

/** Reaches the private components of a running node by reflection, because a release's jars cannot gain an accessor. */
record NodeInternals(NexusNode node) {
    private static final long TIMEOUT_SECONDS = 30;

    StorePoolDirectory pools() {
        return field("base.pools", StorePoolDirectory.class);
    }

    /** Returns null if the segment lacks the row. */
    byte[] row(int segment, byte[] key) {
        return field("base.store", NodeStore.class).segment(segment).get(key);
    }

    /** Returns, for each pool, how many milliseconds its segment has recorded its log's time to be behind the wall time. */
    LongStream clockOffsets() {
        return pools().all().stream()
                .mapToLong(pool ->
                        ClockRow.decode(row(pool.segment(), RowKeys.clock())).offsetMillis());
    }

    /** True if the suspicion of some address has run out, and no round of expiry has ended it yet. */
    boolean hasOverdueSuspect() {
        NodeStore store = field("base.store", NodeStore.class);
        List<UnitRow> rows = new ArrayList<>();
        for (PoolEntry pool : pools().all()) {
            store.segment(pool.segment())
                    .scan(RowKeys.allocationsOf(pool.instance()), (key, value) -> rows.add(UnitRow.decode(value)));
        }
        return rows.stream()
                .anyMatch(row -> row instanceof FormerRow former
                        && former.suspicion() != null
                        && former.dueAtMillis() <= System.currentTimeMillis());
    }

    /** Commits a command through the segment's Raft log. */
    void submit(int segment, Command command) {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        field("running.raft", RaftSubsystem.class)
                .router()
                .submit(segment, field("base.ids", CommandIds.class).next(), command, deadlineNanos)
                .join();
    }

    /** Stops the timer on which a leader expires leases and continues queued BNG restarts. */
    void stopExpiry() throws InterruptedException {
        ExecutorService timer = field("running.raft.maintenanceTimer", ExecutorService.class);
        timer.shutdownNow();
        assertThat(timer.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    private <T> T field(String path, Class<T> type) {
        return FieldSupport.extraction().fieldValue(path, type, node);
    }
}
