package io.nexus.server.mapping;

import io.nexus.api.v1.Tenure;
import io.nexus.api.v1.WhoHadResponse;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Builds the warnings about the time of a history query, for {@code nexus whohad} and the HTTP route. A warning
 * identifies an entry by its times and has no subscriber text, because it is also sent in an HTTP header.
 */
public final class HistoryTimeWarnings {
    /** Applies to every empty answer, because Nexus does not store when it began to serve a pool. */
    public static final String UNKNOWN_START = "Holders from before Nexus served the pool are unknown.";

    /** The clock of an abuse report's sender may be this far off. */
    private static final int SKEW_MINUTES = 5;

    private static final long SKEW_MILLIS = TimeUnit.MINUTES.toMillis(SKEW_MINUTES);
    private static final int NEIGHBOURS_MAX = 4;
    private static final String ADVICE = ". Check the sender's clock.";

    private HistoryTimeWarnings() {}

    /**
     * Returns a warning if an entry began or ended so close to the time that clock skew could change the answer.
     *
     * @param answer the history at {@code atMillis}
     * @param history reads the address's history from a start to an exclusive end. Only an empty answer needs this
     *     read, and its failure becomes a warning.
     */
    public static CompletableFuture<List<String>> nearbyChanges(
            WhoHadResponse answer, long atMillis, BiFunction<Long, Long, CompletableFuture<WhoHadResponse>> history) {
        String change = " began or ended within " + SKEW_MINUTES + " minutes of " + Instant.ofEpochMilli(atMillis);
        if (answer.getTenuresCount() > 0) {
            boolean isNear =
                    answer.getTenuresList().stream().anyMatch(entry -> distance(entry, atMillis) <= SKEW_MILLIS);
            return CompletableFuture.completedFuture(isNear ? List.of("The allocation" + change + ADVICE) : List.of());
        }
        return history.apply(Math.max(0, atMillis - SKEW_MILLIS - 1), atMillis + SKEW_MILLIS + 1)
                .thenApply(around -> around.getTenuresCount() == 0
                        ? List.<String>of()
                        : List.of("An allocation" + change + ": " + nearest(around, atMillis) + ADVICE))
                .exceptionally(failure -> List.of("Nexus could not check whether an allocation" + change + ADVICE));
    }

    private static String nearest(WhoHadResponse around, long atMillis) {
        return around.getTenuresList().stream()
                .sorted(Comparator.comparingLong(entry -> distance(entry, atMillis)))
                .limit(NEIGHBOURS_MAX)
                .sorted(Comparator.comparingLong(Tenure::getFromMs))
                .map(entry -> "the entry from " + Instant.ofEpochMilli(entry.getFromMs()) + " until "
                        + (entry.getToMs() == 0 ? "now" : Instant.ofEpochMilli(entry.getToMs())))
                .collect(Collectors.joining("; "));
    }

    private static long distance(Tenure entry, long millis) {
        return Math.min(Math.abs(millis - entry.getFromMs()), Math.abs(millis - entry.getToMs()));
    }
}
