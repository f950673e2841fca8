package io.nexus.server.node;

import io.nexus.cluster.peer.tls.Members;
import io.nexus.cluster.peer.tls.NodeCertificate;
import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.cluster.tls.PemFiles;
import io.nexus.cluster.tls.TlsFileException;
import io.nexus.cluster.tls.TlsSettings;
import io.nexus.server.config.NodeConfig;
import io.nexus.statemachine.model.NodeEntry;
import java.nio.file.Path;
import java.util.Optional;

/** Checks that the other nodes will accept this node's certificate as its identity. */
public final class OwnCertificateCheck {
    private OwnCertificateCheck() {}

    /**
     * Checks the configured certificate, if there is one, against the configured name and addresses.
     *
     * @throws TlsFileException if the certificate does not fit
     */
    public static void requireFit(NodeConfig config, String machineName) {
        TlsSettings settings = config.security().tls();
        if (settings != null) {
            Path file = settings.node().certificate();
            NodeCertificate certificate =
                    new NodeCertificate(PemFiles.certificates(file).get(0));
            configurationProblem(certificate, new NodeSetup(config, machineName).self(""))
                    .ifPresent(problem -> {
                        throw new TlsFileException(file, problem);
                    });
        }
    }

    /**
     * Checks the current certificate against the configuration and the topology.
     *
     * @param self this node with its configured name and addresses
     */
    static Optional<TlsFileException> check(PeerTls tls, NodeEntry self) {
        NodeCertificate certificate = new NodeCertificate(tls.ownCertificate());
        Path file = tls.certificates().settings().node().certificate();
        return configurationProblem(certificate, self)
                .or(() -> topologyProblem(certificate, tls.members(), self.nodeId()))
                .map(problem -> new TlsFileException(file, problem));
    }

    private static Optional<String> configurationProblem(NodeCertificate certificate, NodeEntry self) {
        return Optional.ofNullable(certificate.servingProblem(self))
                .map(problem -> "does not identify this node: " + problem + ". Issue a certificate for node "
                        + self.name() + " at " + self.peerAddr()
                        + ", or correct cluster.peer_id and cluster.advertise_host.");
    }

    /** The other nodes know this node by its recorded entry until they have recorded a new name or address. */
    private static Optional<String> topologyProblem(NodeCertificate certificate, Members members, String nodeId) {
        return members.byId(nodeId)
                .filter(recorded -> members.listed().size() > 1)
                .map(certificate::identityProblem)
                .map(problem -> "does not identify this node as the cluster has recorded it: " + problem
                        + ". To change a node's name or host, use a certificate for both the old and the new one.");
    }
}
