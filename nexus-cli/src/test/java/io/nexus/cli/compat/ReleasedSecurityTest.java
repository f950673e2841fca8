package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.system.Release;
import io.nexus.cluster.peer.tls.NodeCertificate;
import io.nexus.cluster.tls.PemFiles;
import io.nexus.statemachine.model.NodeEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The configurations, certificates, profiles and API keys that a release wrote keep working. */
@ParameterizedClass
@MethodSource("releasesWithTls")
class ReleasedSecurityTest {
    @Parameter
    Fixtures release;

    @TempDir
    Path work;

    private SecurityFiles files;

    static List<Fixtures> releasesWithTls() {
        return Release.all().stream().filter(Release::hasTls).map(Fixtures::of).toList();
    }

    @BeforeEach
    void unpack() throws IOException {
        files = new SecurityFiles(work.resolve("cluster"));
        Archive.unpack(release.securityArchive(), files.directory());
    }

    @Test
    void keysAndCertificates_keepTheirPermissions() throws IOException {
        Archive.unpack(release.dataArchive(), work.resolve("n1"));
        NodePorts ports = NodePorts.free();
        try (EmbeddedNode node = start("n1", ports, ports.peer())) {
            node.awaitReady();
            Caller caller = node.caller();

            assertThat(caller.requireCommand("nexus key list --profile", files.profile("admin")))
                    .contains("portal");
            assertThat(caller.requireCommand("nexus lookup ann --profile", files.profile("portal")))
                    .contains("homes", "prefixes");
            assertThat(lookUpWithKey(caller, "bng").body()).contains("homes").doesNotContain("prefixes");
            if (release.hasLevel4()) {
                caller.requireCommand("nexus upgrade finalize --profile", files.profile("admin"));
                assertKeyIsBoundToItsBng(caller);
            }
            if (release.hasLevel5()) {
                assertKeyHasTheRoleListing(caller);
            }
            assertThat(lookUpWithKey(caller, "leaked").errorOutput()).contains("revoked");
            assertThat(caller.command("nexus lookup ann --timeout 2 --profile", files.profile("stolen"))
                            .status())
                    .as("exit code with a revoked certificate")
                    .isNotZero();
        }
    }

    @Test
    void nodeCertificate_identifiesOnlyItsNode() {
        NodeCertificate certificate = new NodeCertificate(
                PemFiles.certificates(files.directory().resolve("n1/node.crt")).get(0));

        assertThat(certificate.identifies(onLoopback("n1"))).isTrue();
        assertThat(certificate.identifies(onLoopback("n2"))).isFalse();
    }

    private static NodeEntry onLoopback(String name) {
        return new NodeEntry(name, name, "127.0.0.1:2", "127.0.0.1:3", "127.0.0.1:4", "127.0.0.1:5");
    }

    @Test
    void releasedAndRenewedCertificate_formACluster() throws IOException {
        files.requireOffline("cert", "renew", "n2");

        NodePorts first = NodePorts.free();
        NodePorts second = first.next();
        String peers = first.peer() + "," + second.peer();
        try (EmbeddedNode n1 = start("n1", first, peers);
                EmbeddedNode n2 = start("n2", second, peers)) {
            n1.awaitReady();
            n2.awaitReady();

            n1.caller().requireCommand("nexus pool create p --cidr 10.0.0.0/24 --profile", files.profile("admin"));
            assertThat(n2.caller().requireCommand("nexus allocate ann --pool p --profile", files.profile("admin")))
                    .contains("10.0.0.");
        }
    }

    /** The environment replaces only the addresses, the data directory and the segment count of the file. */
    private EmbeddedNode start(String name, NodePorts ports, String peers) throws IOException {
        Map<String, String> environment = new HashMap<>(ports.environment(work.resolve(name)));
        environment.remove("NEXUS_PEER_ID");
        environment.put("NEXUS_PEERS", peers);
        return new EmbeddedNode(files.configuration(name), environment, ports);
    }

    private void assertKeyIsBoundToItsBng(Caller caller) {
        String allocate = "nexus allocate newcomer --pool spare --tls-ca";
        Object key = files.key("south");

        assertThat(caller.command(allocate, files.ca(), "--api-key-file", key, "--bng", "north")
                        .errorOutput())
                .contains("south");
        caller.requireCommand(allocate, files.ca(), "--api-key-file", key, "--bng", "south");
    }

    private void assertKeyHasTheRoleListing(Caller caller) {
        assertThat(caller.requireCommand("nexus pool list --tls-ca", files.ca(), "--api-key-file", files.key("timer")))
                .contains("timed");
        assertThat(lookUpWithKey(caller, "timer").errorOutput()).contains("listing");
    }

    private Caller.Reply lookUpWithKey(Caller caller, String client) {
        return caller.command("nexus lookup ann", "--tls-ca", files.ca(), "--api-key-file", files.key(client));
    }
}
