package io.nexus.server.node;

import io.nexus.cluster.tls.TlsSettings;
import io.nexus.server.access.AccessControl;
import io.nexus.server.config.HostPort;
import io.nexus.server.config.NodeConfig;
import io.nexus.server.config.SecurityConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Tells the operator which protections a node lacks. A node that listens only on loopback needs none. */
final class SecurityWarnings {
    private static final String MANUAL = "; see docs/operations/security.md";

    private SecurityWarnings() {}

    static List<String> of(NodeConfig config, AccessControl access) {
        SecurityConfig security = config.security();
        TlsSettings tls = security.tls();
        boolean exposesClientPorts =
                isExposed(config.api().grpcAddr(), config.api().httpAddr());
        boolean isExposed = exposesClientPorts
                || isExposed(config.cluster().peerAddr(), config.cluster().raftAddr());
        boolean isAuthOff = security.authentication() == SecurityConfig.Authentication.OFF;
        List<String> warnings = new ArrayList<>();
        if (security.authentication() == SecurityConfig.Authentication.LOOPBACK && isExposed) {
            warnings.add(
                    "this node listens beyond loopback without TLS, so its traffic is unprotected, and it serves other"
                            + " machines only if they have a credential"
                            + access.recentAnonymousCall()
                                    .map(call -> "; it has refused " + call)
                                    .orElse("")
                            + MANUAL);
        } else if (tls == null && isExposed) {
            warnings.add((isAuthOff
                            ? "this node listens beyond loopback without TLS or authentication, so anyone who reaches it can read and release every address"
                            : "this node listens beyond loopback without TLS, so API keys travel in plaintext and anyone who reads its traffic can act as a node")
                    + MANUAL);
        } else if (isAuthOff && exposesClientPorts) {
            warnings.add("security.auth is off, so anyone who reaches this node can read and release every address"
                    + MANUAL);
        }
        if (security.authentication() == SecurityConfig.Authentication.OPTIONAL) {
            warnings.add("security.auth is optional, so this node permits every call without credentials"
                    + access.recentAnonymousCall()
                            .map(call -> "; the latest was " + call)
                            .orElse("; there was none in the last ten minutes"));
        }
        if (tls != null && tls.clientMode() == TlsSettings.ClientMode.OPTIONAL && exposesClientPorts) {
            warnings.add(
                    "security.client_tls is optional, so clients may send API keys and subscriber data in plaintext");
        }
        return warnings;
    }

    private static boolean isExposed(HostPort... addresses) {
        return !Stream.of(addresses).allMatch(HostPort::isLoopback);
    }
}
