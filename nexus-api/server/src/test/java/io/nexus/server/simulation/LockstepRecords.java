package io.nexus.server.simulation;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.replication.records.RecordMetrics;
import io.nexus.cluster.replication.records.RecordSettings;
import io.nexus.cluster.replication.records.RecordSync;
import io.nexus.cluster.replication.records.Records;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.local.NoPeers;
import io.nexus.server.service.record.RecordService;
import io.nexus.statemachine.storage.InMemoryRecordDisk;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A real record store whose writer thread runs only between two tasks of the {@link EventLoop}, so that a seed always
 * gives the same run.
 */
final class LockstepRecords implements AutoCloseable {
    private final Records records;
    private final RecordService service;
    private @Nullable CompletableFuture<Void> gate;
    private boolean written;

    /** @param acceptsWrites false saves two thread switches for each packet */
    LockstepRecords(EventLoop loop, boolean acceptsWrites) {
        RecordSettings settings = new RecordSettings(Duration.ofSeconds(5), Duration.ofMillis(500));
        RecordMetrics metrics = new RecordMetrics(new Meters());
        records = new Records(new Records.Setup(
                new InMemoryRecordDisk(),
                LocalCluster.NODE,
                settings,
                metrics,
                () -> Instant.ofEpochMilli(loop.now()),
                failure -> {
                    throw new AssertionError(failure);
                }));
        new RecordSync(records, new NoPeers(), () -> 0, metrics, settings).start(true);
        records.betweenWrites(() -> null).join();
        service = new RecordService(records, view -> view, Runnable::run, () -> acceptsWrites && beforeWrite());
    }

    RecordService service() {
        return service;
    }

    /** The service calls this before every write, to ask whether the node is in a cluster. */
    private boolean beforeWrite() {
        written = true;
        if (gate == null) {
            gate = new CompletableFuture<>();
            var unused = records.betweenWrites(gate::join);
        }
        return true;
    }

    /** Lets the writer thread apply the pending writes, and waits for it. */
    void flush() {
        while (written) {
            written = false;
            records.flush();
            CompletableFuture<Object> done = records.betweenWrites(() -> null);
            gate.complete(null);
            done.join();
        }
        gate = null;
    }

    @Override
    public void close() {
        flush();
        records.close();
    }
}
