package io.nexus.api.client.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.tls.CertificateAuthority;
import io.nexus.cluster.tls.TlsFileException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The differences between the strict and the lenient decoder, and the conversion of SEC1 keys. */
final class PemDecoderTest {
    private static final Path FILE = Path.of("file.pem");
    private static final X509Certificate CERTIFICATE =
            CertificateAuthority.create("CA", Duration.ofDays(1)).certificate();

    @ParameterizedTest
    @ValueSource(strings = {"secp256r1", "secp384r1", "secp521r1"})
    void aSec1KeySuppliesItsCurve(String curve) throws Exception {
        KeyPair pair = ecKeys(curve);
        ECPrivateKey expected = (ECPrivateKey) pair.getPrivate();
        byte[] sec1 = sec1(pair, true);

        ECPrivateKey key = (ECPrivateKey) strict(pem("EC PRIVATE KEY", sec1)).privateKey(null);

        assertThat(key.getS()).isEqualTo(expected.getS());
        assertThat(key.getParams().getCurve()).isEqualTo(expected.getParams().getCurve());
        for (int length = 0; length < sec1.length; length++) {
            PemDecoder truncated = strict(pem("EC PRIVATE KEY", Arrays.copyOf(sec1, length)));
            assertThatThrownBy(() -> truncated.privateKey(null)).isInstanceOf(TlsFileException.class);
        }
    }

    @Test
    void thePublicKeySuppliesAMissingCurve() throws Exception {
        KeyPair pair = ecKeys("secp384r1");
        String text = pem("EC PRIVATE KEY", sec1(pair, false));

        assertThat(((ECPrivateKey) lenient(text).privateKey(pair.getPublic())).getS())
                .isEqualTo(((ECPrivateKey) pair.getPrivate()).getS());
        assertThatThrownBy(() -> strict(text).privateKey(null)).hasMessageContaining("damaged private key");
    }

    @Test
    void theClientTakesTheFirstUnencryptedKeyOfAnyAlgorithm() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
        KeyPair pair = generator.generateKeyPair();
        String text = pem("ENCRYPTED PRIVATE KEY", new byte[9])
                + pem("PRIVATE KEY", pair.getPrivate().getEncoded())
                + pem("PRIVATE KEY", generator.generateKeyPair().getPrivate().getEncoded());

        assertThat(lenient(text).privateKey(pair.getPublic())).isEqualTo(pair.getPrivate());
    }

    @Test
    void onlyTheClientSkipsTruncatedBlocksAndStrayCharacters() throws Exception {
        String block = pem("CERTIFICATE", CERTIFICATE.getEncoded());
        String cut = block.substring(0, 99) + "\n";

        for (String text : new String[] {cut + block, block + cut, block.replaceFirst("\nMI", "\n> MI")}) {
            assertThat(lenient(text).certificates()).containsExactly(CERTIFICATE);
            assertThatThrownBy(() -> strict(text).certificates()).isInstanceOf(TlsFileException.class);
        }
    }

    @Test
    void theClientDoesNotTrustACertificateWithOpenSslAttributes() throws Exception {
        String text = pem("TRUSTED CERTIFICATE", CERTIFICATE.getEncoded());

        assertThatIllegalArgumentException().isThrownBy(() -> lenient(text).certificates());
        assertThat(strict(text).certificates()).containsExactly(CERTIFICATE);
    }

    private static KeyPair ecKeys(String curve) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec(curve));
        return generator.generateKeyPair();
    }

    private static byte[] sec1(KeyPair pair, boolean withCurve) throws Exception {
        ECPrivateKey key = (ECPrivateKey) pair.getPrivate();
        SubjectPublicKeyInfo info =
                SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded());
        return new org.bouncycastle.asn1.sec.ECPrivateKey(
                        key.getParams().getOrder().bitLength(),
                        key.getS(),
                        new DERBitString(info.getPublicKeyData().getBytes()),
                        withCurve ? info.getAlgorithm().getParameters() : null)
                .getEncoded();
    }

    private static PemDecoder strict(String text) {
        return PemDecoder.strict(FILE, text, TlsFileException::new);
    }

    private static PemDecoder lenient(String text) {
        return PemDecoder.lenient(FILE, text);
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }
}
