package io.nexus.cluster.membership.bootstrap;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.util.MutableHandlerRegistry;
import io.nexus.cluster.membership.address.PeerChannels;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.peer.UnreadableMessages;
import io.nexus.cluster.peer.v1.FeedServiceGrpc;
import io.nexus.cluster.peer.v1.ForwardServiceGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The gRPC server on the peer port. Its keepalive and size limits match the channels of {@link PeerChannels}. */
public final class PeerServer implements AutoCloseable {
    private static final long MIN_KEEPALIVE_SECONDS = 5;
    private static final int FLOW_CONTROL_WINDOW_BYTES = 4 << 20;
    private static final int MAX_MESSAGE_BYTES = 8 << 20;
    private static final long DRAIN_TIMEOUT_SECONDS = 2;
    /**
     * Streams on the path of every allocation. Their handlers never block, so they run directly on the Netty event
     * loop.
     */
    private static final Set<String> EVENT_LOOP_METHODS = Set.of(
            ForwardServiceGrpc.getForwardMethod().getFullMethodName(),
            FeedServiceGrpc.getTailMethod().getFullMethodName());

    private final Server server;
    private final MutableHandlerRegistry addedServices = new MutableHandlerRegistry();

    /**
     * Creates the server without starting it.
     *
     * @param listen the address to bind; port 0 selects a free port
     * @param executor runs the services that may block; this object does not close it
     * @param authorizer null if this node has no certificate
     * @param plaintextCheck null if the operator has opened this node to everybody
     */
    public PeerServer(
            InetSocketAddress listen,
            NodeIdentity identity,
            List<BindableService> services,
            Executor executor,
            @Nullable PeerAuthorizer authorizer,
            @Nullable PlaintextCallerCheck plaintextCheck) {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(listen)
                .executor(executor)
                .callExecutor(new EventLoopDispatch())
                .intercept(new ClusterIdInterceptor(identity))
                .permitKeepAliveTime(MIN_KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(2 * MIN_KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(MIN_KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES);
        if (plaintextCheck != null) {
            builder.intercept(plaintextCheck);
        }
        if (authorizer != null) {
            authorizer.install(builder);
        }
        services.forEach(service -> builder.addService(UnreadableMessages.guard(service)));
        builder.fallbackHandlerRegistry(addedServices);
        this.server = builder.build();
    }

    /**
     * Binds the port.
     *
     * @throws IOException if the address is in use
     */
    public void start() throws IOException {
        server.start();
    }

    /** Adds a service to the running server. Most services exist only once the node is in a cluster. */
    public void add(BindableService service) {
        addedServices.addService(UnreadableMessages.guard(service));
    }

    static boolean runsOnEventLoop(ServerCall<?, ?> call) {
        return EVENT_LOOP_METHODS.contains(call.getMethodDescriptor().getFullMethodName());
    }

    private static final class EventLoopDispatch implements ServerCallExecutorSupplier {
        @Override
        public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
            return runsOnEventLoop(call) ? Runnable::run : null;
        }
    }

    /** Cancels all calls immediately, as a crash would. */
    public void abort() {
        server.shutdownNow();
        try {
            server.awaitTermination(DRAIN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Rejects new calls, blocks for up to two seconds while calls in flight finish, then cancels the rest. */
    @Override
    public void close() {
        server.shutdown();
        try {
            if (!server.awaitTermination(DRAIN_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                server.shutdownNow();
            }
        } catch (InterruptedException e) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
