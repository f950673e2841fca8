package io.nexus.cluster.common;

import io.nexus.statemachine.model.Quoted;
import java.text.ParsePosition;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;
import java.util.Optional;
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
    private static final Pattern NUMBER = Pattern.compile("(@?)(\\d+)(?:[.,](\\d+))?");
    private static final Pattern COMPACT_MINUTES =
            Pattern.compile("(19|2[01])\\d\\d(0[1-9]|1[0-2])([0-2]\\d|3[01])([01]\\d|2[0-3])[0-5]\\d");
    private static final Pattern SMALL_NUMBER = Pattern.compile("(?!0$)\\d{1,4}([.,]\\d+)?");
    private static final Pattern YEAR = Pattern.compile("(19[7-9]|20\\d)\\d");

    /** An import parses millions of times in this form, which {@link CalendarText} reads more slowly. */
    private static final DateTimeFormatter RFC_3339 = new DateTimeFormatterBuilder()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            .optionalStart()
            .appendOffset("+HH:mm", "Z")
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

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
            Instant instant = unixTime(text);
            if (instant == null) {
                instant = rfc3339(text, zone);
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

    /** Parses RFC 3339, also as databases write it: with a space for the T, and without an offset. Returns null for any other form. */
    private static @Nullable Instant rfc3339(String text, @Nullable ZoneId zone) {
        TemporalAccessor time = read(text.replace(' ', 'T'), RFC_3339).orElse(null);
        if (time == null) {
            return null;
        }
        ZoneId effective = time.isSupported(ChronoField.OFFSET_SECONDS) ? ZoneOffset.from(time) : zone;
        return effective == null ? null : resolve(LocalDateTime.from(time), effective);
    }

    /** Parses a whole text. Unlike {@link DateTimeFormatter#parse}, it reports a mismatch without the cost of an exception. */
    static Optional<TemporalAccessor> read(String text, DateTimeFormatter form) {
        ParsePosition position = new ParsePosition(0);
        return form.toFormat().parseObject(text, position) instanceof TemporalAccessor fields
                        && position.getIndex() == text.length()
                ? Optional.of(fields)
                : Optional.empty();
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
