package io.nexus.cluster.peer;

import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one line for each gRPC message that a server of this process cannot read. Anyone can send such messages to the
 * health service, so it logs at most {@value #LINES_PER_MINUTE} lines a minute. Thread-safe.
 */
final class RefusedMessageLog {
    private static final Logger LOG = LoggerFactory.getLogger(RefusedMessageLog.class);
    private static final int LINES_PER_MINUTE = 32;

    /** The field keeps the filter alive, because java.util.logging holds its loggers weakly. */
    private static final java.util.logging.Logger GRPC_STREAMS =
            java.util.logging.Logger.getLogger(NettyServerBuilder.class.getPackageName() + ".NettyServerStream");

    /** gRPC has one logger for all servers, so they share one limit. */
    static final RefusedMessageLog SHARED = new RefusedMessageLog();

    private long minuteStartNanos = System.nanoTime();
    private int lines;
    private long suppressed;

    private RefusedMessageLog() {}

    /** Takes over gRPC's own report of an oversized or badly framed message, which has a stack trace. Idempotent. */
    void install() {
        GRPC_STREAMS.setFilter(this::passesOn);
    }

    private boolean passesOn(LogRecord entry) {
        Throwable thrown = entry.getThrown();
        Status status = thrown == null ? Status.UNKNOWN : Status.fromThrowable(thrown);
        if (status.getCode() == Status.Code.UNKNOWN) {
            return true;
        }
        record(String.valueOf(status.getDescription()));
        return false;
    }

    synchronized void startMinute(long nowNanos) {
        minuteStartNanos = nowNanos;
        lines = 0;
    }

    synchronized void record(String cause) {
        long now = System.nanoTime();
        if (now - minuteStartNanos >= TimeUnit.MINUTES.toNanos(1)) {
            startMinute(now);
        }
        if (lines == LINES_PER_MINUTE) {
            suppressed++;
            return;
        }
        lines++;
        LOG.atWarn().addKeyValue("suppressed", suppressed).log("Refused a gRPC message: {}", cause);
        suppressed = 0;
    }
}
