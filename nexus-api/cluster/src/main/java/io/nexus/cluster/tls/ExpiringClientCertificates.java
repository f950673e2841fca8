package io.nexus.cluster.tls;

import io.nexus.cluster.common.ExpiryNotice;
import io.nexus.cluster.common.Warning;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Remembers the client certificates that are in use and expire soon. A node stores no client certificates, so it learns
 * them from requests. A newer certificate of the same name ends no warning, because another machine may still use the old
 * one. Thread-safe.
 */
final class ExpiringClientCertificates {
    /** This is longer than a day, so that the warning about a daily job has no gaps. */
    private static final Duration RETENTION = Duration.ofHours(25);

    private static final int CHAINS_MAX = 10_000;
    private static final int WARNINGS_MAX = 10;

    private final Map<List<X509Certificate>, Instant> lastUses = new ConcurrentHashMap<>();

    /** Records a request with a trusted chain. */
    void recordUse(List<X509Certificate> chain, Instant now) {
        X509Certificate certificate = chain.get(0);
        if (ExpiryNotice.isDue(certificate.getNotBefore().toInstant(), Certificates.expiry(certificate), now)
                && lastUses.size() < CHAINS_MAX) {
            lastUses.put(List.copyOf(chain), now);
        }
    }

    /** Forgets the certificates that are no longer used, or that have lost their trust before their expiry. */
    void prune(ChainVerifier verifier, Instant now) {
        lastUses.values().removeIf(lastUse -> now.isAfter(lastUse.plus(RETENTION)));
        lastUses.keySet()
                .removeIf(chain -> now.isBefore(Certificates.expiry(chain.get(0))) && !verifier.isTrusted(chain));
    }

    Stream<X509Certificate> earliestFirst() {
        return lastUses.keySet().stream().map(chain -> chain.get(0)).sorted(Comparator.comparing(Certificates::expiry));
    }

    Stream<Warning> warnings(Instant now) {
        return earliestFirst().limit(WARNINGS_MAX).map(certificate -> {
            Instant expiry = Certificates.expiry(certificate);
            return Warning.Kind.CERTIFICATE_EXPIRY
                    .of("A client has used " + Certificates.describe(certificate)
                            + (now.isAfter(expiry) ? ", which expired at " : ", which expires at ") + expiry)
                    .withRemedy("Renew it, and copy the files to the client.");
        });
    }
}
