package io.nexus.cluster.common;

import java.time.Duration;
import java.time.Instant;

/** Decides when the status starts to warn that a certificate or a credential expires. */
public final class ExpiryNotice {
    private static final Duration NOTICE_MAX = Duration.ofDays(30);

    /** cert-manager and ACME clients renew when a third of the lifetime is left, so a quarter means that they failed. */
    private static final int LIFETIME_DIVISOR = 4;

    private ExpiryNotice() {}

    /**
     * Returns true in the last 30 days or the last quarter of the lifetime, whichever is shorter, and after the expiry.
     * For example, a lifetime of 40 days gives 10 days of notice.
     */
    public static boolean isDue(Instant start, Instant expiry, Instant now) {
        Duration share = Duration.between(start, expiry).dividedBy(LIFETIME_DIVISOR);
        return !now.isBefore(expiry) || now.isAfter(expiry.minus(share.compareTo(NOTICE_MAX) < 0 ? share : NOTICE_MAX));
    }
}
