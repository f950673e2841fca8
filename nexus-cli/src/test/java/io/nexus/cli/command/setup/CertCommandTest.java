package io.nexus.cli.command.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.profile.Profile;
import io.nexus.cluster.tls.CertificateAuthority;
import io.nexus.cluster.tls.PemFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertCommandTest {
    @TempDir
    Path dir;

    private SetupFixture cluster;

    @BeforeEach
    void initialize() {
        cluster = new SetupFixture(dir);
        cluster.run(0, "init --node n1=192.0.2.1 --node n2=192.0.2.2");
    }

    @Test
    void client_getsAProfileWithItsCertificateAndNoApiKey() {
        assertThat(cluster.run(0, "cert client bng-1")).contains("nexus key create bng-1 --certificate --role");

        Path home = dir.resolve("bng-1");
        assertThat(Profile.read(home.resolve("profile.yaml")))
                .isEqualTo(new Profile(
                        List.of("192.0.2.1:9000", "192.0.2.2:9000"),
                        home.resolve("ca.crt"),
                        null,
                        home.resolve("client.crt"),
                        home.resolve("client.key"),
                        null));
        assertThat(cluster.run(2, "cert client n1")).contains("already has a certificate");
        assertThat(cluster.run(2, "cert client ../x")).contains("is invalid");
    }

    @Test
    void renew_replacesTheKeyAndKeepsTheNames() throws Exception {
        X509Certificate old = cluster.certificate("n1/node.crt");
        X509Certificate other = cluster.certificate("n2/node.crt");

        cluster.run(3, "cert renew n1 n9");
        cluster.run(2, "cert renew n1 --san a/b");
        assertThat(cluster.certificate("n1/node.crt")).isEqualTo(old);
        cluster.run(0, "cert renew n1 --san n1.example.net");

        assertThat(cluster.certificate("n1/node.crt").getPublicKey()).isNotEqualTo(old.getPublicKey());
        assertThat(cluster.alternativeNames("n1"))
                .containsExactly("nexus:node:n1", "192.0.2.1", "localhost", "127.0.0.1", "n1.example.net");
        assertThat(cluster.certificate("n2/node.crt")).isEqualTo(other);
        assertThat(cluster.run(0, "cert list"))
                .containsPattern("n1 +node +replaced .* issued/n1.1.crt")
                .containsPattern("n1 +node +current .* issued/n1.2.crt .*n1.example.net");
    }

    @Test
    void revoke_takesOneFileOrAllCertificatesOfAName() {
        cluster.run(0, "cert renew");

        cluster.run(0, "cert revoke issued/n1.1.crt");
        assertThat(cluster.run(0, "cert revoke n2")).contains("Copy it to every client");
        cluster.run(0, "cert client bng-1");

        assertThat(List.of("n1.1", "n1.2", "n2.1", "n2.2"))
                .filteredOn(name -> isRevoked("issued/" + name + ".crt"))
                .containsExactly("n1.1", "n2.1", "n2.2");
        assertThat(cluster.run(0, "cert renew")).contains("n1").doesNotContain("Renewed n2");
        cluster.run(0, "init --node n3=192.0.2.3");
        assertThat(cluster.config("n3").peerAddresses("machine").others()).containsExactly("192.0.2.1:9002");
        for (String name : List.of("n3", "admin", "bng-1")) {
            assertThat(dir.resolve(name + "/crl.pem")).hasSameTextualContentAs(dir.resolve("crl.pem"));
        }
    }

    @Test
    void revoke_refusesWhatTheCaDidNotIssue() throws Exception {
        CertificateAuthority.create("Other", Duration.ofDays(1))
                .issueClient("x", Duration.ofDays(1))
                .write(dir.resolve("x.crt"), dir.resolve("x.key"));

        assertThat(cluster.run(2, "cert revoke x.crt")).contains("No CA in");
        assertThat(cluster.run(2, "cert revoke ca.crt")).contains("rotate-ca");
        assertThat(cluster.run(2, "cert revoke x.key")).contains("no PEM block");
        assertThat(cluster.run(3, "cert revoke n9")).contains("Its names are n1, n2.");
    }

    @Test
    void missingCaKey_stopsEveryChangeButNotTheList() throws Exception {
        Files.delete(dir.resolve("ca.key"));
        cluster.run(0, "cert list");
        Map<Path, String> before = cluster.files();

        for (String command : List.of(
                "cert renew", "cert client c", "cert revoke n1", "cert rotate-ca trust", "init --node n3=192.0.2.3")) {
            assertThat(cluster.run(2, command)).contains("ca.key is missing");
        }
        assertThat(cluster.files()).isEqualTo(before);
    }

    @Test
    void rotation_trustsBeforeItReissuesAndKeepsRevocations() throws Exception {
        cluster.run(0, "cert client kept");
        cluster.run(0, "cert client gone");
        X509Certificate oldCa = cluster.certificate("ca.crt");
        cluster.run(2, "cert rotate-ca reissue");
        cluster.run(2, "cert rotate-ca finish");

        cluster.run(0, "cert rotate-ca trust");
        cluster.run(0, "cert rotate-ca trust");
        List<X509Certificate> both = PemFiles.certificates(dir.resolve("n1/ca.crt"));
        assertThat(both).hasSize(2).startsWith(oldCa);
        assertThat(PemFiles.crls(dir.resolve("n1/crl.pem"))).hasSize(2);
        cluster.certificate("n1/node.crt").verify(oldCa.getPublicKey());
        cluster.run(0, "cert revoke gone");
        assertThat(isRevoked("gone/client.crt")).isTrue();
        cluster.run(2, "cert rotate-ca finish");

        cluster.run(0, "cert rotate-ca reissue");
        Map<Path, String> reissued = cluster.files();
        cluster.run(0, "cert rotate-ca reissue");
        assertThat(cluster.files()).isEqualTo(reissued);
        cluster.run(2, "cert rotate-ca trust");
        // The command was interrupted before it recorded this certificate.
        Files.delete(dir.resolve("issued/n2.2.crt"));
        cluster.run(2, "cert rotate-ca finish");
        cluster.run(0, "cert rotate-ca reissue");

        cluster.run(0, "cert rotate-ca finish");
        cluster.run(0, "cert rotate-ca finish");
        cluster.run(0, "cert renew");
        for (String name : List.of("n1", "n2", "kept", "admin")) {
            assertThat(PemFiles.certificates(dir.resolve(name + "/ca.crt"))).containsExactly(both.get(1));
        }
        for (String file : List.of("n1/node.crt", "n2/node.crt", "kept/client.crt")) {
            cluster.certificate(file).verify(both.get(1).getPublicKey());
        }
        cluster.certificate("gone/client.crt").verify(oldCa.getPublicKey());
        assertThat(dir.resolve("ca-previous.key")).doesNotExist();
    }

    private boolean isRevoked(String file) {
        return PemFiles.crls(dir.resolve("n1/crl.pem")).stream()
                .anyMatch(crl -> crl.isRevoked(cluster.certificate(file)));
    }
}
