package io.nexus.cli.transfer.validation;

import io.nexus.api.v1.AllocType;
import io.nexus.cli.common.TerminalText;
import io.nexus.cluster.common.TimeText;
import io.nexus.statemachine.model.PoolRules;
import java.time.Instant;
import java.util.Map;

/**
 * The type and end of a row's allocation.
 *
 * @param expiresAt Unix seconds, or 0 if the row has no such time
 * @param ttlSeconds the lease time, or 0; it counts only without {@code expiresAt}
 * @param isAboveLimit whether the lease became permanent because it is longer than the API allows
 */
record LeaseEnd(AllocType type, long expiresAt, long ttlSeconds, boolean isAboveLimit) {
    static final String EXPIRY = "expires_at";
    static final String TTL = "ttl_seconds";

    private static final int LAST_SECOND = 59;
    static final LeaseEnd PERMANENT = new LeaseEnd(AllocType.ALLOC_TYPE_PERMANENT, 0, 0, false);
    private static final LeaseEnd ABOVE_LIMIT = new LeaseEnd(AllocType.ALLOC_TYPE_PERMANENT, 0, 0, true);

    static LeaseEnd parse(Map<String, String> cells, ImportFile.Settings settings, long nowSeconds) {
        String expiry = cells.getOrDefault(EXPIRY, "");
        String ttl = cells.getOrDefault(TTL, "");
        if (isNever(expiry) || (expiry.isEmpty() && isNever(ttl))) {
            return PERMANENT;
        }
        AllocType type = type(cells.getOrDefault("alloc_type", ""));
        long expiresAt = unixSeconds(expiry, settings);
        long ttlSeconds = isNever(ttl) ? 0 : CellText.number(TTL, ttl, Long.MAX_VALUE);
        if (type == AllocType.ALLOC_TYPE_PERMANENT && (ttlSeconds > 0 || expiresAt > 0)) {
            throw new InvalidCellException(
                    ttlSeconds > 0 ? TTL : EXPIRY,
                    "A permanent allocation cannot have an expiry. Remove one of the two.");
        }
        if ((expiresAt > 0 ? expiresAt - nowSeconds : ttlSeconds) > PoolRules.TTL_SECONDS_MAX) {
            return ABOVE_LIMIT;
        }
        return new LeaseEnd(type, expiresAt, expiresAt > 0 ? 0 : ttlSeconds, false);
    }

    boolean isPast(long nowSeconds) {
        return expiresAt > 0 && expiresAt <= nowSeconds;
    }

    /** Returns whether the row states when the lease ends. */
    boolean isTimed() {
        return expiresAt > 0 || ttlSeconds > 0;
    }

    private static boolean isNever(String text) {
        return text.equalsIgnoreCase("never") || text.equalsIgnoreCase("infinity") || text.equalsIgnoreCase("infinite");
    }

    private static AllocType type(String text) {
        return text.isEmpty()
                ? AllocType.ALLOC_TYPE_UNSPECIFIED
                : AllocType.valueOf(CellText.constant("alloc_type", text, AllocType.getDescriptor()));
    }

    /** Parses a time. A date ends at 23:59, and a fraction of a second rounds up, so that no lease ends early. */
    private static long unixSeconds(String text, ImportFile.Settings settings) {
        if (text.isEmpty() || text.equals("0")) { // The API writes 0 for an allocation without an end.
            return 0;
        }
        try {
            Instant end = TimeText.parseEnd(text, settings.zone(), settings.dateOrder());
            boolean isDate = end.getEpochSecond() % 60 == LAST_SECOND
                    && !end.equals(TimeText.parse(text, settings.zone(), settings.dateOrder()));
            // The cluster rounds an end up, which would move the last second of a day into the next day.
            return Math.max(
                    1,
                    isDate
                            ? end.getEpochSecond() - LAST_SECOND
                            : end.plusNanos(999_999_999).getEpochSecond());
        } catch (TimeText.InvalidTimeException e) {
            String quoted = TerminalText.quote(text);
            throw new InvalidCellException(
                    EXPIRY,
                    switch (e.kind()) {
                        case NO_ZONE ->
                            quoted + " has no time zone. Set one with --zone, such as --zone Europe/Berlin.";
                        case AMBIGUOUS_DATE ->
                            quoted + " can begin with the day or the month. Add --date-order dmy or --date-order mdy.";
                        case MALFORMED -> String.valueOf(e.getMessage());
                    },
                    e.kind() != TimeText.Kind.MALFORMED);
        }
    }
}
