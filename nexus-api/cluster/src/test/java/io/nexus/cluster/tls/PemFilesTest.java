package io.nexus.cluster.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.util.Base64;
import java.util.function.Consumer;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PemFilesTest {
    private static final CertificateAuthority CA = CertificateAuthority.create("CA", Duration.ofDays(9));
    private static final CertifiedKey LEAF = CA.issueClient("leaf", Duration.ofDays(9));

    @TempDir
    Path directory;

    @Test
    void readsKeyAndChainFromOneFileWithBomCrlfAndText() throws Exception {
        String text = "\uFEFF" + pem("CERTIFICATE", LEAF.certificate().getEncoded())
                + "Bag Attributes\n    localKeyID: 01\n"
                + pem("PRIVATE KEY", LEAF.key().getEncoded())
                + pem("CERTIFICATE", CA.certificate().getEncoded());
        Path file = write(text.replace("\n", "\r\n"));

        assertThat(PemFiles.certificates(file)).containsExactly(LEAF.certificate(), CA.certificate());
        assertThat(PemFiles.privateKey(file)).isEqualTo(LEAF.key());
    }

    @Test
    void readsPkcs1() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(1024);
        PrivateKey key = generator.generateKeyPair().getPrivate();
        byte[] pkcs1 =
                PrivateKeyInfo.getInstance(key.getEncoded()).getPrivateKey().getOctets();

        assertThat(PemFiles.privateKey(write(pem("RSA PRIVATE KEY", pkcs1)))).isEqualTo(key);
    }

    @Test
    void readsSec1AfterParameters() throws Exception {
        ECPrivateKey key = (ECPrivateKey) LEAF.key();
        byte[] sec1 = new org.bouncycastle.asn1.sec.ECPrivateKey(256, key.getS(), SECObjectIdentifiers.secp256r1)
                .getEncoded();
        Path file =
                write(pem("EC PARAMETERS", SECObjectIdentifiers.secp256r1.getEncoded()) + pem("EC PRIVATE KEY", sec1));

        assertThat(((ECPrivateKey) PemFiles.privateKey(file)).getS()).isEqualTo(key.getS());
    }

    @Test
    void explainsUnusableFiles() throws Exception {
        byte[] der = LEAF.certificate().getEncoded();
        String certificate = pem("CERTIFICATE", der);

        assertRejected(PemFiles::certificates, directory.resolve("missing"), "does not exist");
        assertRejected(PemFiles::certificates, directory, "not a regular file");
        assertRejected(PemFiles::certificates, write("\n"), "is empty");
        assertRejected(PemFiles::certificates, write("x".repeat((4 << 20) + 1)), "limit of 4 MiB");
        assertRejected(PemFiles::certificates, Files.write(directory.resolve("der"), der), "x509 -inform der");
        assertRejected(PemFiles::certificates, write(certificate + certificate.substring(0, 99)), "is truncated");
        assertRejected(PemFiles::certificates, write(certificate + certificate.substring(0, 14)), "is truncated");
        assertRejected(PemFiles::certificates, write(certificate.replace("MI", "!!")), "damaged certificate");
        assertRejected(PemFiles::crls, write(certificate), "no PEM block of type X509 CRL, only CERTIFICATE");
        assertRejected(PemFiles::crls, write(pem("X509 CRL", der)), "damaged CRL");
    }

    @Test
    void explainsUnusableKeys() throws Exception {
        byte[] der = LEAF.key().getEncoded();
        String legacyEncrypted = pem("RSA PRIVATE KEY", der).replaceFirst("\n", "\nProc-Type: 4,ENCRYPTED\n");
        byte[] ed25519 = KeyPairGenerator.getInstance("Ed25519")
                .generateKeyPair()
                .getPrivate()
                .getEncoded();

        assertRejected(PemFiles::privateKey, write(pem("ENCRYPTED PRIVATE KEY", der)), "Decrypt it");
        assertRejected(PemFiles::privateKey, write(legacyEncrypted), "Decrypt it");
        assertRejected(PemFiles::privateKey, write(pem("PRIVATE KEY", der).repeat(2)), "2 private keys");
        assertRejected(PemFiles::privateKey, write(pem("PRIVATE KEY", ed25519)), "unsupported type");
        assertRejected(PemFiles::privateKey, write(pem("OPENSSH PRIVATE KEY", der)), "unsupported type");
        assertRejected(PemFiles::privateKey, write(pem("RSA PRIVATE KEY", der)), "damaged private key");
        assertRejected(PemFiles::privateKey, write(pem("EC PRIVATE KEY", new byte[0])), "damaged private key");
        assertRejected(PemFiles::privateKey, Files.write(directory.resolve("der"), der), "pkey -inform der");
    }

    private static void assertRejected(Consumer<Path> reader, Path file, String cause) {
        assertThatThrownBy(() -> reader.accept(file))
                .isInstanceOf(TlsFileException.class)
                .hasMessageStartingWith(file.toString())
                .hasMessageContaining(cause);
    }

    private Path write(String text) throws IOException {
        return Files.writeString(directory.resolve("file.pem"), text);
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }
}
