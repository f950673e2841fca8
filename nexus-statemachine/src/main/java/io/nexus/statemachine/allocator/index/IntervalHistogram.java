package io.nexus.statemachine.allocator.index;

import io.nexus.statemachine.allocator.session.ReportInterval;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.LeaseUsage;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Counts the sessions of one BNG's leases by their report interval, so that a pool finds the longest without reading a row.
 * The keys are whole seconds, which keeps them few. Derived from the rows; single-threaded.
 */
final class IntervalHistogram {
    private final NavigableMap<Long, Integer> known = new TreeMap<>();
    private final NavigableMap<Long, Integer> assumed = new TreeMap<>();
    private int measuredMinusUnmeasured;

    /** @param change 1 adds the sessions of a lease, and -1 removes them */
    void count(LeaseUsage usage, int change) {
        LeaseUsage.Binding binding = usage.binding();
        long configured = binding == null
                ? 0
                : TimeUnit.SECONDS.toMillis(binding.leaseSecondsMin()) / SessionLiveness.REPORTS_PER_LEASE;
        for (AccountingSession session : usage.sessions()) {
            if (session.isMark()) {
                continue;
            }
            long measured = session.timing().intervalMillis();
            if (measured > 0) {
                add(known, Math.min(measured, thirdOfLease(session)), change);
                measuredMinusUnmeasured += change;
            } else {
                add(known, configured, change);
                add(assumed, assumedMillis(session, usage), change);
                measuredMinusUnmeasured -= change;
            }
        }
    }

    /** A service extends its parent's deadline, so only the service's own deadline shows their lease time. */
    private static long assumedMillis(AccountingSession session, LeaseUsage usage) {
        long millis = thirdOfLease(session);
        for (AccountingSession service : usage.sessions()) {
            if (service.isReporting()
                    && !session.id().isEmpty()
                    && service.related().equals(session.id())) {
                millis = Math.min(millis, thirdOfLease(service));
            }
        }
        return millis;
    }

    private static long thirdOfLease(AccountingSession session) {
        return (session.expiresAtMillis() - session.seenAtMillis()) / SessionLiveness.REPORTS_PER_LEASE;
    }

    boolean isEmpty() {
        return known.isEmpty();
    }

    /**
     * Returns the longest interval. An unmeasured session counts the interval that was configured for its login. Unless most
     * are measured, it counts a third of its lease, up to the given limit.
     */
    long longestMillis(long assumedMillisMax) {
        long seconds = Math.max(
                highest(known), measuredMinusUnmeasured > 0 ? 0 : Math.min(highest(assumed), assumedMillisMax / 1_000));
        return Math.max(ReportInterval.STANDARD_MILLIS_MIN, TimeUnit.SECONDS.toMillis(seconds));
    }

    private static void add(NavigableMap<Long, Integer> counts, long millis, int change) {
        counts.merge((millis + 500) / 1_000, change, (count, more) -> count + more == 0 ? null : count + more);
    }

    private static long highest(NavigableMap<Long, Integer> counts) {
        return counts.isEmpty() ? 0 : counts.lastKey();
    }
}
