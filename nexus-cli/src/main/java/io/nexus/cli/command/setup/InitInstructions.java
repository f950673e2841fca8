package io.nexus.cli.command.setup;

import io.nexus.cli.pki.CertificateStore;
import io.nexus.cli.pki.ClusterDirectory;
import io.nexus.cli.pki.ClusterDirectory.AddedNode;
import io.nexus.cli.pki.ClusterDirectory.PeerUpdate;
import io.nexus.cli.pki.KubernetesNames;
import io.nexus.cli.pki.NodeSpec;
import io.nexus.cli.pki.RadiusFiles;
import io.nexus.cli.profile.Profile;
import io.nexus.server.config.RadiusConfig;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints the steps that follow {@code nexus init}, as commands that can be pasted into a shell. */
final class InitInstructions {
    private static final String INSTALLED_CONFIG = "/etc/nexus/config.yaml";

    private final DirectoryCommand command;
    private final PrintWriter out;
    private final boolean isShadowMode;

    InitInstructions(DirectoryCommand command, PrintWriter out, boolean isShadowMode) {
        this.command = command;
        this.out = out;
        this.isShadowMode = isShadowMode;
    }

    /** @param peers null for a new cluster */
    void print(List<NodeSpec> existing, List<AddedNode> added, @Nullable PeerUpdate peers) {
        if (added.isEmpty()) {
            out.println(command.dir + " already has these nodes. Nothing was changed.");
            return;
        }
        String names = added.stream().map(node -> node.spec().name()).collect(Collectors.joining(", "));
        out.println(
                existing.isEmpty()
                        ? "Wrote the files of " + names + " and an admin profile to " + command.dir + "."
                        : "Added " + names + " to " + command.dir + ", with the cluster's CA and settings.");
        boolean isLocal = added.get(0).spec().isLoopback();
        if (!isLocal) {
            printInstallation(added);
        }
        if (peers == null) {
            printStart(added, isLocal);
        } else {
            printJoin(existing.get(0), added, isLocal);
            printPeers(peers, isLocal);
        }
        printRadius(added, existing.isEmpty());
        printKeyAdvice();
    }

    void printKubernetes(String namespace, boolean hasRadius) {
        String kubectl = "kubectl -n " + namespace + " ";
        out.println("Wrote the pods' secret and an admin profile to " + command.dir + ".");
        if (hasRadius) {
            step("For RADIUS, uncomment `radius` in kustomization.yaml, and put the clients' networks into"
                    + " radius/network-policy.yaml.");
            printSecret(KubernetesNames.DIRECTORY);
        }
        step("Deploy the cluster, with your image in kustomization.yaml (see docs/operations/kubernetes.md):");
        line("kubectl create namespace " + namespace);
        line(kubectl + "create secret generic " + KubernetesNames.SECRET + " --from-file="
                + command.path(KubernetesNames.DIRECTORY));
        line(kubectl + "apply -k conf/kubernetes");
        line(kubectl + "rollout status statefulset/nexus");
        step("Check the cluster. The profile holds the only copy of the admin key:");
        line(kubectl + "port-forward service/" + KubernetesNames.CLIENT_SERVICE + " 9000 &");
        exportProfile();
        line("nexus status --wait 60");
        printKeyAdvice();
    }

    private void printRadius(List<AddedNode> added, boolean isNewCluster) {
        List<RadiusConfig> endpoints =
                added.stream().flatMap(node -> Stream.ofNullable(node.radius())).toList();
        if (endpoints.isEmpty()) {
            return;
        }
        step(
                isShadowMode
                        ? "Open the UDP accounting ports to the AAA servers. The BNGs stay unchanged (see"
                                + " docs/guides/shadow-trial.md):"
                        : "Open these UDP ports to the RADIUS clients. In proxy mode, also make each node a client of"
                                + " the AAA servers (see docs/guides/radius.md):");
        endpoints.forEach(ports -> out.println("- logins " + ports.authAddr() + ", accounting " + ports.acctAddr()));
        if (isNewCluster) {
            printSecret(added.get(0).spec().name());
        }
    }

    private void printSecret(String directory) {
        String secret = command.path(directory + "/" + RadiusFiles.SECRET_FILE);
        if (isShadowMode) {
            out.println("The AAA servers need the secret in " + secret + " to copy their accounting.");
            return;
        }
        String upstream = directory + "/" + RadiusFiles.UPSTREAM_SECRET_FILE;
        out.println(
                Files.exists(command.dir.resolve(upstream))
                        ? "The BNGs need the secret in " + secret + ", and the AAA servers the one in "
                                + command.path(upstream) + "."
                        : "The BNGs and AAA servers need the secret in " + secret + ".");
    }

