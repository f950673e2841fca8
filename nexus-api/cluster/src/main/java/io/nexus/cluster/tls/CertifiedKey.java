package io.nexus.cluster.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/** A certificate and its private key. */
public record CertifiedKey(X509Certificate certificate, PrivateKey key) {
    /** Writes both in PEM. Each file is replaced atomically, and only its owner can read the key. */
    public TlsSettings.KeyFiles write(Path certificateFile, Path keyFile) throws IOException {
        PemWriter.writeKey(keyFile, key);
        PemWriter.writeCertificates(certificateFile, List.of(certificate));
        return new TlsSettings.KeyFiles(certificateFile, keyFile);
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return certificate.getSubjectX500Principal().getName();
    }
}
