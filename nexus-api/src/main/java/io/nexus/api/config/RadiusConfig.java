package io.nexus.api.config;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node's RADIUS endpoint.
 *
 * @param authAddr null if the node takes only accounting
 * @param sourceAddr the local IP address of the sockets to upstreams of its family; empty if the route selects it
 */
public record RadiusConfig(@Nullable HostPort authAddr, HostPort acctAddr, Path clientsFile, String sourceAddr) {
    static final int AUTH_PORT = 1812;
    static final int ACCT_PORT = 1813;

    public RadiusConfig(@Nullable HostPort authAddr, HostPort acctAddr, Path clientsFile) {
        this(authAddr, acctAddr, clientsFile, "");
    }

    /** Returns warnings about entries that are valid, but will probably not work. */
    public List<String> warnings(RadiusClients clients) {
        return Stream.concat(missingLoginPort(clients), mixedSecrets(clients)).toList();
    }

    /** This is no error, because some servers select the secret by NAS-Identifier. */
    private static Stream<String> mixedSecrets(RadiusClients clients) {
        Map<InetSocketAddress, Map.Entry<String, SharedSecret>> firstByPort = new HashMap<>();
        for (RadiusClient client : clients.all()) {
            if (client.mode() != RadiusClient.Mode.PROXY) {
                continue;
            }
            for (SharedSecret secret :
                    client.upstreamSecrets().distinct().limit(2).toList()) {
                for (RadiusClient.Upstream upstream : client.upstreams()) {
                    for (InetSocketAddress port : List.of(upstream.auth(), upstream.accounting())) {
                        var first = firstByPort.putIfAbsent(port, Map.entry(client.name(), secret));
                        if (first != null && !first.getValue().equals(secret)) {
                            return Stream.of(mixedSecretsWarning(upstream, first.getKey(), client.name()));
                        }
                    }
                }
            }
        }
        return Stream.empty();
    }

    private static String mixedSecretsWarning(RadiusClient.Upstream upstream, String first, String second) {
        return "the RADIUS upstream " + upstream + " gets different secrets from the "
                + (first.equals(second) ? "client " + first : "clients " + first + " and " + second)
                + ", but most AAA servers have one secret for a node; name that one in upstream_secret_file";
    }

    private Stream<String> missingLoginPort(RadiusClients clients) {
        return clients.all().stream()
                .filter(client -> authAddr == null && client.mode() == RadiusClient.Mode.PROXY)
                .limit(1)
                .map(client ->
                        "the RADIUS client " + client.name() + " is in proxy mode, but this node takes no logins;"
                                + " set " + ConfigKey.RADIUS_AUTH_ADDR.path() + " and restart the node");
    }
}
