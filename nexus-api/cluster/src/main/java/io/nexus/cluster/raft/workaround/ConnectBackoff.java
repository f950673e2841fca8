package io.nexus.cluster.raft.workaround;

import java.io.IOException;
import java.lang.reflect.Method;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Cancels gRPC's reconnect backoff on the channels to a Raft peer. The backoff grows to two minutes while a peer is
 * down, and every call fails until it is over. Ratis 3.3.0 cancels it after a failed append but not after a failed vote
 * request, so a candidate could not reach a peer that has returned. The method is on a package-private class of Ratis,
 * so it is called by reflection.
 *
 * <p>This class can be removed when {@code ConnectBackoffIntegrationTest} passes without it.
 */
final class ConnectBackoff {
    private ConnectBackoff() {}

    /** Makes the channels resolve the peer's name and reconnect now, unless they are connected. Does not block. */
    static void reset(GrpcServicesImpl transport, RaftPeerId peer) throws IOException {
        Object client = transport.getProxies().getProxy(peer);
        try {
            Method reset = client.getClass().getMethod("resetConnectBackoff");
            reset.setAccessible(true);
            reset.invoke(client);
        } catch (ReflectiveOperationException e) {
            throw new IOException("Cannot reset the connect backoff of Raft peer " + peer, e);
        }
    }
}
