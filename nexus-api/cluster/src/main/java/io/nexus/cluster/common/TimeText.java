package io.nexus.cluster.common;

import io.nexus.statemachine.model.Quoted;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a time as people type it and as logs, mail headers, databases and spreadsheets write it. The parser never
 * guesses: it refuses a text that could name two instants. The one exception is a local time that occurs twice when
 * daylight saving time ends, which yields the later instant so that no lease ends early.
 */
public final class TimeText {
    /** The order of day and month in a numeric date that ends with the year. */
    public enum DateOrder {
        DMY,
        MDY
    }

    /** The reason for a refusal, from which a caller chooses the option to recommend. */
    public enum Kind {
        MALFORMED,
        NO_ZONE,
        AMBIGUOUS_DATE
    }

    /** Refuses a text. The message is a full sentence that quotes the start of the text and names no option. */
    public static final class InvalidTimeException extends IllegalArgumentException {
        private final Kind kind;

        InvalidTimeException(Kind kind, String text, String problem) {
            super(Quoted.of(text) + " " + problem);
            this.kind = kind;
        }

        InvalidTimeException(InvalidTimeException refusal, String advice) {
            super(refusal.getMessage() + " " + advice);
            this.kind = refusal.kind;
        }

        public Kind kind() {
            return kind;
        }
    }

    public static final int LENGTH_MAX = 128;

    private static final String EXAMPLE = "2026-03-01T10:00:00Z";
    private static final int UNIX_SECONDS_DIGITS = 10;
    private static final Pattern NUMBER = Pattern.compile("(@?)(\\d+)(?:[.,](\\d+))?");
    private static final Pattern COMPACT_MINUTES =
            Pattern.compile("(19|2[01])\\d\\d(0[1-9]|1[0-2])([0-2]\\d|3[01])([01]\\d|2[0-3])[0-5]\\d");
    private static final Pattern SMALL_NUMBER = Pattern.compile("(?!0$)\\d{1,4}([.,]\\d+)?");
    private static final Pattern YEAR = Pattern.compile("(19[7-9]|20\\d)\\d");

    private TimeText() {}

    /**
     * Parses a time. A date without a time of day yields the start of that day.
     *
     * @param zone the zone of a text that names none, or null to refuse such a text
     * @param order the order of day and month, or null to refuse a date that both orders would fit
     * @throws InvalidTimeException if the text does not name exactly one instant
     */
    public static Instant parse(String text, @Nullable ZoneId zone, @Nullable DateOrder order) {
        return parse(text, zone, order, false);
    }

    /**
     * Parses the end of a lease as {@link #parse} does, except that a date without a time of day yields the last second
     * of that day.
     */
    public static Instant parseEnd(String text, @Nullable ZoneId zone, @Nullable DateOrder order) {
        return parse(text, zone, order, true);
    }

    /**
     * Parses a time that must name its time of day and its zone by itself. No option can settle a refusal, so the
     * message says how to write the time.
     */
    public static Instant parseExact(String text) {
        if (isDate(text)) {
            throw new InvalidTimeException(
                    Kind.NO_ZONE, text, "needs a time of day and a time zone, as in " + EXAMPLE + ".");
        }
        Instant time;
        try {
            time = parse(text, null, null);
        } catch (InvalidTimeException e) {
            throw e.kind() == Kind.MALFORMED
                    ? e
                    : new InvalidTimeException(
                            e,
                            e.kind() == Kind.NO_ZONE
                                    ? "Write UTC or an offset such as +01:00 after the time."
                                    : "Write the year first, as in " + EXAMPLE + ".");
        }
        if (SMALL_NUMBER.matcher(text.strip()).matches() || Math.abs(time.getEpochSecond()) >= Long.MAX_VALUE / 1000) {
            throw malformed(text);
        }
        return time;
    }

    /** Returns true if the text is a valid date without a time of day. */
    public static boolean isDate(String text) {
        try {
            return !parse(text, ZoneOffset.UTC, null).equals(parseEnd(text, ZoneOffset.UTC, null));
        } catch (InvalidTimeException e) {
            return false;
        }
    }

    private static Instant parse(String text, @Nullable ZoneId zone, @Nullable DateOrder order, boolean endOfDay) {
        if (text.length() > LENGTH_MAX) {
            throw malformed(text);
        }
        try {
            Instant instant = commonForm(text, zone);
            if (instant == null) {
                instant = unixTime(text);
            }
            return instant != null ? instant : CalendarText.parse(text, zone, order, endOfDay);
        } catch (DateTimeException | NumberFormatException e) {
            throw malformed(text);
        }
    }

