package io.nexus.cluster.raft.transport;

import io.nexus.cluster.raft.workaround.ForcedElectionLimiter;
import io.nexus.cluster.raft.workaround.PromptAppender;
import io.nexus.cluster.raft.workaround.RaftTlsDialer;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC transport of Ratis, extended with {@link PromptAppender} and {@link ForcedElectionLimiter}. It is public
 * because Ratis instantiates it by name.
 */
public final class RaftRpcType implements RpcType {
    @Override
    public String name() {
        return getClass().getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(parameters);
    }

    private static final class Factory extends GrpcFactory {
        private final RaftTransport customizer;
        private final @Nullable RaftTlsDialer tlsDialer;

        Factory(Parameters parameters) {
            super(parameters);
            this.customizer = (RaftTransport) GrpcConfigKeys.Server.servicesCustomizer(parameters);
            this.tlsDialer = RaftTlsDialer.of(parameters);
        }

        @Override
        public GrpcServices newRaftServerRpc(RaftServer server) {
            GrpcServices transport = tlsDialer == null
                    ? super.newRaftServerRpc(server)
                    : tlsDialer
                            .transportBuilder()
                            .setServer(server)
                            .setCustomizer(customizer)
                            .build();
            return ForcedElectionLimiter.wrap(transport, server.getProperties(), customizer.electionGuard());
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division group, LeaderState leader, FollowerInfo follower) {
            return new PromptAppender(
                    group, leader, follower, customizer.commitIndexDelay(), customizer.electionGuard());
        }
    }
}
