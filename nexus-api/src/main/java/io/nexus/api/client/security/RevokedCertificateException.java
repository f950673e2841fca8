package io.nexus.api.client.security;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/** The client's certificate revocation list has a certificate of the server's chain. */
final class RevokedCertificateException extends CertificateException {
    RevokedCertificateException(X509Certificate certificate) {
        super(certificate.getSubjectX500Principal().getName() + " with serial "
                + certificate.getSerialNumber().toString(16) + " is in the revocation list");
    }
}
