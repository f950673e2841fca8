package io.nexus.cluster.common;

import io.nexus.cluster.common.CalendarText.ClockTime;
import io.nexus.cluster.common.TimeText.DateOrder;
import io.nexus.cluster.common.TimeText.InvalidTimeException;
import io.nexus.cluster.common.TimeText.Kind;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.zone.ZoneOffsetTransition;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The time of a history query, as an abuse report or a log states it. A wrong reading would name the wrong subscriber,
 * so a text with several readings is refused with all of them, and each assumption yields a warning.
 *
 * @param warnings full sentences for the person who acts on the result
 */
public record ReportedTime(Instant instant, List<String> warnings) {
    /** The label of a header or a form field, and punctuation that was copied with the time. */
    private static final Pattern SURROUNDINGS =
            Pattern.compile("(?i)^\\s*[a-z -]*(?:date|time|timestamp): +|[,;]\\s*$");

    private static final Pattern ZONE_NAME = Pattern.compile("(?i)[A-Z]{1,5}|\\S+/\\S+|(?:UTC?|GMT)? ?[-+][\\d:]+");
    private static final Pattern REGION = Pattern.compile("\\p{Alpha}/\\p{Alpha}");
    private static final Pattern ABBREVIATION = Pattern.compile("\\b[A-Z]{3,4}\\b");
    private static final Pattern OFFSET_AFTER_CLOCK = Pattern.compile(":\\d\\d(?:[.,]\\d+)? ?(?:UTC|GMT)?[-+]\\d");

    /** The regions of abbreviations that people write all year, although they mean only winter or summer time. */
    private static final Map<String, String> SEASONAL = Map.of(
            "WET", "Europe/Lisbon",
            "CET", "Europe/Berlin",
            "CEST", "Europe/Berlin",
            "EET", "Europe/Athens",
            "EST", "America/New_York",
            "EDT", "America/New_York",
            "MST", "America/Denver",
            "PST", "America/Los_Angeles",
            "PDT", "America/Los_Angeles",
            "AEST", "Australia/Sydney");

    /** How far a time without a year may lie ahead and still belong to this year, because its zone may be wrong. */
    private static final Duration YEAR_TOLERANCE = Duration.ofDays(1);

    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(5);

    public long millis() {
        return instant.toEpochMilli();
    }

    /** Parses a region, UTC or an offset. It also accepts an abbreviation that has one meaning worldwide, such as CET, as its offset. */
    public static ZoneId parseZone(String text) {
        String name = text.strip();
        try {
            if (name.length() <= TimeText.LENGTH_MAX && ZONE_NAME.matcher(name).matches()) {
                ZoneId zone = ZoneText.parse(text, name, null, false);
                return zone.equals(ZoneOffset.UTC) ? ZoneId.of("UTC") : zone;
            }
        } catch (InvalidTimeException | DateTimeException e) {
            throw unknownZone(text);
        }
        throw unknownZone(text);
    }

    /**
     * Like {@link #parse}, but takes the zone as a person has typed it. If the time depends on an abbreviation such as CET, it gets the
     * same warning about summer time as a text that contains the abbreviation.
     *
     * @param zoneName blank to refuse a text that names no zone
     */
    public static ReportedTime parseIn(String typed, String zoneName, Instant now) {
        ReportedTime time = parse(typed, zoneName.isBlank() ? null : parseZone(zoneName), now);
        List<String> warnings = new ArrayList<>(time.warnings);
        if (SEASONAL.containsKey(zoneName.strip().toUpperCase(Locale.ROOT)) && needsZone(typed, now)) {
            warnOfSeason(zoneName, null, time.instant, warnings);
        }
        return new ReportedTime(time.instant, List.copyOf(warnings));
    }

    private static boolean needsZone(String typed, Instant now) {
        try {
            parse(typed, null, now);
            return false;
        } catch (InvalidTimeException e) {
            return true;
        }
    }

    private static InvalidTimeException unknownZone(String text) {
        return new InvalidTimeException(
                Kind.MALFORMED, text, "is not a time zone such as Europe/Berlin, UTC or +01:00.");
    }

    /**
     * Parses every text that {@link TimeText#parseExact} accepts to the same instant, and also local times and times
     * without a year.
     *
     * @param zone the zone of a text that names none, or null to refuse such a text
     * @throws InvalidTimeException if the text does not name exactly one instant
     */
    public static ReportedTime parse(String typed, @Nullable ZoneId zone, Instant now) {
        if (typed.length() > TimeText.LENGTH_MAX) {
            throw TimeText.malformed(typed);
        }
        String text = SURROUNDINGS.matcher(typed).replaceAll("");
        List<String> warnings = new ArrayList<>();
        Instant instant;
        try {
            instant = TimeText.parseExact(text);
            warnOfClockChange(text, instant, warnings);
        } catch (InvalidTimeException refusal) {
            instant = parseIncomplete(text, zone, now, refusal, warnings);
        }
        warnOfSeason(text, zone, instant, warnings);
        if (instant.isAfter(now.plus(CLOCK_TOLERANCE))) {
            warnings.add("The time is in the future.");
        }
        return new ReportedTime(instant, List.copyOf(warnings));
    }

    /** Handles a text that names its own region, as in {@code 2026-10-25 02:30 Europe/Berlin}. */
    private static void warnOfClockChange(String text, Instant instant, List<String> warnings) {
        ClockTime time = REGION.matcher(text).find() ? CalendarText.clockTime(text, null, null, null) : null;
        if (time != null && readings(time).size() > 1) {
            warnings.add(
                    "The time " + clockChange(time) + " The result is for " + instant + ". " + choice(readings(time)));
        }
    }

