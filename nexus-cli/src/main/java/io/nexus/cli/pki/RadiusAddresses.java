package io.nexus.cli.pki;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.server.config.HostPort;
import io.nexus.server.config.RadiusConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Chooses the RADIUS listen addresses of new nodes. Accounting always uses the port after the one for logins. */
final class RadiusAddresses {
    static final int DEFAULT_PORT = 1812;

    private static final int PORT_STEP = 10;
    private static final int PORT_MAX = 65_534;

    private final List<HostPort> taken = new ArrayList<>();
    private final int firstPort;

    /** @param existing the settings of the existing nodes, of which the first gives the default port */
    RadiusAddresses(List<RadiusConfig> existing) {
        for (RadiusConfig config : existing) {
            Stream.ofNullable(config.authAddr()).forEach(taken::add);
            taken.add(config.acctAddr());
        }
        firstPort = existing.isEmpty()
                ? DEFAULT_PORT
                : taken.get(0).port() - (existing.get(0).authAddr() == null ? 1 : 0);
    }

    static RadiusConfig endpoint(HostPort auth, Path clientsFile) {
        return new RadiusConfig(auth, new HostPort(auth.host(), auth.port() + 1), clientsFile, "");
    }

    /**
     * Returns each node's settings, by name.
     *
     * @param requested the values of {@code --radius-listen}
     */
    Map<String, RadiusConfig> assign(List<NodeSpec> nodes, List<NodeSpec> requested, Path clientsFile) {
        Map<String, RadiusConfig> assigned = new HashMap<>();
        for (NodeSpec address : requested) {
            if (assigned.containsKey(address.name())
                    || nodes.stream().noneMatch(node -> node.name().equals(address.name()))) {
                throw new CommandException(
                        ExitCode.USAGE,
                        "--radius-listen needs NAME=HOST[:PORT] with the name of a new node, once for each. Check "
                                + address.name() + ".");
            }
            assigned.put(address.name(), take(address.host(), address.port(), clientsFile));
        }
        nodes.forEach(node ->
                assigned.computeIfAbsent(node.name(), name -> take(node.host(), NodeSpec.ANY_PORT, clientsFile)));
        return assigned;
    }

    private RadiusConfig take(String host, int requestedPort, Path clientsFile) {
        HostPort auth = new HostPort(host, requestedPort == NodeSpec.ANY_PORT ? firstPort : requestedPort);
        while (requestedPort == NodeSpec.ANY_PORT && isTaken(auth)) {
            auth = new HostPort(host, auth.port() + PORT_STEP);
        }
        if (isTaken(auth) || auth.port() > PORT_MAX) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "The RADIUS ports from " + auth + " are not free. Choose others with --radius-listen.");
        }
        RadiusConfig endpoint = endpoint(auth, clientsFile);
        taken.addAll(List.of(auth, endpoint.acctAddr()));
        return endpoint;
    }

    private boolean isTaken(HostPort auth) {
        return taken.stream()
                .filter(other -> Names.canonical(other.host()).equals(Names.canonical(auth.host())))
                .anyMatch(other -> other.port() == auth.port() || other.port() == auth.port() + 1);
    }
}
