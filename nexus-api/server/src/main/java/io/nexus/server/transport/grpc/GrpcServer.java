package io.nexus.server.transport.grpc;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.protobuf.services.HealthStatusManager;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.tls.GrpcTls;
import io.nexus.cluster.tls.HandshakeFailures;
import io.nexus.cluster.tls.NodeTls;
import io.nexus.cluster.tls.TlsSettings;
import io.nexus.server.access.AccessControl;
import io.nexus.server.transport.ResponseMemory;
import io.nexus.server.transport.grpc.inbound.InboundLimits;
import io.nexus.server.transport.grpc.standard.HealthStatuses;
import io.nexus.server.transport.grpc.standard.ReflectionServices;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC server of the public API. Calls run on the event loop, because the services never block. Health follows
 * {@link #reportServing} until {@link #drain}.
 */
public final class GrpcServer implements AutoCloseable {
    private static final int METADATA_BYTES_MAX = 8 << 10;
    /** Half of the usual ping interval of 10 s, so that a ping that follows a delayed one is not too early. */
    private static final long KEEPALIVE_PERMIT_SECONDS = 5;

    private static final long KEEPALIVE_SECONDS = 60;
    private static final long KEEPALIVE_TIMEOUT_SECONDS = 10;
    private static final long IDLE_TIMEOUT_MINUTES = 5;
    /**
     * A connection may cancel this multiple of its concurrent call limit per window, so that a burst of timeouts is not
     * treated as a rapid-reset attack.
     */
    private static final int RESETS_PER_CALL_SLOT = 10;

    private static final int RESETS_WINDOW_SECONDS = 10;
    private static final long STOP_TIMEOUT_SECONDS = 5;

    private final Settings settings;
    private final List<BindableService> services;
    private final AccessControl access;
    private final Meters meters;
    private final HealthStatuses health = new HealthStatuses();
    private @Nullable Server server;

    /**
     * The configurable settings.
     *
     * @param address the listen address; port 0 selects a free port
     * @param callsPerConnection the limit of concurrent calls, beyond which the client queues them
     * @param defaultDeadline the deadline of a call that has none, and the time in which a request must arrive
     * @param tls null for plaintext only
     */
    public record Settings(
            InetSocketAddress address,
            int callsPerConnection,
            Duration defaultDeadline,
            Duration maxDeadline,
            @Nullable NodeTls tls) {}

    public GrpcServer(Settings settings, List<BindableService> services, AccessControl access, Meters meters) {
        this.access = access;
        this.settings = settings;
        this.services = List.copyOf(services);
        this.meters = meters;
        reportServing(() -> false);
    }

    /** Starts listening. Throws IOException if the address cannot be bound. */
    public void start() throws IOException {
        start(ResponseMemory.SENDING_TIME_MAX);
    }

    void start(Duration sendingTimeMax) throws IOException {
        AccessInterceptor guard = new AccessInterceptor(access);
        InboundLimits limits = new InboundLimits(settings.defaultDeadline());
        NettyServerBuilder builder = NettyServerBuilder.forAddress(settings.address())
                .directExecutor()
                .maxInboundMetadataSize(METADATA_BYTES_MAX)
                .maxConcurrentCallsPerConnection(settings.callsPerConnection())
                .handshakeTimeout(HandshakeFailures.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .permitKeepAliveTime(KEEPALIVE_PERMIT_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                // Keepalives close the idle streams of a client that has become unreachable.
                .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEPALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .maxConnectionIdle(IDLE_TIMEOUT_MINUTES, TimeUnit.MINUTES)
                .maxRstFramesPerWindow(RESETS_PER_CALL_SLOT * settings.callsPerConnection(), RESETS_WINDOW_SECONDS)
                .addService(ServerInterceptors.intercept(limits.limit(health.start()), health, guard))
                .addService(ServerInterceptors.intercept(limits.limit(ReflectionServices::v1), guard))
                .addService(ServerInterceptors.intercept(limits.limit(ReflectionServices::v1Alpha), guard));
        limits.install(builder, negotiator());
        MetricsInterceptor metrics = new MetricsInterceptor(meters);
        AccessInterceptor guardWithDeadlines = new AccessInterceptor(
                access, new CallDeadlines(settings.defaultDeadline(), settings.maxDeadline(), meters));
        ResponseBudget responses = new ResponseBudget(sendingTimeMax);
        for (BindableService service : services) {
            builder.addService(
                    ServerInterceptors.intercept(limits.limit(service), responses, guardWithDeadlines, metrics));
        }
        server = builder.build().start();
    }

    private ProtocolNegotiator negotiator() {
        NodeTls tls = settings.tls();
        if (tls == null) {
            return InternalProtocolNegotiators.serverPlaintext();
        }
        return GrpcTls.negotiator(
                NodeTls.PROTOCOLS,
                tls.apiKeyManager(),
                tls.clientTrustManager(),
                ClientAuth.OPTIONAL,
                tls.settings().clientMode() == TlsSettings.ClientMode.OPTIONAL,
                new HandshakeFailures(meters, "grpc"));
    }

    /** Makes the health service names {@code ready}, {@code writable} and {@code connected} follow the given checks, which must not block. */
    public void reportReadiness(BooleanSupplier ready, BooleanSupplier writable, BooleanSupplier connected) {
        health.follow("ready", ready);
        health.follow("writable", writable);
        health.follow("connected", connected);
    }

    /** Makes the empty health service name, and the name of each service, follow the check, which must not block. */
    public void reportServing(BooleanSupplier serving) {
        health.follow(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, serving);
        services.forEach(service ->
                health.follow(service.bindService().getServiceDescriptor().getName(), serving));
    }

    /** Returns the listening port. Valid only between start and close. */
    public int port() {
        Server running = server;
        if (running == null) {
            throw new IllegalStateException("The gRPC server has not been started.");
        }
        return running.getPort();
    }

    /**
     * Sets the health status to NOT_SERVING and rejects new connections and calls. Calls in flight continue. Does not
     * wait.
     */
    public void drain() {
        health.close();
        Server running = server;
        if (running != null) {
            running.shutdown();
        }
    }

    /** Waits a few seconds for calls in flight, then cancels them. Idempotent. */
    @Override
    public void close() {
        drain();
        Server running = server;
        if (running == null) {
            return;
        }
        try {
            if (!running.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                running.shutdownNow().awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            running.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