    static InvalidTimeException malformed(String text) {
        return new InvalidTimeException(Kind.MALFORMED, text, "is not a time such as " + EXAMPLE + " or Unix seconds.");
    }

    static Instant resolve(LocalDateTime local, ZoneId zone) {
        return zone instanceof ZoneOffset offset
                ? local.toInstant(offset)
                : local.atZone(zone).withLaterOffsetAtOverlap().toInstant();
    }

    /** Converts the digits after a decimal point to nanoseconds. */
    static int nanos(@Nullable String fraction) {
        return fraction == null ? 0 : Integer.parseInt((fraction + "000000000").substring(0, 9));
    }

    /**
     * Parses Unix seconds and RFC 3339 without regular expressions, because an import parses millions of them. Returns
     * null for any other form.
     */
    private static @Nullable Instant commonForm(String text, @Nullable ZoneId zone) {
        int length = text.length();
        if (length == UNIX_SECONDS_DIGITS && digitsEnd(text, 0) == length) {
            return Instant.ofEpochSecond(Long.parseLong(text));
        }
        if (!matches(text, 0, "0000-00-00") || !(matches(text, 10, "T00:00:00") || matches(text, 10, " 00:00:00"))) {
            return null;
        }
        int hour = number(text, 11, 13);
        int second = number(text, 17, 19);
        int end = matches(text, 19, ".0") ? digitsEnd(text, 20) : 19;
        ZoneId effective = end == length ? zone : offset(text, end);
        if (effective == null || hour == 24 || second == 60) {
            return null;
        }
        LocalDate date = LocalDate.of(number(text, 0, 4), number(text, 5, 7), number(text, 8, 10));
        int nanos = end == 19 ? 0 : nanos(text.substring(20, end));
        return resolve(date.atTime(hour, number(text, 14, 16), second, nanos), effective);
    }

    private static @Nullable ZoneOffset offset(String text, int start) {
        int length = text.length() - start;
        char first = text.charAt(start);
        if (length == 1 && first == 'Z') {
            return ZoneOffset.UTC;
        }
        return (first == '+' || first == '-') && (length == 3 || (length == 6 && matches(text, start + 1, "00:00")))
                ? ZoneOffset.of(text.substring(start))
                : null;
    }

    /** Compares the text at an index with a shape in which {@code 0} stands for any digit. */
    private static boolean matches(String text, int start, String shape) {
        if (start + shape.length() > text.length()) {
            return false;
        }
        for (int i = 0; i < shape.length(); i++) {
            char c = text.charAt(start + i);
            if (shape.charAt(i) != (c >= '0' && c <= '9' ? '0' : c)) {
                return false;
            }
        }
        return true;
    }

    private static int digitsEnd(String text, int start) {
        int end = start;
        while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
            end++;
        }
        return end;
    }

    private static int number(String text, int start, int end) {
        return Integer.parseInt(text, start, end, 10);
    }

    /** Parses a number, whose length gives its unit. Returns null for a compact date and for any other text. */
    private static @Nullable Instant unixTime(String text) {
        Matcher number = NUMBER.matcher(text.strip());
        if (!number.matches()) {
            return null;
        }
        String digits = number.group(2);
        long value = Long.parseLong(digits);
        int length = digits.length();
        if (value != 0 && number.group(1).isEmpty()) {
            if (length == 8 || length == 14 || COMPACT_MINUTES.matcher(digits).matches()) {
                return null;
            }
            // As Unix seconds these would lie in early 1970, and an import would drop the lease as ended.
            if ((length >= 5 && length <= 7) || YEAR.matcher(digits).matches()) {
                throw new InvalidTimeException(
                        Kind.MALFORMED,
                        text,
                        "is too small for Unix seconds and may be a spreadsheet's serial number or a shortened date."
                                + " Write it as a date, such as " + EXAMPLE + ".");
            }
        }
        return switch (length) {
            case 13 -> Instant.ofEpochMilli(value).plusNanos(nanos(number.group(3)) / 1000);
            case 16 -> Instant.ofEpochSecond(value / 1_000_000, value % 1_000_000 * 1000);
            case 19 -> Instant.ofEpochSecond(0, value);
            default -> {
                if (length > 12) {
                    throw malformed(text);
                }
                yield Instant.ofEpochSecond(value, nanos(number.group(3)));
            }
        };
    }
}
