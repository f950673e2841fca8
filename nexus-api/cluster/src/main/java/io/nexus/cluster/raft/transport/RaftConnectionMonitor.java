package io.nexus.cluster.raft.transport;

import io.nexus.cluster.raft.workaround.RecipientCheck;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.jspecify.annotations.Nullable;

/**
 * Reports when another node's connection to this node's Raft port closes. The operating system closes the connections
 * of a dead process immediately, so this is the first sign of a dead leader.
 *
 * <p>Only connections that lasted at least a second are reported. That leaves two cases to the Ratis timeouts: a
 * flapping peer, and a peer with a rolled-back disk, which is detected within that second.
 */
final class RaftConnectionMonitor extends ServerTransportFilter implements ServerInterceptor {
    private static final long MIN_CONNECTION_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Attributes.Key<Connection> CONNECTION = Attributes.Key.create("nexus-member-connection");

    private final Consumer<String> onClosed;

    /**
     * @param onClosed receives the peer's node id on a Ratis thread; must not block
     */
    RaftConnectionMonitor(Consumer<String> onClosed) {
        this.onClosed = onClosed;
    }

    private static final class Connection {
        private final long openedNanos = System.nanoTime();
        private volatile @Nullable String peerId;
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        return attributes.toBuilder().set(CONNECTION, new Connection()).build();
    }

    @Override
    public void transportTerminated(@Nullable Attributes attributes) {
        Connection connection = attributes == null ? null : attributes.get(CONNECTION);
        if (connection == null || System.nanoTime() - connection.openedNanos < MIN_CONNECTION_AGE_NANOS) {
            return;
        }
        String peerId = connection.peerId;
        if (peerId != null) {
            onClosed.accept(peerId);
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServerCall.Listener<Q> listener = next.startCall(call, headers);
        Connection connection = call.getAttributes().get(CONNECTION);
        return connection == null || connection.peerId != null ? listener : new PeerIdListener<>(listener, connection);
    }

    /** Learns the node id of a connection's peer from its first Raft message. */
    private static final class PeerIdListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final Connection connection;

        PeerIdListener(ServerCall.Listener<Q> next, Connection connection) {
            super(next);
            this.connection = connection;
        }

        @Override
        public void onMessage(Q message) {
            if (connection.peerId == null) {
                RaftRpcRequestProto request = RecipientCheck.header(message);
                connection.peerId = request == null
                        ? null
                        : RaftPeerId.valueOf(request.getRequestorId()).toString();
            }
            super.onMessage(message);
        }
    }
}
