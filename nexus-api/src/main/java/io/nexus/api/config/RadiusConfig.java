package io.nexus.api.config;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node's RADIUS endpoint.
 *
 * @param authAddr null if the node takes only accounting
 */
public record RadiusConfig(@Nullable HostPort authAddr, HostPort acctAddr, Path clientsFile) {
    static final int AUTH_PORT = 1812;
    static final int ACCT_PORT = 1813;

    /** Returns a warning if an entry is in proxy mode but this node has no port for its logins. */
    public List<String> warnings(RadiusClients clients) {
        return clients.all().stream()
                .filter(client -> authAddr == null && client.mode() == RadiusClient.Mode.PROXY)
                .limit(1)
                .map(client ->
                        "the RADIUS client " + client.name() + " is in proxy mode, but this node takes no logins;"
                                + " set " + ConfigKey.RADIUS_AUTH_ADDR.path() + " and restart the node")
                .toList();
    }
}
