package io.nexus.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.cluster.tls.CertificateAuthority;
import io.nexus.cluster.tls.PemFiles;
import io.nexus.cluster.tls.TlsFileException;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * PEM files: each reader returns a value or throws {@link TlsFileException}. The input is read once as the file and
 * once as the DER content of a block of each type.
 */
final class PemFuzzer {
    private static final Path FILE = Inputs.scratchFile(".pem");

    /** The structure of an EC key on P-256 (RFC 5915), with the private value 1. */
    private static final byte[] SEC1_OUTLINE =
            HexFormat.of().parseHex("3012" + "020101" + "040101" + "a00a06082a8648ce3d030107");

    static Stream<byte[]> seeds() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("fuzz", Duration.ofDays(1));
        byte[] certificate = authority.certificate().getEncoded();
        byte[] key = authority.certifiedKey().key().getEncoded();
        byte[] crl = authority.crl(List.of(BigInteger.TEN)).getEncoded();
        return Stream.of(certificate, key, crl, SEC1_OUTLINE, pem("CERTIFICATE", certificate), pem("PRIVATE KEY", key));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        read(input, PemFiles::certificates);
        read(input, PemFiles::crls);
        read(input, PemFiles::privateKey);
        read(pem("CERTIFICATE", input), PemFiles::certificates);
        read(pem("X509 CRL", input), PemFiles::crls);
        for (String label : List.of("PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY")) {
            read(pem(label, input), PemFiles::privateKey);
        }
    }

    private static void read(byte[] content, Function<Path, Object> reader) throws IOException {
        Files.write(FILE, content);
        try {
            assertThat(reader.apply(FILE)).isNotNull();
        } catch (TlsFileException refused) {
            assertThat(refused).hasMessageContaining(FILE.toString());
        }
    }

    private static byte[] pem(String label, byte[] der) {
        return ("-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                        + "-----\n")
                .getBytes(UTF_8);
    }
}
