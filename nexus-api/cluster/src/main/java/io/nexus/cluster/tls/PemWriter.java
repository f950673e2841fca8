package io.nexus.cluster.tls;

import io.nexus.statemachine.files.DurableFile;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;

/** Writes PEM files (RFC 7468). Each file is replaced atomically, so a node that reloads it never reads a part. */
public final class PemWriter {
    private PemWriter() {}

    public static void writeCertificates(Path file, List<X509Certificate> certificates) throws IOException {
        DurableFile.replacePublic(file, encode(certificates));
    }

    public static void writeCrls(Path file, List<X509CRL> crls) throws IOException {
        DurableFile.replacePublic(file, encode(crls));
    }

    /** Writes the key as unencrypted PKCS#8, with mode 0600. */
    public static void writeKey(Path file, PrivateKey key) throws IOException {
        DurableFile.replace(file, encode(List.of(new JcaPKCS8Generator(key, null))));
    }

    private static byte[] encode(List<?> objects) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            for (Object object : objects) {
                writer.writeObject(object);
            }
        }
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }
}
