package io.nexus.cli.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.pki.CertificateStore;
import io.nexus.cluster.common.Warning;
import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.tls.CertificateAuthority;
import io.nexus.cluster.tls.CertificateAuthority.Validity;
import io.nexus.cluster.tls.NodeTls;
import io.nexus.server.config.ConfigLoader;
import io.nexus.server.config.NodeConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice of the commands that change the directory of {@code nexus init}. They contact no node. */
final class CertificateAdviceTest {
    private final OperatorShell nexus = new OperatorShell("", "");
    private String directory = "";

    @TempDir
    Path dir;

    @BeforeEach
    void init() throws IOException {
        directory = "'" + dir.resolve("prod") + "'";
        nexus.ok("nexus init --node n1=127.0.0.1 --dir " + directory);
    }

    @AfterEach
    void verify(TestInfo test) {
        nexus.verifyFollowed(test);
    }

    @Test
    @FollowsAdvice("AuthorityRotation: cert rotate-ca")
    void stepOutOfOrder_namesTheMissingOne() throws IOException {
        for (String step : new String[] {"reissue", "trust"}) {
            String command = "nexus cert rotate-ca " + step + " --dir " + directory;

            nexus.follow(nexus.refused(command), "cert rotate-ca", "DIR", directory);

            nexus.ok(command);
        }
    }

    @Test
    @FollowsAdvice("NodePlanner: cert renew")
    void movedNode_getsItsNewHostIntoItsCertificate() throws Exception {
        String refusal = nexus.refused("nexus init --node n1=127.0.0.2 --dir " + directory);

        nexus.follow(refusal, "cert renew", "HOST", "127.0.0.2", "DIR", directory);

        try (InputStream file = Files.newInputStream(dir.resolve("prod/n1/node.crt"))) {
            X509Certificate renewed =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(file);
            assertThat(renewed.getSubjectAlternativeNames()).anyMatch(name -> name.contains("127.0.0.2"));
        }
    }

    @Test
    @FollowsAdvice({"CertificateStore: cert renew", "ClusterDirectory: cert renew"})
    void secondCreation_becomesARenewal() throws Exception {
        nexus.ok("nexus cert client portal --dir " + directory);

        assertThat(nexus.follow(nexus.refused("nexus cert client portal --dir " + directory), "cert renew"))
                .contains("Renewed portal")
                .doesNotContain("Renewed n1");
        nexus.follow(
                nexus.refused("nexus init --kubernetes nexus --dir " + directory),
                "cert renew",
                "HOST",
                "nexus.example");

        assertThat(nexus.ok("nexus cert list --dir " + directory)).containsPattern("n1 +node +current .*nexus.example");
        assertThat(warnings()).isEmpty();
    }

    @Test
    @FollowsAdvice("NodePlanner: cert revoke")
    void nodeThatHasLeft_makesRoomForAnother() throws IOException {
        String init = "nexus init --dir " + directory;
        nexus.ok(IntStream.rangeClosed(2, PeerAddresses.MOST)
                .mapToObj(number -> " --node n" + number + "=127.0.0.1")
                .collect(Collectors.joining("", init, "")));

        nexus.follow(nexus.refused(init + " --node extra=127.0.0.1"), "cert revoke", "NODE", "n2", "DIR", directory);

        nexus.ok(init + " --node extra=127.0.0.1");
        assertThat(warnings()).isEmpty();
    }

    @Test
    @FollowsAdvice({"TlsWarnings: cert renew", "TlsWarnings: cert rotate-ca"})
    void expiringCertificateAndCa_areReplaced() throws IOException {
        CertificateAuthority authority = replaceAuthority(Duration.ofDays(20));
        authority
                .issueNode("n1", List.of("127.0.0.1"), endingIn(Duration.ofDays(1)))
                .write(dir.resolve("prod/n1/node.crt"), dir.resolve("prod/n1/node.key"));

        nexus.follow(warnings(), "cert renew", "CLUSTER_DIRECTORY", directory);
        assertThat(warnings()).doesNotContain("cert renew");

        finishRotation(nexus.follow(warnings(), "cert rotate-ca", "CLUSTER_DIRECTORY", directory));
    }

    @Test
    @FollowsAdvice("CertificateStore: cert rotate-ca")
    void expiredCa_isReplaced() throws IOException {
        replaceAuthority(Duration.ofDays(-1));

        finishRotation(nexus.follow(nexus.refused("nexus cert renew --dir " + directory), "cert rotate-ca"));
    }

    private void finishRotation(String outputOfFirstStep) throws IOException {
        nexus.follow(nexus.follow(outputOfFirstStep, "cert rotate-ca reissue"), "cert rotate-ca finish");
        assertThat(warnings()).isEmpty();
    }

    /** Gives the directory and the node n1 a CA that is a year old. */
    private CertificateAuthority replaceAuthority(Duration remaining) throws IOException {
        CertificateAuthority authority = CertificateAuthority.create("Old CA", endingIn(remaining));
        authority.certifiedKey().write(dir.resolve("prod/ca.crt"), dir.resolve("prod/ca.key"));
        CertificateStore.open(dir.resolve("prod")).revoke(List.of()); // signs and distributes the revocation list
        return authority;
    }

    private static Validity endingIn(Duration remaining) {
        return new Validity(
                Instant.now().minus(Duration.ofDays(365)), Instant.now().plus(remaining));
    }

    /** Loads the files of n1 as the node does, which fails if they are unusable, and returns the remedies of its warnings. */
    private String warnings() {
        NodeConfig config = ConfigLoader.load(dir.resolve("prod/n1/config.yaml"), Map.of(), "127.0.0.1")
                .config();
        try (NodeTls tls = NodeTls.open(config.security().tls(), new Meters())) {
            return tls.warnings().stream().map(Warning::remedy).collect(Collectors.joining(" "));
        }
    }
}
