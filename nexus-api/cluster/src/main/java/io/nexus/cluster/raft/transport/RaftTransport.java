package io.nexus.cluster.raft.transport;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.workaround.CommitIndexDelay;
import io.nexus.cluster.raft.workaround.DurableReplies;
import io.nexus.cluster.raft.workaround.ElectionGuard;
import io.nexus.cluster.raft.workaround.RaftSocketOptions;
import io.nexus.cluster.raft.workaround.RecipientCheck;
import java.net.InetSocketAddress;
import java.util.EnumSet;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Customizes the gRPC server of Ratis. It replaces the unbounded thread pool with two threads, and installs
 * {@link RaftSourceCheck}, {@link InlineAppends}, {@link RecipientCheck}, {@link DurableReplies} and {@link RaftConnectionMonitor}, and with a certificate also TLS and
 * {@link RaftSenderCheck}. It also blocks the client and admin
 * services of Ratis: Nexus calls those inside the JVM, so on the port they would only be an attack surface.
 */
public final class RaftTransport implements GrpcServices.Customizer, AutoCloseable {
    private static final int THREADS = 2;
    private static final String RAFT_PROTOCOL_SERVICE = "RaftServerProtocolService";

    private final RaftSourceCheck sourceCheck;
    private final RecipientCheck recipientCheck;
    private final DurableReplies replies;
    private final ElectionGuard electionGuard;
    private final @Nullable PeerTls tls;
    private final CommitIndexDelay commitIndexDelay;
    private final RaftConnectionMonitor connections;
    private final InlineAppends inlineAppends;
    private final ExecutorService executor = Threads.daemons("raft-grpc").fixedPool(THREADS);

    /**
     * @param nodeId the id of this node; messages addressed to another id are refused
     * @param lastSyncedIndex returns the index of a Raft group's last log entry on disk, or -1 if the group is not
     *     running
     * @param hosted returns a running Raft group, or null; must not block
     * @param onConnectionClosed receives the node id of a peer whose connection has closed; must not block
     * @param cpuPressure returns the CPU pressure, from 0 to 1
     * @param tls null if this node has no certificate
     * @param plaintextRefusal returns the reason to refuse a call without TLS from an address, or null; must not block
     */
    public RaftTransport(
            String nodeId,
            ToLongFunction<RaftGroupId> lastSyncedIndex,
            Function<RaftGroupId, @Nullable HostedGroup> hosted,
            ElectionGuard electionGuard,
            Consumer<String> onConnectionClosed,
            DoubleSupplier cpuPressure,
            @Nullable PeerTls tls,
            Function<InetSocketAddress, @Nullable String> plaintextRefusal) {
        this.sourceCheck = new RaftSourceCheck(plaintextRefusal);
        this.tls = tls;
        this.commitIndexDelay = new CommitIndexDelay(cpuPressure);
        this.recipientCheck = new RecipientCheck(nodeId, electionGuard);
        this.electionGuard = electionGuard;
        this.inlineAppends = new InlineAppends(executor, hosted);
        this.replies = new DurableReplies(lastSyncedIndex);
        this.connections = new RaftConnectionMonitor(onConnectionClosed);
    }

    ElectionGuard electionGuard() {
        return electionGuard;
    }

    public CommitIndexDelay commitIndexDelay() {
        return commitIndexDelay;
    }

    public void customize(Parameters parameters) {
        RaftSocketOptions.enable();
        InlineAppendReplies.install();
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, this);
    }

    @Override
    public NettyServerBuilder customize(NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        // gRPC runs the interceptors in reverse order of registration.
        builder.executor(executor)
                .addTransportFilter(connections)
                .intercept(connections)
                .intercept(recipientCheck)
                .intercept(replies);
        if (tls != null) {
            RaftSenderCheck senderCheck = new RaftSenderCheck(tls);
            RaftTlsNegotiator.install(builder, tls);
            builder.addTransportFilter(senderCheck).intercept(senderCheck);
        }
        builder.callExecutor(inlineAppends).intercept(inlineAppends).intercept(sourceCheck);
        return builder.intercept(new RaftProtocolOnly());
    }

    @Override
    public void close() {
        replies.close();
        executor.shutdown();
    }

    /** Rejects calls to every service but the server-to-server Raft protocol. */
    private static final class RaftProtocolOnly implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            String service = call.getMethodDescriptor().getServiceName();
            if (service != null && service.endsWith(RAFT_PROTOCOL_SERVICE)) {
                return next.startCall(call, headers);
            }
            call.close(
                    Status.PERMISSION_DENIED.withDescription(
                            "This port serves only the Raft protocol between replicas"),
                    new Metadata());
            return new ServerCall.Listener<>() {};
        }
    }
}
