package io.nexus.api.client.security;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Verifies servers against the CA certificates and the certificate revocation lists (CRLs) in PEM files, which it reads
 * for each handshake. The JDK's trust manager checks the chain and the host name.
 */
public final class FileTrustManager extends X509ExtendedTrustManager {
    private final ReloadingFiles<Trust> files;

    private record Trust(X509ExtendedTrustManager pkix, List<X509Certificate> authorities, List<X509CRL> crls) {}

    /**
     * Reads the files for the first time.
     *
     * @param crlFile null to check no revocations
     * @throws IllegalArgumentException if a file is unreadable or invalid
     */
    public FileTrustManager(Path caFile, @Nullable Path crlFile) {
        this.files = new ReloadingFiles<>(crlFile == null ? List.of(caFile) : List.of(caFile, crlFile), pem -> {
            List<X509Certificate> authorities =
                    PemDecoder.lenient(caFile, pem.get(0)).certificates();
            return new Trust(
                    trusting(authorities), authorities, crlFile == null ? List.of() : crls(crlFile, pem.get(1)));
        });
    }

    /** Decodes strictly, because a skipped CRL would readmit the certificates that it lists. */
    private static List<X509CRL> crls(Path file, String pem) {
        return PemDecoder.strict(file, pem, (path, problem) -> new IllegalArgumentException(path + " " + problem))
                .crls();
    }

    /** Checks for a revocation, and returns the trust manager for the other checks. */
    private X509ExtendedTrustManager unlessRevoked(X509Certificate[] chain) throws RevokedCertificateException {
        Trust trust = files.get();
        Optional<X509Certificate> revoked =
                RevocationCheck.findRevoked(List.of(chain), trust.authorities(), trust.crls());
        if (revoked.isPresent()) {
            throw new RevokedCertificateException(revoked.get());
        }
        return trust.pkix();
    }

    private static X509ExtendedTrustManager trusting(List<X509Certificate> authorities) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (int i = 0; i < authorities.size(); i++) {
                store.setCertificateEntry("ca" + i, authorities.get(i));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("The JDK cannot create a trust manager.", e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        unlessRevoked(chain).checkServerTrusted(chain, authType, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        unlessRevoked(chain).checkServerTrusted(chain, authType, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        unlessRevoked(chain).checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("This trust manager verifies only servers.");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return files.get().pkix().getAcceptedIssuers();
    }
}
