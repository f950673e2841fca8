package io.nexus.api.peer;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.util.concurrent.TimeUnit;

/**
 * Opens gRPC channels to the peer ports of other nodes. Each reconnect resolves the host name again.
 *
 * <p>A connection is closed when sent data stays unacknowledged for two seconds, because gRPC also uses the keepalive
 * timeout as the TCP user timeout. After a partition heals, a new connection then works at once instead of waiting for
 * the next TCP retransmission. Pings alone would be too slow, since gRPC allows only one every ten seconds.
 */
public final class PeerDialer {
    public static final Metadata.Key<String> CLUSTER =
            Metadata.Key.of("nexus-cluster-id", Metadata.ASCII_STRING_MARSHALLER);
    static final Metadata.Key<String> NODE = Metadata.Key.of("nexus-node-id", Metadata.ASCII_STRING_MARSHALLER);

    private static final long PING_INTERVAL_SECONDS = 10;
    private static final long PING_TIMEOUT_SECONDS = 2;
    /** The flow-control window of the shared channel is small, because urgent messages queue behind data in flight. */
    private static final int LIVE_WINDOW_BYTES = 1 << 20;

    private static final int BULK_WINDOW_BYTES = 4 << 20;
    private static final int MAX_MESSAGE_BYTES = 8 << 20;

    private final Metadata headers = new Metadata();

    /**
     * Creates a dialer.
     *
     * @param clusterId empty while this node has not joined a cluster
     */
    public PeerDialer(String clusterId, String selfId) {
        if (!clusterId.isEmpty()) {
            headers.put(CLUSTER, clusterId);
        }
        headers.put(NODE, selfId);
    }

    /** Returns a new channel, which connects on first use. The caller must close it. */
    public ManagedChannel dial(String address) {
        return dial(address, LIVE_WINDOW_BYTES);
    }

    /** Like {@link #dial}, for transfers of whole segments. */
    public ManagedChannel dialBulk(String address) {
        return dial(address, BULK_WINDOW_BYTES);
    }

    private ManagedChannel dial(String address, int windowBytes) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        String hostWithoutBrackets = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        return NettyChannelBuilder.forAddress(hostWithoutBrackets, Integer.parseInt(address.substring(colon + 1)))
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .keepAliveTime(PING_INTERVAL_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .keepAliveWithoutCalls(true)
                .flowControlWindow(windowBytes)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .build();
    }
}
