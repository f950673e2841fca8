package io.nexus.server.service.directory;

import io.nexus.statemachine.model.Bng;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Estimates the interval at which each BNG reports in each pool, from the <em>gaps</em> between two reports of a session that
 * the replicated BNG rows show. An estimate outlives its row, which a restart of the BNG deletes.
 *
 * <p>An update that an event triggers makes a short gap. If Nexus asked new sessions for that interval, they would confirm it,
 * and the next event would shorten it again. A gap therefore counts only if half of the recent gaps agree with it, and if
 * these are at least three or are whole minutes. For example, 300, 71, 229 and 301 seconds show 300.
 *
 * <p>Only the writer thread of a pool's segment adds gaps; any thread may read.
 */
final class ShownIntervals {
    private static final int GAPS_MAX = 16;
    private static final int AGREEING_GAPS_MIN = 3;
    private static final int BNGS_PER_POOL_MAX = 4_096;
    private static final long MINUTE_SECONDS = 60;

    /** A shorter gap lies between two copies of one report. */
    private static final long DUPLICATE_MILLIS_MAX = 900;

    private final Map<Integer, Map<Bng, Estimate>> byPool = new ConcurrentHashMap<>();

    void add(int instance, Bng bng, long gapMillis) {
        if (gapMillis < DUPLICATE_MILLIS_MAX) {
            return;
        }
        Map<Bng, Estimate> estimates = byPool.computeIfAbsent(instance, pool -> new ConcurrentHashMap<>());
        if (estimates.size() > BNGS_PER_POOL_MAX) {
            estimates.clear(); // the BNGs that still report return within a few gaps
        }
        estimates.computeIfAbsent(withoutSource(bng), key -> new Estimate()).add(roundedSeconds(gapMillis));
    }

    /** Returns {@link Long#MAX_VALUE} if the BNG has shown no interval. */
    long seconds(int instance, Bng bng) {
        Map<Bng, Estimate> estimates = byPool.get(instance);
        if (estimates == null) {
            return Long.MAX_VALUE;
        }
        Estimate exact = estimates.get(withoutSource(bng));
        // A login may have fewer NAS attributes than the reports.
        return exact != null
                ? exact.seconds
                : estimates.entrySet().stream()
                        .filter(entry -> entry.getKey().mayBe(bng))
                        .mapToLong(entry -> entry.getValue().seconds)
                        .min()
                        .orElse(Long.MAX_VALUE);
    }

    void forget(int instance) {
        byPool.remove(instance);
    }

    /** The source changes at the cut-over from shadow mode. */
    private static Bng withoutSource(Bng bng) {
        return new Bng(bng.name(), bng.ipv4(), bng.ipv6(), "");
    }

    /** Rounds to a whole minute within one second, so that delays do not make the interval drift. */
    private static long roundedSeconds(long millis) {
        long seconds = (millis + 500) / 1_000;
        long wholeMinutes = (seconds + MINUTE_SECONDS / 2) / MINUTE_SECONDS * MINUTE_SECONDS;
        return Math.max(1, Math.abs(seconds - wholeMinutes) <= 1 ? wholeMinutes : seconds);
    }

    private static final class Estimate {
        private final long[] gaps = new long[GAPS_MAX];
        private long added;
        volatile long seconds = Long.MAX_VALUE;

        void add(long gap) {
            gaps[(int) (added++ % GAPS_MAX)] = gap;
            long[] sorted = Arrays.copyOf(gaps, (int) Math.min(added, GAPS_MAX));
            Arrays.sort(sorted);
            long median = sorted[sorted.length / 2];
            long agreeing =
                    Arrays.stream(sorted).filter(other -> agree(other, median)).count();
            boolean isRegular =
                    2 * agreeing >= sorted.length && (agreeing >= AGREEING_GAPS_MIN || median % MINUTE_SECONDS == 0);
            // Jitter must not move the estimate, or the requested interval would follow it step by step.
            if (isRegular && !agree(seconds, median)) {
                seconds = median;
            }
        }

        private static boolean agree(long gap, long median) {
            return Math.abs(gap - median) <= median / 10;
        }
    }
}
