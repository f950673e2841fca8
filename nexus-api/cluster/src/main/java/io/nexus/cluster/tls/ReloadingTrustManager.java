package io.nexus.cluster.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Verifies each handshake with the current CAs and CRLs. It does not check host names. */
final class ReloadingTrustManager extends X509ExtendedTrustManager {
    private final Supplier<ChainVerifier> verifier;
    private final boolean namesIssuers;

    /**
     * @param namesIssuers whether a certificate request lists the accepted CAs. BoringSSL reads that list only once,
     *     and an outdated list would make clients withhold the certificates of a new CA.
     */
    ReloadingTrustManager(Supplier<ChainVerifier> verifier, boolean namesIssuers) {
        this.verifier = verifier;
        this.namesIssuers = namesIssuers;
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return namesIssuers ? verifier.get().authorities().toArray(X509Certificate[]::new) : new X509Certificate[0];
    }

    private void verify(X509Certificate[] chain) throws CertificateException {
        verifier.get().verify(List.of(chain));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        verify(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        verify(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        verify(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        verify(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        verify(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        verify(chain);
    }
}
