package io.nexus.cluster.common;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes durations, and parses one with units, such as {@code 1h30m}, or in ISO 8601, such as {@code PT90M}. Months and years are
 * refused, because their length varies. A day has 24 hours.
 */
public final class DurationText {
    /** Examples for an error message. */
    public static final String EXAMPLES = "90s, 30m, 1h30m or 7d";

    /** The longest duration. Adding its milliseconds to a Unix time cannot overflow. */
    private static final Duration MAX = Duration.ofDays(1_000_000_000);

    private static final String AMOUNT = "(\\d{1,18}(?:\\.\\d{1,9})?)";
    /** Also matches the spellings of {@link #describe}, of other messages and of systemd, such as {@code 1 h 30 min}. */
    private static final Pattern WITH_UNITS =
            Pattern.compile(Stream.of("w|weeks?", "d|days?", "h|hours?", "m|min|minutes?", "s|sec|seconds?", "ms")
                    .map(unit -> "(?: ?" + AMOUNT + " ?(?:" + unit + "))?")
                    .collect(Collectors.joining("", "(?=\\d)", "")));

    private static final Pattern ISO = Pattern.compile(
            "P(?=.)(?:#W)?(?:#D)?(?:T(?=.)(?:#H)?(?:#M)?(?:#S)?)?".replace("#", AMOUNT), Pattern.CASE_INSENSITIVE);
    /** The unit of each group of both patterns. */
    private static final List<ChronoUnit> UNITS = List.of(
            ChronoUnit.WEEKS,
            ChronoUnit.DAYS,
            ChronoUnit.HOURS,
            ChronoUnit.MINUTES,
            ChronoUnit.SECONDS,
            ChronoUnit.MILLIS);

    private DurationText() {}

    /** Returns nothing if the text is malformed, lacks a unit, is too long or is finer than a millisecond. */
    public static Optional<Duration> parse(String text) {
        Matcher matcher = WITH_UNITS.matcher(text);
        if (!matcher.matches() && !matcher.usePattern(ISO).matches()) {
            return Optional.empty();
        }
        BigDecimal millis = BigDecimal.ZERO;
        for (int i = 0; i < matcher.groupCount(); i++) {
            String amount = matcher.group(i + 1);
            if (amount != null) {
                long unitMillis = UNITS.get(i).getDuration().toMillis();
                millis = millis.add(new BigDecimal(amount).multiply(BigDecimal.valueOf(unitMillis)));
            }
        }
        return millis.compareTo(BigDecimal.valueOf(MAX.toMillis())) > 0
                        || millis.stripTrailingZeros().scale() > 0
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(millis.longValue()));
    }

    /**
     * Parses a duration as a count of the given unit, which is also the unit of a bare number. Returns nothing unless
     * the count is whole: rounding {@code 500ms} down to 0 seconds would make a lease permanent.
     */
    public static Optional<Long> parseCount(String text, ChronoUnit unit) {
        if (text.matches("\\d{1,18}")) {
            return Optional.of(Long.parseLong(text));
        }
        long unitMillis = unit.getDuration().toMillis();
        return parse(text)
                .map(Duration::toMillis)
                .filter(millis -> millis % unitMillis == 0)
                .map(millis -> millis / unitMillis);
    }

    /** Returns a duration for a message. For example, 201,600 seconds are "2 d 8 h". */
    public static String describe(long seconds) {
        Duration duration = Duration.ofSeconds(seconds);
        String text = Stream.of(
                        duration.toDays() + " d",
                        duration.toHoursPart() + " h",
                        duration.toMinutesPart() + " min",
                        duration.toSecondsPart() + " s")
                .filter(part -> !part.startsWith("0"))
                .collect(Collectors.joining(" "));
        return text.isEmpty() ? "0 s" : text;
    }
}
