package io.nexus.cluster.peer.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the server at one dialed address, and tells the dialer when it must reconnect. Thread-safe.
 *
 * <p>TLS checks certificates only in the handshake, but connections between nodes last for months. The dialer
 * therefore reconnects when the server's certificate would no longer pass. It also reconnects when its own certificate
 * changes, because the server refuses calls once the one from the handshake is no longer trusted.
 */
public final class ServerVerifier extends X509ExtendedTrustManager {
    private final PeerTls tls;
    private final X509TrustManager trust;
    private final String address;
    private final Function<NodeCertificate, @Nullable String> identityCheck;
    private final Set<Handshake> handshakes = ConcurrentHashMap.newKeySet();

    private record Handshake(List<X509Certificate> serverChain, X509Certificate ownCertificate) {}

    /**
     * @param identityCheck returns why a certificate is not that of the expected node, or null
     */
    ServerVerifier(
            PeerTls tls,
            X509TrustManager trust,
            String address,
            Function<NodeCertificate, @Nullable String> identityCheck) {
        this.tls = tls;
        this.trust = trust;
        this.address = address;
        this.identityCheck = identityCheck;
    }

    /** Returns whether a connection that this object verified must be closed. The next one needs a new verifier. */
    public boolean isOutdated() {
        return handshakes.stream()
                .anyMatch(handshake -> !handshake.ownCertificate.equals(tls.ownCertificate())
                        || !tls.isStillTrusted(handshake.serverChain.toArray(X509Certificate[]::new))
                        || problem(handshake.serverChain.get(0)) != null);
    }

    private @Nullable String problem(X509Certificate server) {
        NodeCertificate certificate = new NodeCertificate(server);
        String problem = certificate.hostProblem(address);
        return problem == null ? identityCheck.apply(certificate) : problem;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        trust.checkServerTrusted(chain, authType);
        String problem = problem(chain[0]);
        if (problem != null) {
            throw new CertificateException(problem);
        }
        handshakes.add(new Handshake(List.of(chain), tls.ownCertificate()));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("This trust manager verifies only servers");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
