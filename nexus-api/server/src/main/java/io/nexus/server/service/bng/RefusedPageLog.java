package io.nexus.server.service.bng;

import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.rows.SyncRow;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why a page of a session table has failed. Only the BNG gets the error, so the operator could otherwise not find the cause
 * of an overdue table. A BNG repeats such a page, so each BNG gets one line a minute. Thread-safe.
 */
public final class RefusedPageLog {
    private static final Logger LOG = LoggerFactory.getLogger(RefusedPageLog.class);
    private static final long PERIOD_MILLIS = TimeUnit.MINUTES.toMillis(1);
    private static final int LINES_PER_PERIOD_MAX = 100;

    private final InstantSource clock;
    private final Set<SyncRow.Key> logged = new HashSet<>();
    private long period;

    public RefusedPageLog(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns the call, and logs its failure if it has a page. */
    public <T> CompletableFuture<T> watch(SyncGatewayRequest request, Scope scope, CompletableFuture<T> call) {
        if (request.hasTable()) {
            String id = request.getGatewayId(); // not validated yet
            SyncRow.Key bng = new SyncRow.Key(
                    id.substring(0, Math.min(id.length(), Attachment.GATEWAY_BYTES_MAX)), scope.tenant());
            int page = request.getTable().getNumber();
            CompletableFuture<?> unused = call.whenComplete((response, thrown) -> {
                if (thrown != null && isDue(bng)) {
                    Problem problem = Problems.of(thrown);
                    LOG.atWarn()
                            .addKeyValue("bng", BngMonitor.escape(bng.gateway()))
                            .addKeyValue("page", Integer.toUnsignedLong(page))
                            .addKeyValue("reason", problem.reason())
                            .addKeyValue("error", BngMonitor.escape(problem.message()))
                            .log("Refused a page of a BNG's session table");
                }
            });
        }
        return call;
    }

    private synchronized boolean isDue(SyncRow.Key bng) {
        long current = clock.millis() / PERIOD_MILLIS;
        if (current != period) {
            period = current;
            logged.clear();
        }
        return logged.size() < LINES_PER_PERIOD_MAX && logged.add(bng);
    }
}
