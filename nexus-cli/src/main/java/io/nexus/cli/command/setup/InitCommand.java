package io.nexus.cli.command.setup;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.pki.ClusterDirectory;
import io.nexus.cli.pki.ClusterDirectory.AddedNode;
import io.nexus.cli.pki.ClusterDirectory.PeerUpdate;
import io.nexus.cli.pki.KubernetesNames;
import io.nexus.cli.pki.NodeSpec;
import io.nexus.cli.pki.RadiusFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus init}, which writes everything that a secure cluster needs to start. */
@Command(
        name = "init",
        description = {
            "Write the configuration and keys of a secure cluster.",
            "It creates a certificate authority (CA), a directory for each node, and an admin profile for this"
                    + " command line. Run it again with the same --dir to add nodes. In the existing files, it then changes only cluster.peers."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus init --dir prod --node n1=10.0.0.1 --node n2=10.0.0.2 --node n3=10.0.0.3",
            "  nexus init --dir prod --node n4=n4.example.net",
            "  nexus init --dir prod --kubernetes nexus",
            "  nexus init --dir prod --node n1=10.0.0.1 --radius-clients 10.1.0.0/24",
            "  nexus init --dir lab --node n1=127.0.0.1:9100 --segments 1"
        })
public final class InitCommand extends DirectoryCommand {
    private static final int SEGMENTS_MAX = 64;

    @Option(
            names = "--node",
            paramLabel = "NAME=HOST[:PORT]",
            description =
                    "A node and the DNS name or IP address at which others reach it. PORT is the first of its four"
                            + " ports; default: 9000, then 9010 and so on for nodes on one host. Omit NAME= for an existing"
                            + " member without a peer_id.")
    List<String> nodes = new ArrayList<>();

    @Option(
            names = "--kubernetes",
            paramLabel = "NAMESPACE",
            description =
                    "Instead of --node: write the secret that all pods of conf/kubernetes share in this namespace.")
    @Nullable
    String namespace;

    @Option(
            names = "--san",
            paramLabel = "HOST",
            description = "A further name or address for every new certificate, such as a load balancer's.")
    List<String> sharedHosts = new ArrayList<>();

    @Option(
            names = "--segments",
            paramLabel = "COUNT",
            description =
                    "Fixed number of segments, 1 to 64. Default: at least 3, and one per node as the cluster grows.")
    @Nullable
    Integer segments;

    @Option(
            names = "--data-dir",
            paramLabel = "PATH",
            description = "Each node keeps its data in PATH/NAME. Default: /var/lib/nexus, or DIR/NAME/data for a"
                    + " loopback node.")
    @Nullable
    Path dataParent;

    @Mixin
    ValidityOption validity = new ValidityOption();

    @Mixin
    RadiusOptions radius = new RadiusOptions();

    @Override
    void run(PrintWriter out) throws IOException {
        if (segments != null && (segments < 1 || segments > SEGMENTS_MAX)) {
            throw new CommandException(ExitCode.USAGE, "--segments must be from 1 to " + SEGMENTS_MAX + ".");
        }
        if (nodes.isEmpty() == (namespace == null)) {
            throw new CommandException(ExitCode.USAGE, "Give either --node, once for each node, or --kubernetes.");
        }
        RadiusFiles radiusFiles = radius.files();
        if (namespace != null) {
            if (dataParent != null) {
                throw new CommandException(ExitCode.USAGE, "The StatefulSet sets the data directory. Omit --data-dir.");
            }
            if (!radius.listenAddresses.isEmpty()) {
                throw new CommandException(
                        ExitCode.USAGE, "A pod listens on its own IP address. Omit --radius-listen.");
            }
            new ClusterDirectory(dir)
                    .addPods(KubernetesNames.of(namespace), sharedHosts, validity.days(), segments, radiusFiles);
            new InitInstructions(this, out, radius.selectsShadowMode()).printKubernetes(namespace, radiusFiles != null);
            return;
        }
        List<NodeSpec> requested = nodes.stream().map(NodeSpec::parse).toList();
        ClusterDirectory directory = new ClusterDirectory(dir);
        List<AddedNode> added = directory.addNodes(new ClusterDirectory.Request(
                requested, sharedHosts, validity.days(), segments, dataParent, radiusFiles, radius.listenAddresses()));
        PeerUpdate peers = added.isEmpty() || directory.existingNodes().isEmpty() ? null : directory.updatePeers(added);
        new InitInstructions(this, out, radius.selectsShadowMode()).print(directory.existingNodes(), added, peers);
    }
}
