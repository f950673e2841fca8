package io.nexus.cli.pki;

import io.nexus.server.config.ConfigKey;
import io.nexus.server.config.ConfigText;
import io.nexus.server.config.HostPort;
import io.nexus.server.config.NodeConfig;
import io.nexus.server.config.RadiusConfig;
import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.model.Parsed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes a node's configuration. It names the PEM files by relative paths, so that the directory can be copied. */
final class ConfigWriter {
    static final String FILE_NAME = "config.yaml";

    /** Matches {@code cluster.peers} in the form that this class writes. No other section has that key. */
    private static final Pattern PEERS = Pattern.compile("(?m)^( +peers: *)\\[.*?\"]");

    private static final Pattern PLAIN = Pattern.compile("(?!(?i:null|true|false)$)[A-Za-z/][A-Za-z0-9._/-]*");

    /**
     * The settings that are equal on all nodes.
     *
     * @param segments null for the default
     * @param hashring null for the defaults
     */
    record SharedSettings(
            List<String> peers,
            @Nullable Integer segments,
            NodeConfig.@Nullable Hashring hashring,
            List<String> adminKeyHashes) {}

    private ConfigWriter() {}

    static void write(Path home, ClusterDirectory.AddedNode added, SharedSettings shared) throws IOException {
        NodeSpec node = added.spec();
        String text = """
                # Check this file with `nexus serve --config config.yaml --check-config`. conf/nexus.yaml lists all settings.
                cluster:
                %s  advertise_host: %s
                  peer_addr: %s
                  raft_addr: %s
                  # A node with an empty data directory finds its cluster through these addresses.
                  peers: %s
                  # auto: at least 3, and one per node as the cluster grows.
                  segments: %s
                %s
                api:
                  grpc_addr: %s
                  http_addr: %s

                node:
                  # Under systemd, a directory other than /var/lib/nexus must be listed in ReadWritePaths=.
                  data_dir: %s
                %s
                # This section also works in another configuration of this node. Its paths are relative to the file.
                # A running plaintext cluster needs transitional settings with it: see docs/operations/security.md.
                security:
                  tls_cert: node.crt
                  tls_key: node.key
                  tls_ca: ca.crt
                  tls_crl: crl.pem
                  # The SHA-256 hash of the key in the admin profile.
                  admin_key_hashes: %s
                """.formatted(
                        node.hasPeerId() ? "  peer_id: " + scalar(node.name()) + "\n" : "",
                        scalar(node.host()),
                        listenAddress(node, 2),
                        listenAddress(node, 3),
                        list(shared.peers()),
                        segments(shared.segments()),
                        hashring(shared.hashring()),
                        listenAddress(node, 0),
                        listenAddress(node, 1),
                        scalar(added.dataDir().toString()),
                        radius(added.radius()),
                        list(shared.adminKeyHashes()));
        DurableFile.replacePublic(home.resolve(FILE_NAME), text.getBytes(StandardCharsets.UTF_8));
    }

    /** Replaces the peer list in a node's file, and keeps all other text. Returns false if the file is not valid text, or the list has another form. */
    static boolean replacePeers(Path home, List<String> peers) throws IOException {
        Path file = home.resolve(FILE_NAME);
        Parsed<String> before = ConfigText.read(file);
        Matcher list = PEERS.matcher(before.isOk() ? before.get() : "");
        if (!list.find()) {
            return false;
        }
        String text = list.replaceFirst("$1" + Matcher.quoteReplacement(list(peers)));
        DurableFile.replacePublic(file, text.getBytes(StandardCharsets.UTF_8));
        return true;
    }

    static void writeForPods(Path home, @Nullable Integer segments, String adminKeyHash) throws IOException {
        String text = """
                # Every pod reads this file. The StatefulSet sets each pod's name, peers and data directory.
                cluster:
                  # auto: at least 3, and one per node as the cluster grows.
                  segments: %s

                security:
                  tls_cert: node.crt
                  tls_key: node.key
                  tls_ca: ca.crt
                  tls_crl: crl.pem
                  # The SHA-256 hash of the key in the admin profile.
                  admin_key_hashes: %s
                """.formatted(segments(segments), list(List.of(adminKeyHash)));
        DurableFile.replacePublic(home.resolve(FILE_NAME), text.getBytes(StandardCharsets.UTF_8));
    }

    private static String radius(@Nullable RadiusConfig radius) {
        return radius == null
                ? ""
                : """

                radius:
                  # UDP. Each address must belong to this machine, and be the one that the BNGs call.
                  auth_addr: %s
                  acct_addr: %s
                  clients_file: %s
                """.formatted(
                                scalar(String.valueOf(radius.authAddr())),
                                scalar(radius.acctAddr().toString()),
                                scalar(radius.clientsFile().toString()));
    }

    private static String segments(@Nullable Integer count) {
        return count == null ? ConfigKey.SEGMENTS.defaultText() : count.toString();
    }

    private static String hashring(NodeConfig.@Nullable Hashring hashring) {
        return hashring == null
                ? ""
                : "\nhashring:\n  " + ConfigKey.VIRTUAL_NODES.leaf() + ": " + hashring.virtualNodes() + "\n  "
                        + ConfigKey.REPLICATION.leaf() + ": " + hashring.configuredReplication() + "\n";
    }

    /** A remote node listens on all interfaces, because its advertised host may be a NAT address. */
    private static String listenAddress(NodeSpec node, int offset) {
        return scalar(new HostPort(node.isLoopback() ? node.host() : "", node.port() + offset).toString());
    }

    static String list(List<String> values) {
        return values.stream().map(ConfigWriter::quoted).collect(Collectors.joining(", ", "[", "]"));
    }

    private static String scalar(String value) {
        return PLAIN.matcher(value).matches() ? value : quoted(value);
    }

    private static String quoted(String value) {
        return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
