package io.nexus.cluster.replication.sink;

import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.Effect;
import io.nexus.crdt.Position;
import io.nexus.statemachine.rows.CausalLengthCheck;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the events of one followed stream to the log, the metrics and the feed listener. Writer thread only. */
final class StreamReporter {
    private static final Logger LOG = LoggerFactory.getLogger(StreamReporter.class);
    private static final long BACKWARD_LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final int stream;
    private final FollowContext context;
    private long nextBackwardLogNanos = System.nanoTime();

    StreamReporter(int stream, FollowContext context) {
        this.stream = stream;
        this.context = context;
    }

    void upstreamLeft(@Nullable String upstream, Effect.Why reason) {
        LOG.atInfo()
                .addKeyValue("stream", stream)
                .addKeyValue("upstream", upstream)
                .addKeyValue("why", reason)
                .log("Left the upstream");
    }

    void live(@Nullable String upstream, Position position) {
        LOG.atInfo()
                .addKeyValue("stream", stream)
                .addKeyValue("upstream", upstream)
                .addKeyValue("seq", position.seq())
                .log("Read replica is caught up");
    }

    void suspect(Position position, Effect.Why reason) {
        context.metrics().diverged();
        context.listener().onSuspect(stream);
        LOG.atError()
                .addKeyValue("stream", stream)
                .addKeyValue("position", position)
                .addKeyValue("why", reason)
                .log("Read replica diverged and will be repaired");
    }

    /** Counts every violation, but logs at most one a minute, because a defect could affect every change set. */
    void backwardChanges(Position position, List<CausalLengthCheck.Violation> violations) {
        context.metrics().backwardChanges(violations.size());
        long now = System.nanoTime();
        if (now - nextBackwardLogNanos >= 0) {
            nextBackwardLogNanos = now + BACKWARD_LOG_INTERVAL_NANOS;
            LOG.atError()
                    .addKeyValue("stream", stream)
                    .addKeyValue("position", position)
                    .addKeyValue("addresses", violations.size())
                    .addKeyValue("first", violations.get(0))
                    .log("Applied a change set that lowers the causal length of an address");
        }
    }

    void superseded(Position position) {
        context.listener().onSuspect(stream);
        LOG.atWarn()
                .addKeyValue("stream", stream)
                .addKeyValue("position", position)
                .log("A recovery superseded this read replica's branch; it will be reconciled");
    }

    /** Reports that a superseded replica is replaced by a snapshot, because its repairs failed too often. */
    void repairAttemptsExhausted(Position position) {
        LOG.atError()
                .addKeyValue("stream", stream)
                .addKeyValue("position", position)
                .log("Replacing a superseded read replica with a snapshot; changes that only it held are lost"
                        + " unless a repair had begun");
    }

    void corruptChangeSet(String peer, CorruptBytesException cause) {
        LOG.atWarn()
                .addKeyValue("stream", stream)
                .addKeyValue("peer", peer)
                .setCause(cause)
                .log("Received a corrupt change set");
    }

    void snapshotTransferFailed(@Nullable String peer, @Nullable Throwable cause) {
        LOG.atInfo()
                .addKeyValue("stream", stream)
                .addKeyValue("peer", peer)
                .addKeyValue("cause", String.valueOf(cause))
                .log("Snapshot transfer failed");
    }
}
