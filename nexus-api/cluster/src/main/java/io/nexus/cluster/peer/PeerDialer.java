package io.nexus.cluster.peer;

import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.stub.MetadataUtils;
import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.cluster.peer.tls.ServerVerifier;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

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
    public static final Metadata.Key<String> NODE = Metadata.Key.of("nexus-node-id", Metadata.ASCII_STRING_MARSHALLER);

    private static final long PING_INTERVAL_SECONDS = 10;
    private static final long PING_TIMEOUT_SECONDS = 2;

    /** Allows two SYN retransmissions. With Netty's 30 s, the later ones would notice a repaired link up to 16 s late. */
    private static final int CONNECT_TIMEOUT_MILLIS = 4_000;
    /** The flow-control window of the shared channel is small, because urgent messages queue behind data in flight. */
    private static final int LIVE_WINDOW_BYTES = 1 << 20;

    private static final int BULK_WINDOW_BYTES = 4 << 20;
    private static final int MAX_MESSAGE_BYTES = 8 << 20;

    private final Metadata headers = new Metadata();
    private final @Nullable PeerTls tls;

    /**
     * @param clusterId empty while this node has not joined a cluster
     * @param tls null if this node has no certificate
     */
    public PeerDialer(String clusterId, String selfId, @Nullable PeerTls tls) {
        this.tls = tls;
        if (!clusterId.isEmpty()) {
            headers.put(CLUSTER, clusterId);
        }
        headers.put(NODE, selfId);
    }

    /**
     * Returns a new channel, which connects on first use. The caller must close it. If the topology has a node at the
     * address, a TLS server must be that node.
     */
    public PeerChannel dial(String address) {
        return dialPeer(address, LIVE_WINDOW_BYTES, peerTls -> peerTls.verifyAddress(address));
    }

    /** Like {@link #dial}, but a TLS server must be the given member. */
    public PeerChannel dialMember(String nodeId, String address) {
        return dialPeer(address, LIVE_WINDOW_BYTES, peerTls -> peerTls.verifyMember(nodeId, address));
    }

    /** Like {@link #dialMember}, for transfers of whole segments. */
    public PeerChannel dialBulk(String nodeId, String address) {
        return dialPeer(address, BULK_WINDOW_BYTES, peerTls -> peerTls.verifyMember(nodeId, address));
    }

    /** Uses TLS in every mode if this node has a certificate, and accepts any node certificate for the host. */
    public PeerChannel dialForJoin(String address) {
        return open(address, LIVE_WINDOW_BYTES, tls == null ? null : tls.verifyHost(address));
    }

    /** Like {@link #dial}, but ignores the topology, which may be outdated. */
    public PeerChannel dialAnyNode(String address) {
        return dialPeer(address, LIVE_WINDOW_BYTES, peerTls -> peerTls.verifyHost(address));
    }

    /** Like {@link #dialAnyNode}, for an IP address that no certificate lists. It verifies another address's host. */
    public PeerChannel dialByIp(String address, String certifiedAddress) {
        return dialPeer(address, LIVE_WINDOW_BYTES, peerTls -> peerTls.verifyHost(certifiedAddress));
    }

    private PeerChannel dialPeer(String address, int windowBytes, Function<PeerTls, ServerVerifier> verifier) {
        return open(address, windowBytes, tls != null && tls.dialsTls() ? verifier.apply(tls) : null);
    }

    private static SslContext sslContext(PeerTls tls, ServerVerifier verifier) {
        try {
            SslContext context = GrpcSslContexts.forClient()
                    .protocols(PeerTls.PROTOCOL)
                    .keyManager(tls.certificates().peerKeyManager())
                    .trustManager(verifier)
                    .sessionTimeout(1)
                    .build();
            // A resumed session would skip the verifier.
            if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
                sessions.setSessionCacheEnabled(false);
            }
            return context;
        } catch (SSLException e) {
            throw new IllegalStateException("Cannot create the TLS context of a peer channel.", e);
        }
    }

    private PeerChannel open(String address, int windowBytes, @Nullable ServerVerifier verifier) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        String hostWithoutBrackets = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(
                        hostWithoutBrackets, Integer.parseInt(address.substring(colon + 1)))
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .keepAliveTime(PING_INTERVAL_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .keepAliveWithoutCalls(true)
                .flowControlWindow(windowBytes)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES);
        if (tls == null || verifier == null) {
            builder.usePlaintext();
        } else {
            builder.sslContext(sslContext(tls, verifier));
        }
        return new PeerChannel(builder.build(), verifier);
    }
}
