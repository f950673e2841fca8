package io.nexus.cli.pki;

import io.nexus.cluster.tls.CertificateAuthority;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * The record of one certificate in {@code issued/NAME.NUMBER.crt}.
 *
 * @param number counts the certificates of this name from 1
 */
public record IssuedCertificate(String name, int number, Path file, X509Certificate certificate) {
    private static final int DNS_NAME = 2;
    private static final int URI = 6;
    private static final int IP_ADDRESS = 7;

    /** Returns the DNS names and IP addresses; empty for a client certificate. */
    public List<String> hosts() {
        return alternativeNames(Set.of(DNS_NAME, IP_ADDRESS));
    }

    public boolean isNode() {
        return !hosts().isEmpty();
    }

    public Instant expiry() {
        return certificate.getNotAfter().toInstant();
    }

    boolean namesMember() {
        return alternativeNames(Set.of(URI)).contains(CertificateAuthority.NODE_URI_PREFIX + name);
    }

    private List<String> alternativeNames(Set<Integer> types) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .filter(entry -> types.contains((Integer) entry.get(0)))
                            .map(entry -> (String) entry.get(1))
                            .toList();
        } catch (CertificateParsingException e) {
            throw new IllegalStateException(file + " has malformed subject alternative names.", e);
        }
    }
}
