package io.nexus.server.node;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.nexus.cluster.peer.PeerDialer;
import io.nexus.cluster.tls.TlsSettings.KeyFiles;
import io.nexus.statemachine.ratis.GroupIds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/** Calls peer and Raft ports with any certificate and node id. It keeps one connection to each. */
final class NodePortCaller implements AutoCloseable {
    private final Path ca;
    private final @Nullable KeyFiles keys;
    private final String clusterId;
    private final List<Runnable> closers = new ArrayList<>();

    /** Sends a pre-vote request for the meta group, which changes no state. */
    interface RaftConnection {
        RequestVoteReplyProto preVote(String from, String to);
    }

    /** Creates a caller that dials plaintext if it has no keys. */
    NodePortCaller(Path ca, @Nullable KeyFiles keys, String clusterId) {
        this.ca = ca;
        this.keys = keys;
        this.clusterId = clusterId;
    }

    ManagedChannel peer(String address, String claimedId) throws IOException {
        ChannelCredentials credentials = keys == null
                ? InsecureChannelCredentials.create()
                : TlsChannelCredentials.newBuilder()
                        .trustManager(ca.toFile())
                        .keyManager(keys.certificate().toFile(), keys.key().toFile())
                        .build();
        Metadata headers = new Metadata();
        headers.put(PeerDialer.CLUSTER, clusterId);
        headers.put(PeerDialer.NODE, claimedId);
        ManagedChannel channel = Grpc.newChannelBuilder(address, credentials)
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        closers.add(channel::shutdownNow);
        return channel;
    }

    RaftConnection raft(String address) throws IOException {
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(address);
        if (keys == null) {
            builder.usePlaintext();
        } else {
            builder.sslContext(GrpcSslContexts.forClient()
                    .trustManager(ca.toFile())
                    .keyManager(keys.certificate().toFile(), keys.key().toFile())
                    .build());
        }
        var channel = builder.build();
        closers.add(channel::shutdownNow);
        return (from, to) -> RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .requestVote(RequestVoteRequestProto.newBuilder()
                        .setServerRequest(RaftRpcRequestProto.newBuilder()
                                .setRequestorId(ByteString.copyFromUtf8(from))
                                .setReplyId(ByteString.copyFromUtf8(to))
                                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                                        GroupIds.of(UUID.fromString(clusterId), 0))))
                        .setPreVote(true)
                        .build());
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
