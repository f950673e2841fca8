package io.nexus.cluster.tls;

import static java.util.stream.Collectors.toSet;

import io.nexus.api.client.security.RevocationCheck;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Verifies certificate chains against one fixed set of CAs and CRLs. It does not check host names. Thread-safe.
 *
 * <p>The JDK validates the path. {@link RevocationCheck} applies the CRLs.
 */
final class ChainVerifier {
    private static final int CACHED_CHAINS_MAX = 10_000;
    private static final Duration REJECTION_CACHE_TIME = Duration.ofSeconds(10);

    private final List<X509Certificate> authorities;
    private final List<X509CRL> crls;
    private final boolean nodesOnly;
    private final InstantSource clock;
    private final X509TrustManager pkix;
    private final Map<List<X509Certificate>, Result> results = new ConcurrentHashMap<>();

    private record Result(boolean trusted, long validUntilMillis) {}

    /**
     * @param nodesOnly whether to reject every certificate that is not a node certificate
     */
    ChainVerifier(List<X509Certificate> authorities, List<X509CRL> crls, boolean nodesOnly, InstantSource clock) {
        this.authorities = authorities;
        this.crls = crls;
        this.nodesOnly = nodesOnly;
        this.clock = clock;
        try {
            PKIXBuilderParameters parameters = new PKIXBuilderParameters(
                    authorities.stream().map(ca -> new TrustAnchor(ca, null)).collect(toSet()), null);
            parameters.setRevocationEnabled(false);
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(new CertPathTrustManagerParameters(parameters));
            this.pkix = (X509TrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK provides no PKIX trust manager.", e);
        }
    }

    List<X509Certificate> authorities() {
        return authorities;
    }

    /** Throws an exception that states the cause unless the chain is trusted now. */
    void verify(List<X509Certificate> chain) throws CertificateException {
        if (chain.isEmpty()) {
            throw new CertificateException("no certificate was presented");
        }
        X509Certificate certificate = chain.get(0);
        Certificates.checkValidity(certificate, clock.instant());
        if (nodesOnly && !Certificates.isNodeCertificate(certificate)) {
            throw new CertificateException(Certificates.describe(certificate)
                    + " is not a node certificate, which lists both serverAuth and clientAuth");
        }
        verifyPath(chain);
        verifyNotRevoked(chain);
    }

    void verifyPath(List<X509Certificate> chain) throws CertificateException {
        try {
            // A node certificate has both usages, so the check for a client also covers a node that acts as a server.
            pkix.checkClientTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
        } catch (CertificateException e) {
            X509Certificate last = chain.get(chain.size() - 1);
            String cause = e.getCause() instanceof CertPathBuilderException
                    ? " has no valid path to a trusted CA (its chain ends at the issuer "
                            + last.getIssuerX500Principal().getName() + ")"
                    : " is invalid (" + (e.getCause() == null ? e : e.getCause()).getMessage() + ")";
            throw new CertificateException(Certificates.describe(chain.get(0)) + cause, e);
        }
    }

    /** Checks the first certificate and each of its direct and indirect issuers against their issuer's CRLs. */
    void verifyNotRevoked(List<X509Certificate> chain) throws CertificateException {
        Optional<X509Certificate> revoked = RevocationCheck.findRevoked(chain, authorities, crls);
        if (revoked.isPresent()) {
            throw new CertificateException(Certificates.describe(revoked.get()) + " is revoked");
        }
    }

    /** Like {@link #verify}, but caches the result until the next certificate of the chain expires. */
    boolean isTrusted(List<X509Certificate> chain) {
        Result result = results.get(chain);
        if (result == null || clock.millis() > result.validUntilMillis()) {
            result = evaluate(chain);
            if (results.size() >= CACHED_CHAINS_MAX) {
                results.clear();
            }
            results.put(List.copyOf(chain), result);
        }
        return result.trusted();
    }

    private Result evaluate(List<X509Certificate> chain) {
        Instant now = clock.instant();
        try {
            verify(chain);
        } catch (CertificateException e) {
            return new Result(false, now.plus(REJECTION_CACHE_TIME).toEpochMilli());
        }
        Instant nextExpiry = chain.stream()
                .map(Certificates::expiry)
                .filter(now::isBefore)
                .min(Instant::compareTo)
                .orElse(now);
        return new Result(true, nextExpiry.toEpochMilli());
    }
}
