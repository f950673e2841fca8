package io.nexus.cli.pki;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.server.config.ConfigLoader;
import io.nexus.server.config.NodeConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A node that is already in the cluster's directory, with its configuration as the operator left it. */
record NodeFiles(NodeSpec spec, NodeConfig config, IssuedCertificate certificate) {
    /** Returns the nodes that have a configuration file and whose certificate is not revoked. */
    static List<NodeFiles> read(CertificateStore store) {
        List<NodeFiles> nodes = new ArrayList<>();
        for (IssuedCertificate certificate : store.current()) {
            Path file = store.dir().resolve(certificate.name()).resolve(ConfigWriter.FILE_NAME);
            if (certificate.isNode() && Files.exists(file)) {
                String certifiedHost = certificate.hosts().get(0);
                NodeConfig config = load(file, certifiedHost);
                NodeSpec spec = new NodeSpec(
                        certificate.name(),
                        certificate.namesMember(),
                        config.advertisedHost(certifiedHost),
                        config.api().grpcAddr().port());
                nodes.add(new NodeFiles(spec, config, certificate));
            }
        }
        return nodes;
    }

    /** Returns the peer address, which the operator may have moved away from the other ports. */
    String peerAddress() {
        return config.cluster().peerAddr().at(spec.host()).toString();
    }

    private static NodeConfig load(Path file, String machineName) {
        ConfigLoader.Loaded loaded = ConfigLoader.load(file, Map.of(), machineName);
        NodeConfig config = loaded.config();
        if (config == null) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "The configuration " + file + " is invalid:\n  " + String.join("\n  ", loaded.errors()));
        }
        return config;
    }
}
