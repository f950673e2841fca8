package io.nexus.cluster.raft.workaround;

import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.cluster.peer.tls.ServerVerifier;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSslSessionContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.util.function.CheckedFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes Ratis dial each peer with TLS and accept only that member's certificate. Ratis 3.3.0 has one TLS context for
 * all peers, but reads it from its builder whenever it creates a peer's channels. This class sets the peer's own
 * context just before. {@link RaftAddressResolver} calls it.
 *
 * <p>A Raft configuration can name a node that is no member: a node that lost its disk stays in it until each group has
 * added the replacement. No certificate would pass for that node, so it gets a client whose channels are already closed.
 * Ratis then treats it like any unreachable peer, and the replacement at the same address sees no failed handshakes.
 *
 * <p>This class can go when Ratis accepts a TLS context for each peer. Thread-safe.
 */
public final class RaftTlsDialer {
    private final PeerTls tls;
    private final GrpcServicesImpl.Builder builder = GrpcServicesImpl.newBuilder();
    private final Map<RaftPeerId, Dialed> dialed = new ConcurrentHashMap<>();

    private record Dialed(BooleanSupplier isOutdated, List<ManagedChannel> channels) {}

    public RaftTlsDialer(PeerTls tls) {
        this.tls = tls;
    }

    public void putInto(Parameters parameters) {
        parameters.put(RaftTlsDialer.class.getName(), this, RaftTlsDialer.class);
    }

    /** Returns null if the node dials plaintext. */
    public static @Nullable RaftTlsDialer of(Parameters parameters) {
        return parameters.get(RaftTlsDialer.class.getName(), RaftTlsDialer.class);
    }

    /** Returns the builder from which the Ratis transport must be built. */
    public GrpcServicesImpl.Builder transportBuilder() {
        return builder;
    }

    /** Creates the Ratis client of a peer. Does not wait for a connection. */
    synchronized Object connect(RaftPeer peer, CheckedFunction<RaftPeer, Object, IOException> createClient)
            throws IOException {
        String nodeId = peer.getId().toString();
        if (!tls.members().contains(nodeId)) {
            Object client = createClient.apply(peer);
            channels(client).forEach(ManagedChannel::shutdownNow);
            dialed.put(peer.getId(), new Dialed(() -> tls.members().contains(nodeId), List.of()));
            return client;
        }
        ServerVerifier verifier = tls.verifyMember(nodeId, peer.getAddress());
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
        builder.setServerSslContextForClient(context);
        Object client = createClient.apply(peer);
        dialed.put(
                peer.getId(),
                new Dialed(() -> verifier.isOutdated() || !tls.members().contains(nodeId), channels(client)));
        return client;
    }

    /**
     * Closes the peer's channels if they are {@link ServerVerifier#isOutdated outdated} or its membership has changed.
     * Ratis would let a stream of log entries run for several more seconds.
     *
     * @return whether the caller must now reset the peer's client
     */
    boolean closeIfOutdated(RaftPeerId peer) {
        Dialed current = dialed.get(peer);
        if (current == null || !current.isOutdated.getAsBoolean()) {
            return false;
        }
        dialed.remove(peer, current);
        current.channels.forEach(ManagedChannel::shutdownNow);
        return true;
    }

    private static List<ManagedChannel> channels(Object client) throws IOException {
        List<ManagedChannel> channels = new ArrayList<>();
        try {
            for (Field field : client.getClass().getDeclaredFields()) {
                field.setAccessible(true);
                if (field.get(client) instanceof ManagedChannel channel) {
                    channels.add(channel);
                }
            }
        } catch (IllegalAccessException e) {
            throw new IOException("Cannot read the channels of a Ratis client", e);
        }
        return channels;
    }
}
