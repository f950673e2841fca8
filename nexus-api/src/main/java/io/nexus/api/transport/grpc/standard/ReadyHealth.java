package io.nexus.api.transport.grpc.standard;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.nexus.api.common.concurrent.Threads;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Keeps the health service names {@code ready} and {@code writable} equal to the HTTP routes of those names. It updates them before each call of the
 * health service, and once a second for open watches.
 */
public final class ReadyHealth implements ServerInterceptor, AutoCloseable {
    private final HealthStatusManager health;
    private final ScheduledExecutorService poller =
            Threads.daemons("grpc-ready").scheduler();
    private BooleanSupplier ready = () -> false;
    private BooleanSupplier writable = () -> false;

    public ReadyHealth(HealthStatusManager health) {
        this.health = health;
    }

    public synchronized void follow(BooleanSupplier readiness, BooleanSupplier writability) {
        ready = readiness;
        writable = writability;
        var unused = poller.scheduleWithFixedDelay(this::update, 1, 1, TimeUnit.SECONDS);
    }

    private synchronized void update() {
        health.setStatus("ready", status(ready));
        health.setStatus("writable", status(writable));
    }

    private static ServingStatus status(BooleanSupplier check) {
        return check.getAsBoolean() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        update();
        return next.startCall(call, headers);
    }

    @Override
    public void close() {
        poller.shutdown();
    }
}
