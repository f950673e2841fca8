package io.nexus.api.raft.transport;

import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.raft.workaround.CommitIndexNotifier;
import io.nexus.api.raft.workaround.DurableReplies;
import io.nexus.api.raft.workaround.RaftSocketOptions;
import io.nexus.api.raft.workaround.RecipientCheck;
import java.util.EnumSet;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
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

/**
 * What we change in Ratis' own gRPC server: two threads instead of a pool without limit, nobody but members may
 * call, and a member only has what is on its disk. Clients and administration come through this JVM, so their services on the port would
 * only be a way in.
 */
public final class RaftTransport implements GrpcServices.Customizer, AutoCloseable {
    private static final int THREADS = 2;
    private static final String MEMBERS_SERVICE = "RaftServerProtocolService";

    private final RecipientCheck addressee;
    private final DurableReplies replies;
    private final CommitIndexNotifier news = new CommitIndexNotifier();
    private final MemberConnections connections;
    private final ExecutorService executor = Threads.daemons("raft-grpc").fixedPool(THREADS);

    /**
     * @param nodeId of this node: what is meant for others is refused
     * @param synced as {@link DurableReplies} wants it
     * @param ended as {@link MemberConnections} wants it
     */
    public RaftTransport(String nodeId, ToLongFunction<RaftGroupId> synced, Consumer<String> ended) {
        this.addressee = new RecipientCheck(nodeId);
        this.replies = new DurableReplies(synced);
        this.connections = new MemberConnections(ended);
    }

    public void customize(Parameters parameters) {
        RaftSocketOptions.enable();
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, this);
        news.putInto(parameters);
    }

    @Override
    public NettyServerBuilder customize(NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        // The last one given looks first.
        return builder.executor(executor)
                .addTransportFilter(connections)
                .intercept(connections)
                .intercept(addressee)
                .intercept(replies)
                .intercept(new MembersOnly());
    }

    @Override
    public void close() {
        news.close();
        replies.close();
        executor.shutdown();
    }

    private static final class MembersOnly implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            String service = call.getMethodDescriptor().getServiceName();
            if (service != null && service.endsWith(MEMBERS_SERVICE)) {
                return next.startCall(call, headers);
            }
            call.close(
                    Status.PERMISSION_DENIED.withDescription("only members of the group may call this port"),
                    new Metadata());
            return new ServerCall.Listener<>() {};
        }
    }
}