    /** Parses a text that lacks its zone, its year or a certain order of day and month. */
    private static Instant parseIncomplete(
            String text, @Nullable ZoneId zone, Instant now, InvalidTimeException refusal, List<String> warnings) {
        ClockTime time;
        try {
            time = clockTime(text, zone, now, warnings);
        } catch (InvalidTimeException e) {
            throw switch (e.kind()) {
                case NO_ZONE ->
                    new InvalidTimeException(
                            e, "Set the zone, or write UTC or an offset such as +01:00 after the time.");
                case AMBIGUOUS_DATE -> withBothOrders(text, zone, e, refusal);
                default -> e;
            };
        } catch (DateTimeException | NumberFormatException e) {
            throw TimeText.malformed(text);
        }
        if (time == null) {
            throw refusal;
        }
        List<OffsetDateTime> readings = readings(time);
        if (readings.size() > 1) {
            throw new InvalidTimeException(Kind.NO_ZONE, text, clockChange(time) + " " + choice(readings));
        }
        if (Math.abs(readings.get(0).toEpochSecond()) >= Long.MAX_VALUE / 1000) {
            throw TimeText.malformed(text);
        }
        return readings.get(0).toInstant();
    }

    /** A text without a year, as syslog writes it, gets the latest year that does not put it in the future. */
    private static @Nullable ClockTime clockTime(
            String text, @Nullable ZoneId zone, Instant now, List<String> warnings) {
        try {
            return CalendarText.clockTime(text, zone, null, null);
        } catch (InvalidTimeException refusal) {
            if (refusal.kind() != Kind.MALFORMED) {
                throw refusal;
            }
            // A text with any other fault fails in each year as well.
            Instant latest = now.plus(YEAR_TOLERANCE);
            int lastYear = latest.atOffset(ZoneOffset.UTC).getYear();
            for (int year = lastYear; year >= lastYear - 1; year--) {
                try {
                    ClockTime time = CalendarText.clockTime(text, zone, null, year);
                    if (time != null
                            && !TimeText.resolve(time.local(), time.zone()).isAfter(latest)) {
                        warnings.add("The time names no year, so " + year + " is assumed.");
                        return time;
                    }
                } catch (InvalidTimeException e) {
                    if (e.kind() == Kind.NO_ZONE) {
                        throw e;
                    }
                } catch (DateTimeException e) {
                    refusal.addSuppressed(e); // 29 February in a common year
                }
            }
            throw refusal;
        }
    }

    /** Adds the readings of a date such as 03/04/2026. Without a zone there are none, so it returns the fallback. */
    private static InvalidTimeException withBothOrders(
            String text, @Nullable ZoneId zone, InvalidTimeException ambiguity, InvalidTimeException fallback) {
        List<OffsetDateTime> readings = new ArrayList<>();
        try {
            for (DateOrder order : DateOrder.values()) {
                ClockTime time = CalendarText.clockTime(text, zone, order, null);
                readings.addAll(time == null ? List.of() : readings(time));
            }
        } catch (InvalidTimeException | DateTimeException e) {
            return fallback;
        }
        return readings.stream().distinct().count() > 1
                ? new InvalidTimeException(ambiguity, choice(readings))
                : fallback;
    }

    /** Returns one reading, or the readings with the offsets before and after a clock change. */
    private static List<OffsetDateTime> readings(ClockTime time) {
        ZoneOffsetTransition change = time.zone().getRules().getTransition(time.local());
        return change == null
                ? List.of(time.local().atZone(time.zone()).toOffsetDateTime())
                : List.of(
                        time.local().atOffset(change.getOffsetBefore()),
                        time.local().atOffset(change.getOffsetAfter()));
    }

    private static String clockChange(ClockTime time) {
        boolean isSkipped = time.zone().getRules().getValidOffsets(time.local()).isEmpty();
        return (isSkipped ? "does not exist in " : "occurs twice in ") + time.zone() + ", because the clocks change.";
    }

    /** The status page turns the times of this sentence into links. */
    private static String choice(List<OffsetDateTime> readings) {
        return readings.stream()
                .map(DateTimeFormatter.ISO_OFFSET_DATE_TIME::format)
                .collect(Collectors.joining(" or ", "It can mean ", "."));
    }

    /** Warns of a text such as {@code 2026-07-01 14:05 CET}, whose sender may have meant CEST. */
    private static void warnOfSeason(String text, @Nullable ZoneId zone, Instant instant, List<String> warnings) {
        if (OFFSET_AFTER_CLOCK.matcher(text).find()) {
            return;
        }
        for (Matcher word = ABBREVIATION.matcher(text.toUpperCase(Locale.ROOT)); word.find(); ) {
            String name = word.group();
            ZoneId region = zone != null && ZoneText.uses(zone, name) && !name.equals("GMT")
                    ? zone
                    : SEASONAL.containsKey(name) ? ZoneId.of(SEASONAL.get(name)) : null;
            if (region != null) {
                boolean isSummer = region.getRules().isDaylightSavings(instant);
                String inUse = TimeZone.getTimeZone(region).getDisplayName(isSummer, TimeZone.SHORT, Locale.US);
                if (!inUse.equals(name)) {
                    warnings.add(region + " uses " + inUse + " on this date, not " + name
                            + ", so the time may be off by an hour.");
                }
            }
        }
    }
}
