package io.nexus.cli.bench.rivals.login;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Configures the nodes of a {@link NexusBackend} as RADIUS proxies in front of one server on loopback. */
public final class ProxySettings {
    /** If true, the nodes are the client {@code separate} of {@link FreeRadius}, and must convert each password. */
    private static final boolean SEPARATE_SECRET = "1".equals(System.getenv("BENCH_SEPARATE_SECRET"));

    private final Path clientsFile;
    private final List<RadiusPorts> ports;

    /**
     * Writes the clients file and its secret to {@code dir}.
     *
     * @param basePort the first of six UDP ports
     */
    public ProxySettings(Path dir, int basePort, RadiusPorts upstream) {
        this.clientsFile = dir.resolve("radius.yaml");
        this.ports = IntStream.range(0, NexusBackend.NODES)
                .mapToObj(node -> RadiusPorts.startingAt(basePort + 2 * node))
                .toList();
        try {
            Path secret = Files.writeString(dir.resolve("bngs.secret"), FreeRadius.SECRET);
            Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
            Files.writeString(dir.resolve("aaa.secret"), "separate-" + FreeRadius.SECRET);
            Files.writeString(
                    clientsFile,
                    """
                    - name: bngs
                      networks: [127.0.0.1/32]
                      secret_file: bngs.secret
                      mode: proxy
                      upstreams: ["127.0.0.1:%s:%s"]
                      pools: ["{Called-Station-Id}"]
                      unsigned: [upstreams]
                    """.formatted(upstream.authentication(), upstream.accounting())
                            + (SEPARATE_SECRET ? "  upstream_secret_file: aaa.secret\n" : ""));
        } catch (IOException e) {
            throw new CommandException(ExitCode.FAILED, "Cannot configure the RADIUS proxy: " + e);
        }
    }

    public List<RadiusPorts> ports() {
        return ports;
    }

    /** Returns the common environment variables with those of one node, counted from 0. */
    public Map<String, String> environment(int node, Map<String, String> common) {
        Map<String, String> environment = new HashMap<>(common);
        environment.put("NEXUS_RADIUS_AUTH_ADDR", "127.0.0.1:" + ports.get(node).authentication());
        environment.put("NEXUS_RADIUS_ACCT_ADDR", "127.0.0.1:" + ports.get(node).accounting());
        environment.put("NEXUS_RADIUS_CLIENTS_FILE", clientsFile.toString());
        if (SEPARATE_SECRET) {
            environment.put("NEXUS_RADIUS_SOURCE_ADDR", "127.0.0.2");
        }
        return environment;
    }
}
