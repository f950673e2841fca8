package io.nexus.server.config;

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

    /** Returns warnings about entries that are valid, but will probably not work or expose passwords. */
    public List<String> warnings(RadiusClients clients) {
        return Stream.of(missingLoginPort(clients), mixedSecrets(clients), exposedUpstreamSecret(clients))
                .flatMap(warnings -> warnings)
                .toList();
    }

    /**
     * Finds a BNG that has the upstream secret of BNGs with other secrets. An entry in shadow mode does not count, because its
     * source is usually the AAA server itself.
     */
    private static Stream<String> exposedUpstreamSecret(RadiusClients clients) {
        List<RadiusClient> proxies = clients.all().stream()
                .filter(client -> client.mode() == RadiusClient.Mode.PROXY)
                .toList();
        Map<SharedSecret, String> entryByUpstreamSecret = new HashMap<>();
        for (RadiusClient client : proxies) {
            SharedSecret upstream = client.overrides().upstream();
            if (upstream != null && !client.bngSecrets().allMatch(upstream::equals)) {
                entryByUpstreamSecret.putIfAbsent(upstream, client.name());
            }
        }
        if (entryByUpstreamSecret.isEmpty()) {
            return Stream.empty();
        }
        return proxies.stream()
                .flatMap(client -> Stream.concat(
                                client.bngSecrets(),
                                Stream.ofNullable(client.overrides().disconnect()))
                        .filter(entryByUpstreamSecret::containsKey)
                        .map(secret -> "a BNG of the RADIUS client " + client.name() + " has the secret of "
                                + entryByUpstreamSecret.get(secret)
                                + ".upstream_secret_file, which decrypts the passwords of other BNGs"
                                + " on their way to the AAA server; choose an upstream secret that no BNG has"))
                .limit(1);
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
