package io.nexus.server.transport.grpc.standard;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.nexus.cluster.common.concurrent.Threads;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Keeps each name of the gRPC health service equal to a check. It updates the statuses before each call of the health
 * service, and once a second for open watches.
 */
public final class HealthStatuses implements ServerInterceptor, AutoCloseable {
    private final HealthStatusManager health = new HealthStatusManager();
    private final ScheduledExecutorService poller =
            Threads.daemons("grpc-health").scheduler();
    private final Map<String, BooleanSupplier> checks = new HashMap<>();
    private boolean closed;

    /** Starts the periodic updates, and returns the health service. Register it behind this interceptor. */
    public BindableService start() {
        var unused = poller.scheduleWithFixedDelay(this::update, 1, 1, TimeUnit.SECONDS);
        return health.getHealthService();
    }

    /** Makes the name SERVING while the check passes. The check must not block. */
    public synchronized void follow(String name, BooleanSupplier check) {
        checks.put(name, check);
    }

    private synchronized void update() {
        if (!closed) {
            checks.forEach((name, check) ->
                    health.setStatus(name, check.getAsBoolean() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING));
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        update();
        return next.startCall(call, headers);
    }

    /** Makes every name NOT_SERVING for good. Idempotent. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            poller.shutdown();
            health.enterTerminalState();
        }
    }
}
