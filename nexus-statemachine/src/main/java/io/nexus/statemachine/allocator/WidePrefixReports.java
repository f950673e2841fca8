package io.nexus.statemachine.allocator;

import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.SessionTiming;
import java.util.List;

/** Decides how leases record the {@linkplain WidePrefixIndex wide prefixes} that an accounting report names. */
final class WidePrefixReports {
    private WidePrefixReports() {}

    /**
     * Returns the bits that the widest named prefix around a lease spans, as 16 for a /40 around a /56. The result may exceed
     * the pool, which can grow into the prefix.
     */
    static int spannedBits(Prefix lease, List<Prefix> named) {
        int bits = 0;
        for (Prefix reported : named) {
            if (reported.length() < lease.length() && reported.contains(lease)) {
                bits = Math.max(bits, lease.length() - reported.length());
            }
        }
        return Math.min(bits, SessionTiming.SPANNED_BITS_MAX);
    }
}
