package io.nexus.cli.local;

import io.nexus.api.client.ClientSecurity;
import io.nexus.cli.pki.CertificateStore;
import io.nexus.cli.pki.ClusterDirectory;
import io.nexus.cli.pki.NodeSpec;
import io.nexus.cli.profile.Profile;
import io.nexus.cluster.common.ApiKeys;
import io.nexus.server.config.ConfigKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The CA, node certificates and admin key of a cluster on this machine, in a directory that {@code nexus cert} accepts.
 * The nodes take their settings from {@link #environment}, and not from the configuration files in that directory.
 */
public final class LocalSecurity {
    private final Path dir;
    private final Profile profile;

    private LocalSecurity(Path dir, Profile profile) {
        this.dir = dir;
        this.profile = profile;
    }

    /**
     * Writes the credentials that the directory does not have yet.
     *
     * @param names the nodes' peer ids
     * @param servers the nodes' gRPC addresses, in the same order; each certificate covers its node's host
     */
    public static LocalSecurity create(Path dir, List<String> names, List<String> servers) {
        return create(dir, names, servers, List.of());
    }

    /** Like {@link #create(Path, List, List)}, with further hosts that every certificate covers. */
    public static LocalSecurity create(Path dir, List<String> names, List<String> servers, List<String> sharedHosts) {
        List<NodeSpec> nodes = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            String server = servers.get(i);
            nodes.add(NodeSpec.parse(names.get(i) + "=" + server.substring(0, server.lastIndexOf(':'))));
        }
        Path absolute = dir.toAbsolutePath();
        try {
            new ClusterDirectory(absolute)
                    .addNodes(new ClusterDirectory.Request(
                            nodes, sharedHosts, CertificateStore.DEFAULT_DAYS, null, null, null, List.of()));
            Profile written = Profile.read(profileFile(absolute));
            Profile profile = new Profile(servers, written.tlsCa(), written.tlsCrl(), null, null, written.apiKey());
            profile.write(profileFile(absolute));
            return new LocalSecurity(absolute, profile);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write the cluster's credentials to " + dir, e);
        }
    }

    public Path dir() {
        return dir;
    }

    public Path caFile() {
        return dir.resolve(CertificateStore.CA_FILE);
    }

    public String adminKey() {
        return Objects.requireNonNull(profile.apiKey());
    }

    /** Returns the settings with which a client connects as the admin. */
    public ClientSecurity clientSecurity() {
        return ClientSecurity.tls(caFile(), dir.resolve(CertificateStore.CRL_FILE))
                .withApiKey(adminKey());
    }

    public Path profileFile() {
        return profileFile(dir);
    }

    private static Path profileFile(Path dir) {
        return dir.resolve(CertificateStore.ADMIN).resolve(Profile.FILE_NAME);
    }

    /** Returns the security settings of a node as environment variables. */
    public Map<String, String> environment(String name) {
        Path home = dir.resolve(name);
        return Map.of(
                ConfigKey.TLS_CERT.env(), home.resolve("node.crt").toString(),
                ConfigKey.TLS_KEY.env(), home.resolve("node.key").toString(),
                ConfigKey.TLS_CA.env(), home.resolve(CertificateStore.CA_FILE).toString(),
                ConfigKey.TLS_CRL.env(), home.resolve(CertificateStore.CRL_FILE).toString(),
                ConfigKey.ADMIN_KEY_HASHES.env(), ApiKeys.hash(adminKey()));
    }
}
