package io.nexus.api.client.security;

import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks certificate chains against certificate revocation lists (CRLs), for the client and the server.
 *
 * <p>The JDK's revocation checker is not used, because it rejects every certificate whose issuer has no current CRL, so a
 * late CRL would stop the cluster. Here an outdated CRL still applies, and an issuer without a CRL has revoked nothing.
 */
public final class RevocationCheck {
    private RevocationCheck() {}

    /**
     * Returns the chain's first certificate, or one of its direct and indirect issuers, if a CRL of its issuer lists it.
     *
     * @param authorities the trusted CAs, which the chain need not contain
     */
    public static Optional<X509Certificate> findRevoked(
            List<X509Certificate> chain, List<X509Certificate> authorities, List<X509CRL> crls) {
        if (crls.isEmpty()) {
            return Optional.empty();
        }
        List<X509Certificate> candidates =
                Stream.concat(chain.stream(), authorities.stream()).toList();
        List<X509Certificate> path = new ArrayList<>(List.of(chain.get(0)));
        for (int i = 0; i < path.size(); i++) {
            X509Certificate certificate = path.get(i);
            for (X509Certificate issuer : candidates) {
                if (!isSignedBy(certificate, issuer)) {
                    continue;
                }
                if (crls.stream().anyMatch(crl -> crl.isRevoked(certificate) && isSignedBy(crl, issuer))) {
                    return Optional.of(certificate);
                }
                if (!path.contains(issuer)) {
                    path.add(issuer);
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Returns true if the CRL names the issuer and has its signature. */
    public static boolean isSignedBy(X509CRL crl, X509Certificate issuer) {
        if (!crl.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
            return false;
        }
        try {
            crl.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
