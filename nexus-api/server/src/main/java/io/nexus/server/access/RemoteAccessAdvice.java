package io.nexus.server.access;

import io.nexus.server.config.HostPort;
import java.net.Inet4Address;
import java.net.InetAddress;

/**
 * Tells the operator of a node without security settings how to admit callers on other machines. The commands fit the
 * node's own listen address, because they must work as printed.
 *
 * @param grpcAddr the address on which this node listens for gRPC
 */
public record RemoteAccessAdvice(HostPort grpcAddr) {
    private static final HostPort DEFAULT_SERVER = new HostPort("127.0.0.1", 9000);

    /** Returns the text of the refusal for a caller without a credential. */
    String refusal(ClientRequest request) {
        InetAddress source = request.source();
        // A network has no zone (RFC 4007), which Java appends to a link-local address.
        String address = source.getHostAddress().replaceFirst("%.*", "");
        return "This node has no security settings, so it serves a caller without a credential only from loopback, and"
                + " this request came " + (request.isForwarded() ? "through a proxy at " : "from ") + address
                + (request.isForwarded()
                        ? ". Give the client an API key from `nexus key create NAME --role bng`. To admit everybody who can reach that proxy, "
                        : ". To admit that address, ")
                + grant(address + (source instanceof Inet4Address ? "/32" : "/128"))
                + ". To admit everybody, restart the node with NEXUS_AUTH=off.";
    }

    /** Returns the instruction that gives the role {@code bng} to a network, as a clause that starts with a verb. */
    public String grant(String network) {
        HostPort server = grpcAddr.isLoopback() ? grpcAddr : grpcAddr.at(DEFAULT_SERVER.host());
        return (grpcAddr.isWildcard() || grpcAddr.isLoopback()
                        ? ""
                        : "restart the node with NEXUS_GRPC_ADDR=" + grpcAddr.at("")
                                + ", so that it also listens on loopback, and ")
                + "run `nexus key create NAME --role bng --network " + network
                + (server.equals(DEFAULT_SERVER) ? "" : " --server " + server) + "` on the node's machine";
    }
}
