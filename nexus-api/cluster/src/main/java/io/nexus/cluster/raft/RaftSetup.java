package io.nexus.cluster.raft;

import io.nexus.cluster.peer.tls.PeerTls;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The identity, storage directory and listen address of this node's Ratis server.
 *
 * @param directory holds the Raft logs and nothing else; created if it is missing
 * @param host the address to listen on, or {@code 0.0.0.0} for all; peers dial the address in the topology
 * @param overrides Ratis properties that replace the defaults of {@code RatisSettings}
 * @param incarnations returns the newest incarnation of a segment that this node knows; must not block
 * @param tls null if this node has no certificate
 * @param plaintextRefusal returns the reason to refuse a call without TLS from an address, or null; must not block
 */
public record RaftSetup(
        String nodeId,
        UUID clusterId,
        Path directory,
        String host,
        int port,
        Map<String, String> overrides,
        IntUnaryOperator incarnations,
        @Nullable PeerTls tls,
        Function<InetSocketAddress, @Nullable String> plaintextRefusal) {
    public RaftSetup {
        overrides = Map.copyOf(overrides);
    }
}
