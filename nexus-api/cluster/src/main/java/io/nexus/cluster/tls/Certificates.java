package io.nexus.cluster.tls;

import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Checks and describes single X.509 certificates. */
public final class Certificates {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

    private Certificates() {}

    /** Returns whether the certificate explicitly lists both serverAuth and clientAuth. */
    public static boolean isNodeCertificate(X509Certificate certificate) {
        try {
            List<String> usages = certificate.getExtendedKeyUsage();
            return usages != null && usages.contains(SERVER_AUTH) && usages.contains(CLIENT_AUTH);
        } catch (CertificateParsingException e) {
            return false;
        }
    }

    static boolean permitsServerAuth(X509Certificate certificate) {
        try {
            List<String> usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.contains(SERVER_AUTH);
        } catch (CertificateParsingException e) {
            return false;
        }
    }

    /** Throws an exception that states the exceeded date if the certificate is not valid at this time. */
    static void checkValidity(X509Certificate certificate, Instant now) throws CertificateException {
        if (now.isAfter(expiry(certificate))) {
            throw new CertificateException(describe(certificate) + " expired at " + expiry(certificate));
        }
        Instant start = certificate.getNotBefore().toInstant();
        if (now.isBefore(start)) {
            throw new CertificateException(describe(certificate) + " is not valid before " + start);
        }
    }

    static Instant expiry(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    static X509Certificate firstToExpire(List<X509Certificate> certificates) {
        return Collections.min(certificates, Comparator.comparing(Certificates::expiry));
    }

    public static String describe(X509Certificate certificate) {
        String subject = certificate.getSubjectX500Principal().getName();
        return "the certificate "
                + (subject.isEmpty()
                        ? "with serial " + certificate.getSerialNumber().toString(16)
                        : subject);
    }
}
