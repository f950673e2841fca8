package io.nexus.cluster.tls;

import static io.nexus.cluster.tls.TlsFixture.LIFETIME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.metrics.PrometheusText;
import io.nexus.cluster.tls.CertificateAuthority.Validity;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import javax.net.ssl.X509ExtendedKeyManager;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CRLConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeTlsTest {
    private TlsFixture files;
    private TlsSettings settings;
    private Duration elapsed = Duration.ZERO;

    @BeforeEach
    void writeFiles(@TempDir Path directory) throws IOException {
        files = new TlsFixture(directory, TlsSettings.ClientMode.REQUIRE);
        settings = files.settings;
    }

    @Test
    void rejectsFilesThatDoNotFitTogether() throws IOException {
        CertificateAuthority namesake = CertificateAuthority.create("test CA", LIFETIME);
        Instant now = Instant.now();

        PemWriter.writeKey(settings.node().key(), namesake.certifiedKey().key());
        assertRejected("is not the key of the certificate CN=n1");
        files.install(files.ca.issueClient("alice", LIFETIME));
        assertRejected("is not a node certificate");
        files.install(namesake.issueNode("n1", List.of(), LIFETIME));
        assertRejected("does not chain to " + settings.ca());
        files.install(files.ca.issueNode("n1", List.of(), new Validity(now.minus(LIFETIME), now.minusSeconds(9))));
        assertRejected("expired at");
        files.install(files.ca.issueNode("n1", List.of(), new Validity(now.plusSeconds(900), now.plus(LIFETIME))));
        assertRejected("is not valid before");
        files.renew();
        PemWriter.writeCrls(settings.crl(), List.of(namesake.crl(List.of())));
        assertRejected("not signed by its issuer");
    }

    @Test
    void warnsAboutAWorldReadableKey() throws IOException {
        assertThat(NodeTls.check(settings)).isEmpty();
        Files.setPosixFilePermissions(settings.node().key(), PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(NodeTls.check(settings)).singleElement().asString().contains("0600");
    }

    @Test
    void keepsTheLastGoodFilesUntilKeyAndCertificateMatch() throws IOException {
        NodeTls tls = load();
        X509Certificate first = presented(tls);
        X509ExtendedKeyManager keys = tls.apiKeyManager();
        String firstAlias = keys.chooseEngineServerAlias("EC", null, null);
        CertifiedKey next = files.ca.issueNode("n1", List.of(), LIFETIME);

        PemWriter.writeKey(settings.node().key(), next.key());
        tls.poll();
        assertThat(tls.warnings()).as("a change that may be in progress").isEmpty();
        tls.poll();
        assertThat(tls.warnings()).singleElement().asString().contains("keeps its previous TLS files");
        assertThat(presented(tls)).isEqualTo(first);

        PemWriter.writeCertificates(settings.node().certificate(), List.of(next.certificate()));
        tls.poll();
        tls.poll();
        assertThat(tls.warnings()).isEmpty();
        assertThat(presented(tls)).isEqualTo(next.certificate());
        assertThat(keys.getCertificateChain(firstAlias))
                .as("a handshake in progress")
                .containsExactly(first);
    }

    @Test
    void rotatesTheCaThroughABundle() throws IOException {
        NodeTls tls = load();
        CertificateAuthority next = CertificateAuthority.create("next CA", LIFETIME);
        X509Certificate[] oldNode = {presented(tls)};
        X509Certificate[] newNode = chain(next.issueNode("n2", List.of(), LIFETIME));
        assertThat(tls.isStillTrusted(newNode, true)).isFalse();

        PemWriter.writeCertificates(settings.ca(), List.of(files.ca.certificate(), next.certificate()));
        tls.reload();
        assertThat(tls.isStillTrusted(oldNode, true)).isTrue();
        assertThat(tls.isStillTrusted(newNode, true))
                .as("an issuer without a CRL")
                .isTrue();

        files.install(next.issueNode("n1", List.of(), LIFETIME));
        PemWriter.writeCertificates(settings.ca(), List.of(next.certificate()));
        tls.reload();
        assertThat(tls.isStillTrusted(oldNode, true)).isFalse();
        assertThat(tls.warnings()).singleElement().asString().contains("Remove the CRL");
    }

    @Test
    void aClientCertificateIsNoPeer() {
        NodeTls tls = load();
        X509Certificate[] client = chain(files.ca.issueClient("alice", LIFETIME));

        assertThat(tls.isStillTrusted(client, false)).isTrue();
        assertThat(tls.isStillTrusted(client, true)).isFalse();
        assertThatThrownBy(() -> tls.peerTrustManager().checkClientTrusted(client, "EC"))
                .hasMessageContaining("not a node certificate");
    }

    @Test
    void trustInAnOpenConnectionEndsWithItsCertificate() {
        NodeTls tls = load();
        X509Certificate[] client = chain(files.ca.issueClient("alice", Duration.ofDays(2)));
        assertThat(tls.isStillTrusted(client, false)).isTrue();
        elapsed = Duration.ofDays(3);
        assertThat(tls.isStillTrusted(client, false)).isFalse();
    }

    @Test
    void warnsOnlyAfterTheUsualRenewalAndStillReloadsAfterExpiry() throws IOException {
        NodeTls tls = load();
        elapsed = Duration.ofDays(62);
        tls.poll();
        assertThat(tls.warnings()).isEmpty();
        elapsed = Duration.ofDays(68);
        tls.poll();
        assertThat(tls.warnings()).singleElement().asString().contains("CN=n1 expires at");

        elapsed = Duration.ofDays(91);
        CertifiedKey client = files.ca.issueClient("alice", Duration.ofDays(365));
        files.revoke(client);
        tls.reload();
        assertThat(tls.warnings()).singleElement().asString().contains("CN=n1 expired at");
        assertThat(tls.isStillTrusted(chain(client), false)).isFalse();
    }

    @Test
    void anOutdatedCrlStillRevokesAndAcceptsOthers() throws Exception {
        CertifiedKey node = files.renew();
        Date past = Date.from(Instant.now().minusSeconds(900));
        X509CRL outdated = new JcaX509CRLConverter()
                .getCRL(new JcaX509v2CRLBuilder(files.ca.certificate(), past)
                        .setNextUpdate(past)
                        .addCRLEntry(node.certificate().getSerialNumber(), past, CRLReason.keyCompromise)
                        .build(rootSigner()));
        PemWriter.writeCrls(settings.crl(), List.of(outdated));
        NodeTls tls = load();
        tls.poll();

        assertThat(tls.isStillTrusted(chain(node), true)).isFalse();
        assertThat(tls.isStillTrusted(chain(files.ca.issueNode("n2", List.of(), LIFETIME)), true))
                .isTrue();
        assertThat(tls.warnings())
                .extracting(Warning::message)
                .anyMatch(warning -> warning.contains("outdated"))
                .anyMatch(warning -> warning.contains("CN=n1 is revoked"));
    }

    @Test
    void revokingAnIntermediateRevokesItsCertificates() throws Exception {
        CertifiedKey template =
                CertificateAuthority.create("intermediate", LIFETIME).certifiedKey();
        X509Certificate self = template.certificate();
        var builder = new JcaX509v3CertificateBuilder(
                        files.ca.certificate(),
                        BigInteger.TEN,
                        self.getNotBefore(),
                        self.getNotAfter(),
                        self.getSubjectX500Principal(),
                        self.getPublicKey())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
        X509Certificate intermediate = new JcaX509CertificateConverter().getCertificate(builder.build(rootSigner()));
        CertifiedKey client =
                CertificateAuthority.of(intermediate, template.key()).issueClient("alice", LIFETIME);
        X509Certificate[] chain = {client.certificate(), intermediate};
        NodeTls tls = load();
        assertThat(tls.isStillTrusted(chain, false)).isTrue();
        assertThat(tls.isStillTrusted(chain(client), false)).isFalse();

        files.revoke(new CertifiedKey(intermediate, template.key()));
        tls.reload();
        assertThat(tls.isStillTrusted(chain, false)).isFalse();
    }

    @Test
    void theExpiryMetricFollowsAReload() throws IOException {
        Meters meters = new Meters(MetricNames.base());
        try (NodeTls tls = NodeTls.open(settings, meters)) {
            CertifiedKey next = files.install(files.ca.issueNode("n1", List.of(), Duration.ofDays(200)));
            tls.reload();
            var gauge = meters.registry().getGauges().get(MetricNames.TLS_EXPIRY + "{certificate=\"node\"}");
            assertThat(gauge.getValue())
                    .isEqualTo(Certificates.expiry(next.certificate()).getEpochSecond());
        }
    }

    @Test
    void warnsAboutAClientCertificateUntilItIsNoLongerUsed() {
        NodeTls tls = load();
        X509Certificate[] client = chain(files.ca.issueClient("alice", Duration.ofDays(8)));
        tls.isStillTrusted(client, false);
        tls.poll();
        assertThat(tls.warnings()).isEmpty();

        elapsed = Duration.ofDays(8).minusHours(6);
        tls.isStillTrusted(client, false);
        tls.isStillTrusted(chain(files.ca.issueClient("alice", LIFETIME)), false);
        tls.poll();
        assertThat(tls.warnings()).singleElement().asString().contains("CN=alice, which expires at");
        elapsed = elapsed.plusHours(24);
        tls.poll();
        assertThat(tls.warnings()).singleElement().asString().contains("CN=alice, which expired at");
        elapsed = elapsed.plusHours(2);
        tls.poll();
        assertThat(tls.warnings()).isEmpty();
    }

    @Test
    void theExpiryMetricCoversAClientCertificateUntilItIsRevoked() throws IOException {
        Meters meters = new Meters(MetricNames.base());
        Instant now = Instant.now();
        CertifiedKey client =
                files.ca.issueNode("alice", List.of(), new Validity(now.minus(LIFETIME), now.plusSeconds(3600)));
        try (NodeTls tls = NodeTls.open(settings, meters)) {
            tls.isStillTrusted(chain(client), false);
            assertThat(PrometheusText.write(meters)).contains("{certificate=\"client\"}", "{certificate=\"node\"}");

            files.revoke(client);
            tls.reload();
            assertThat(PrometheusText.write(meters)).doesNotContain("{certificate=\"client\"}");
            assertThat(tls.warnings()).isEmpty();
        }
    }

    private NodeTls load() {
        return new NodeTls(settings, () -> Instant.now().plus(elapsed));
    }

    private void assertRejected(String cause) {
        assertThatThrownBy(() -> NodeTls.check(settings))
                .isInstanceOf(TlsFileException.class)
                .hasMessageContaining(cause);
    }

    private ContentSigner rootSigner() throws Exception {
        return new JcaContentSignerBuilder("SHA256withECDSA")
                .build(files.ca.certifiedKey().key());
    }

    private static X509Certificate presented(NodeTls tls) {
        X509ExtendedKeyManager keys = tls.peerKeyManager();
        return keys.getCertificateChain(keys.chooseEngineServerAlias("EC", null, null))[0];
    }

    private static X509Certificate[] chain(CertifiedKey key) {
        return new X509Certificate[] {key.certificate()};
    }
}