    private void printKeyAdvice() {
        step("Keep " + command.path(CertificateStore.CA_KEY_FILE) + " off the nodes, and back it up. It can issue a"
                + " certificate for any node or client.");
    }

    private void printInstallation(List<AddedNode> added) {
        step("Copy each node's directory to its machine:");
        for (AddedNode node : added) {
            String host = node.spec().host();
            // scp takes a relative path with a colon for a remote one.
            String source = command.dir
                    .toAbsolutePath()
                    .resolve(node.spec().name())
                    .normalize()
                    .toString();
            String target = (host.contains(":") ? "[" + host + "]" : host) + ":";
            line("scp -r " + DirectoryCommand.quote(source) + " " + DirectoryCommand.quote(target));
        }
        step("Install Nexus there, with its unit and /etc/nexus/nexus.env (see docs/operations/install.md). Then run as"
                + " root, with the node's name in place of NAME:");
        line("install -D -o nexus -g nexus -m 600 -t /etc/nexus NAME/* && rm -r NAME");
        for (AddedNode node : added) {
            if (!node.dataDir().equals(ClusterDirectory.DEFAULT_DATA_DIR)) {
                out.println("The unit of " + node.spec().name() + " needs " + node.dataDir() + " in ReadWritePaths.");
            }
        }
        if (added.stream()
                .anyMatch(a -> added.stream()
                                .filter(b -> a.spec().sharesHostWith(b.spec()))
                                .count()
                        > 1)) {
            out.println("Nodes that share a machine each need their own unit and configuration directory.");
        }
    }

    private void printStart(List<AddedNode> added, boolean isLocal) {
        if (isLocal) {
            step("Start each node in its own terminal:");
            String share = added.size() > 1 ? "NEXUS_NODES_PER_MACHINE=" + added.size() + " " : "";
            added.forEach(node -> line(share + "nexus serve --config " + config(node)));
        } else {
            step("Start the nodes in any order:");
            line("systemctl enable --now nexus");
        }
        step("Check the cluster. The profile holds the only copy of the admin key:");
        exportProfile();
        line("nexus status --wait 60");
    }

    private void printJoin(NodeSpec member, List<AddedNode> added, boolean isLocal) {
        step("Create one join token for each new node:");
        exportProfile();
        line("nexus token create");
        String join = "nexus join " + DirectoryCommand.quote(member.grpc().toString()) + " --token TOKEN --config ";
        if (isLocal) {
            step("Join the running cluster. Later starts use `nexus serve` with the same configuration:");
            added.forEach(node -> line(join + config(node)));
        } else {
            step("Join the running cluster from the new machine, as root:");
            added.stream()
                    .map(node -> DirectoryCommand.quote(node.dataDir().toString()))
                    .distinct()
                    .forEach(dataDir -> line("install -d -o nexus -g nexus -m 700 " + dataDir));
            line(join + INSTALLED_CONFIG + " --prepare");
            line("systemctl enable --now nexus");
        }
    }

    private void printPeers(PeerUpdate peers, boolean isLocal) {
        step("A restore needs the same cluster.peers on all nodes. "
                + (isLocal
                        ? "Restart the earlier nodes one at a time, so that they read this line of their config.yaml:"
                        : "Copy this line of each earlier node's config.yaml to " + INSTALLED_CONFIG
                                + " on its machine, and restart those nodes one at a time:"));
        line(peers.setting());
        for (String name : peers.unchanged()) {
            out.println(
                    "Edit " + command.path(name + "/config.yaml") + " yourself, because its list has another form.");
        }
    }

    private void exportProfile() {
        line("export NEXUS_PROFILE="
                + DirectoryCommand.quote(command.dir
                        .toAbsolutePath()
                        .resolve(CertificateStore.ADMIN)
                        .resolve(Profile.FILE_NAME)
                        .normalize()
                        .toString()));
    }

    private String config(AddedNode node) {
        return command.path(node.spec().name() + "/config.yaml");
    }

    private void step(String text) {
        out.println();
        out.println(text);
    }

    private void line(String shellCommand) {
        out.println("  " + shellCommand);
    }
}
