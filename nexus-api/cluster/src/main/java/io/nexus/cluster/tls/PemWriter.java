package io.nexus.cluster.tls;

import io.nexus.cluster.common.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;

/** Writes PEM files (RFC 7468). Each file is replaced atomically, so a node that reloads it never reads a part. */
public final class PemWriter {
    private static final Base64.Encoder BASE64 = Base64.getMimeEncoder(64, new byte[] {'\n'});

    private PemWriter() {}

    public static void writeCertificates(Path file, List<X509Certificate> certificates) throws IOException {
        DurableFile.replacePublic(file, encode("CERTIFICATE", certificates, X509Certificate::getEncoded));
    }

    public static void writeCrls(Path file, List<X509CRL> crls) throws IOException {
        DurableFile.replacePublic(file, encode("X509 CRL", crls, X509CRL::getEncoded));
    }

    /** Writes the key as unencrypted PKCS#8, with mode 0600. */
    public static void writeKey(Path file, PrivateKey key) throws IOException {
        DurableFile.replace(file, encode("PRIVATE KEY", List.of(key), PrivateKey::getEncoded));
    }

    private static <T> byte[] encode(String label, List<T> objects, DerEncoder<T> encoder) throws IOException {
        StringBuilder text = new StringBuilder();
        try {
            for (T object : objects) {
                text.append("-----BEGIN " + label + "-----\n")
                        .append(BASE64.encodeToString(encoder.encode(object)))
                        .append("\n-----END " + label + "-----\n");
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot encode the " + label + " block.", e);
        }
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }

    private interface DerEncoder<T> {
        byte[] encode(T object) throws GeneralSecurityException;
    }
}
