package io.nexus.cluster.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertStore;
import java.security.cert.CertificateFactory;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateAuthorityTest {
    private static final Duration YEAR = Duration.ofDays(365);
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final CertificateAuthority CA = CertificateAuthority.create("Test CA", YEAR);

    @Test
    void nodeCertificateNamesTheMemberAndItsHosts() throws Exception {
        X509Certificate node = CA.issueNode("n1", List.of("n1.example.net", "192.0.2.1", "2001:db8::1"), YEAR)
                .certificate();

        assertEquals(List.of(SERVER_AUTH, CLIENT_AUTH), node.getExtendedKeyUsage());
        assertEquals(
                List.of(
                        List.of(6, "nexus:node:n1"),
                        List.of(2, "n1.example.net"),
                        List.of(7, "192.0.2.1"),
                        List.of(7, "2001:db8:0:0:0:0:0:1")),
                List.copyOf(node.getSubjectAlternativeNames()));
        assertEquals(
                YEAR,
                Duration.between(
                        node.getNotBefore().toInstant(), node.getNotAfter().toInstant()));
        validate(node, CA.crl(List.of()));
    }

    @Test
    void clientCertificateCannotServeOrSign() throws Exception {
        X509Certificate client = CA.issueClient("bng-1", YEAR).certificate();

        assertEquals(List.of(CLIENT_AUTH), client.getExtendedKeyUsage());
        assertEquals("CN=bng-1", client.getSubjectX500Principal().getName());
        assertEquals(-1, client.getBasicConstraints());
    }

    @Test
    void revocationListRejectsOnlyItsSerials() throws Exception {
        X509Certificate revoked = CA.issueClient("a", YEAR).certificate();
        X509CRL crl = CA.crl(List.of(revoked.getSerialNumber()));

        validate(CA.issueClient("a", YEAR).certificate(), crl);
        assertEquals(
                BasicReason.REVOKED,
                assertThrows(CertPathValidatorException.class, () -> validate(revoked, crl))
                        .getReason());
    }

    @Test
    void loadingChecksTheKeyAndTheCertificate() {
        CertifiedKey client = CA.issueClient("a", YEAR);

        assertTrue(CertificateAuthority.of(CA.certificate(), CA.certifiedKey().key())
                .hasIssued(client.certificate()));
        assertFalse(CertificateAuthority.create("Test CA", YEAR).hasIssued(client.certificate()));
        assertThrows(IllegalArgumentException.class, () -> CertificateAuthority.of(CA.certificate(), client.key()));
        assertThrows(IllegalArgumentException.class, () -> CertificateAuthority.of(client.certificate(), client.key()));
    }

    @Test
    void onlyTheOwnerCanReadAWrittenKey(@TempDir Path directory) throws Exception {
        Path key = Files.writeString(directory.resolve("a.key"), "old");
        Files.writeString(directory.resolve("a.key.new"), "left by a crash");

        CA.issueClient("a", YEAR).write(directory.resolve("a.crt"), key);

        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(key)));
        assertTrue(Files.readString(key).startsWith("-----BEGIN PRIVATE KEY-----\n"));
    }

    private static void validate(X509Certificate certificate, X509CRL crl) throws GeneralSecurityException {
        PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(CA.certificate(), null)));
        parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(List.of(crl))));
        CertPathValidator.getInstance("PKIX")
                .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(certificate)), parameters);
    }
}
