package io.nexus.cluster.tls;

import io.nexus.cluster.common.ExpiryNotice;
import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.Warning.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the conditions in a node's TLS files that need the operator's attention but do not stop the node. */
final class TlsWarnings {
    private TlsWarnings() {}

    /** Returns the warnings about expiry and revocation. */
    static List<Warning> forStatus(TlsSettings settings, TlsMaterial material, Instant now) {
        Set<Warning> warnings = new LinkedHashSet<>();
        addExpiry(warnings, settings.node().certificate(), material.node().chain(), now);
        addExpiry(warnings, settings.api().certificate(), material.api().chain(), now);
        addExpiry(warnings, settings.ca(), material.peers().authorities(), now);
        addExpiry(warnings, settings.clientCa(), material.clients().authorities(), now);
        try {
            material.peers().verifyNotRevoked(material.node().chain());
        } catch (CertificateException e) {
            warnings.add(Kind.TLS_FILES
                    .of("Other nodes reject " + settings.node().certificate() + ", because " + e.getMessage())
                    .withRemedy("Replace it."));
        }
        for (X509CRL crl : material.crls()) {
            String subject = "The CRL of " + crl.getIssuerX500Principal().getName() + " in " + settings.crl();
            if (material.knownIssuers(crl).isEmpty()) {
                warnings.add(Kind.TLS_FILES
                        .of(subject + " is from an issuer that is in no CA file")
                        .withRemedy("Remove the CRL, or add its issuer."));
            } else if (crl.getNextUpdate() != null
                    && now.isAfter(crl.getNextUpdate().toInstant())) {
                warnings.add(Kind.TLS_FILES
                        .of(subject + " has been outdated since "
                                + crl.getNextUpdate().toInstant() + ", but still applies")
                        .withRemedy("Replace it with a current one."));
            }
        }
        return List.copyOf(warnings);
    }

    private static void addExpiry(Set<Warning> warnings, Path file, List<X509Certificate> certificates, Instant now) {
        List<X509Certificate> expiring = certificates.stream()
                .filter(certificate -> ExpiryNotice.isDue(
                        certificate.getNotBefore().toInstant(), Certificates.expiry(certificate), now))
                .toList();
        if (!expiring.isEmpty()) {
            X509Certificate first = Certificates.firstToExpire(expiring);
            Instant expiry = Certificates.expiry(first);
            warnings.add(Kind.CERTIFICATE_EXPIRY
                    .of("In " + file + ", " + Certificates.describe(first)
                            + (now.isAfter(expiry) ? " expired at " : " expires at ") + expiry)
                    .withRemedy((first.getBasicConstraints() < 0
                                    ? "Renew it with `nexus cert renew --dir=CLUSTER_DIRECTORY`"
                                    : "Start to replace the CA with `nexus cert rotate-ca trust --dir=CLUSTER_DIRECTORY`")
                            + " or with your own CA's tools, and copy the files, which the node reloads without a restart."
                            + " CLUSTER_DIRECTORY is the directory that nexus init wrote.")
                    .criticalIf(now.isAfter(expiry)));
        }
    }

    /** Returns a warning for each world-readable key. It is no error, because Kubernetes mounts secrets that way. */
    static List<String> forKeyPermissions(TlsSettings settings) {
        return Stream.of(settings.node().key(), settings.api().key())
                .distinct()
                .filter(TlsWarnings::isWorldReadable)
                .map(key -> "Every user of this machine can read the private key " + key + ". Set its mode to 0600.")
                .toList();
    }

    private static boolean isWorldReadable(Path file) {
        try {
            return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }
}
