package io.nexus.cluster.common;

import static java.util.regex.Pattern.CASE_INSENSITIVE;

import io.nexus.cluster.common.TimeText.DateOrder;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Splits a written time into its date, time of day and zone, and combines their values into an instant.
 *
 * <p>A {@code DateTimeFormatter} pattern for every combination of these parts would be longer than the code that splits them.
 */
final class CalendarText {
    private static final Pattern SPACES = Pattern.compile("[\\s\\h]+");
    /** The brackets of an Apache log, or quotes that were copied with the time. */
    private static final Pattern ENCLOSED = Pattern.compile("\\[(.*)]|\"(.*)\"");

    private static final String FRACTION = "(?:[.,](?<fraction>\\d+))?";
    /** The ISO 8601 forms without colons: {@code 20260301T100000Z}, {@code 20260301100000} and {@code ...T10Z}. */
    private static final Pattern BASIC = Pattern.compile(
            "(?<date>\\d{8}[T _-]?|\\d{4}-\\d\\d-\\d\\dT)(?<hour>\\d\\d)(?:(?<minute>\\d\\d)(?:(?<second>\\d\\d)"
                    + FRACTION + ")?)?(?<rest>(?![\\d:.,]).*)",
            CASE_INSENSITIVE);
    /** Any text with a clock time. In an Apache log, a colon also separates the year from the hour. */
    private static final Pattern CLOCK = Pattern.compile(
            "(?<date>.*?\\d{4}:|.*?[ T_,]|)(?<hour>\\d\\d?)(?::(?<minute>\\d\\d)(?::(?<second>\\d\\d)" + FRACTION
                    + ")?|(?= ?[AP]\\.?M\\b))(?<rest>(?![\\d:]).*)",
            CASE_INSENSITIVE);

    private static final Pattern MERIDIEM = Pattern.compile(" ?([AP])\\.?M\\b\\.?(.*)", CASE_INSENSITIVE);
    private static final Pattern DATE_END = Pattern.compile("(?:(?<=\\d)T|,? at |[ ,_:-]+)$", CASE_INSENSITIVE);
    /** The year after the time of day, as {@code date} and {@code git log} print it. */
    private static final Pattern LATE_YEAR = Pattern.compile("(.*?) ((?:19|[2-9]\\d)\\d\\d)( .*|)");

    private static final Pattern ZONE_THEN_DATE = Pattern.compile(" ?([^ ,]+),? (?:on )?(.+)");
    private static final Pattern DATE_THEN_ZONE =
            Pattern.compile("(.*\\d)(Z|\\+[\\d:]+| [-+][\\d:]+| \\p{Alpha}[\\w/+:-]*)");
    private static final Pattern MAIL_DATE =
            Pattern.compile("\\p{Alpha}{3}, \\d\\d? \\p{Alpha}{3} \\d{2,4} \\d\\d:\\d\\d(:\\d\\d)? \\p{Alpha}{3}");

    private CalendarText() {}

    /** A date and a time of day with their zone. A clock change may repeat or skip this time. */
    record ClockTime(LocalDateTime local, ZoneId zone) {}

    static Instant parse(String text, @Nullable ZoneId zone, @Nullable DateOrder order, boolean endOfDay) {
        ClockTime time = clockTime(text, zone, order, null);
        return time == null
                ? dateAlone(text, clean(text), zone, order, endOfDay)
                : TimeText.resolve(time.local(), time.zone());
    }

    private static String clean(String text) {
        String clean = SPACES.matcher(text).replaceAll(" ").strip().replace('\u2212', '-');
        return ENCLOSED.matcher(clean).matches() ? clean.substring(1, clean.length() - 1) : clean;
    }

    /**
     * Parses a text with a time of day, and returns null for any other text.
     *
     * @param defaultYear the year of a text that names none, or null to refuse such a text
     */
    static @Nullable ClockTime clockTime(
            String text, @Nullable ZoneId zone, @Nullable DateOrder order, @Nullable Integer defaultYear) {
        String clean = clean(text);
        Matcher time = BASIC.matcher(clean);
        if (!time.matches() && !time.usePattern(CLOCK).matches()) {
            return null;
        }
        String date = DATE_END.matcher(time.group("date")).replaceFirst("");
        String rest = time.group("rest");
        int hour = Integer.parseInt(time.group("hour"));
        Matcher meridiem = MERIDIEM.matcher(rest);
        if (meridiem.matches()) {
            if (hour < 1 || hour > 12) {
                throw TimeText.malformed(text);
            }
            hour = hour % 12 + (meridiem.group(1).toUpperCase(Locale.ROOT).equals("P") ? 12 : 0);
            rest = meridiem.group(2);
        }
        if (date.isEmpty()) {
            Matcher parts = ZONE_THEN_DATE.matcher(rest);
            boolean zoneFirst = parts.matches() && ZoneText.isZone(parts.group(1));
            if (!zoneFirst && !parts.usePattern(DATE_THEN_ZONE).matches()) {
                date = rest;
                rest = "";
            } else {
                date = parts.group(zoneFirst ? 2 : 1);
                rest = parts.group(zoneFirst ? 1 : 2);
            }
        } else if (DateText.lacksYear(date)) {
            Matcher year = LATE_YEAR.matcher(rest);
            if (year.matches()) {
                date += " " + year.group(2);
                rest = year.group(1) + year.group(3);
            } else if (defaultYear != null) {
                date += " " + defaultYear;
            } else {
                throw new TimeText.InvalidTimeException(TimeText.Kind.MALFORMED, text, "has no year.");
            }
        }
        LocalDateTime local = at(DateText.parse(text, date, order), hour, time);
        boolean mailDate = MAIL_DATE.matcher(clean).matches();
        return new ClockTime(local, ZoneText.parse(text, rest, zone, mailDate));
    }

    private static LocalDateTime at(LocalDate date, int hour, Matcher time) {
        int minute = orZero(time.group("minute"));
        int second = orZero(time.group("second"));
        int nanos = TimeText.nanos(time.group("fraction"));
        if (hour == 24 && minute == 0 && second == 0 && nanos == 0) {
            return date.plusDays(1).atStartOfDay();
        }
        // Unix time has no leap seconds, so 23:59:60 becomes the following second.
        return second == 60
                ? date.atTime(hour, minute, 59, nanos).plusSeconds(1)
                : date.atTime(hour, minute, second, nanos);
    }

    private static int orZero(@Nullable String digits) {
        return digits == null ? 0 : Integer.parseInt(digits);
    }

    private static Instant dateAlone(
            String text, String clean, @Nullable ZoneId zone, @Nullable DateOrder order, boolean endOfDay) {
        Matcher parts = DATE_THEN_ZONE.matcher(clean);
        boolean hasZone = parts.matches() && ZoneText.isZone(parts.group(2).strip());
        LocalDate date = DateText.parse(text, hasZone ? parts.group(1) : clean, order);
        ZoneId effective = ZoneText.parse(text, hasZone ? parts.group(2) : "", zone, false);
        return endOfDay
                ? TimeText.resolve(date.atTime(LocalTime.of(23, 59, 59)), effective)
                : date.atStartOfDay(effective).toInstant();
    }
}
