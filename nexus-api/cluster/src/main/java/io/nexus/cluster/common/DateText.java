package io.nexus.cluster.common;

import io.nexus.cluster.common.TimeText.DateOrder;
import io.nexus.cluster.common.TimeText.InvalidTimeException;
import io.nexus.cluster.common.TimeText.Kind;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.TemporalQueries;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses the date within a time: numeric, or with English names of the month and the weekday. */
final class DateText {
    private static final Pattern ISO = Pattern.compile("([-+]\\d+|\\d{4})-\\d\\d-\\d\\d");
    private static final Pattern COMPACT = Pattern.compile("(19|[2-9]\\d)\\d{6}");
    private static final Pattern WEEK = Pattern.compile("\\d{4}-W\\d\\d-\\d");
    private static final Pattern ORDINAL = Pattern.compile("\\d{4}-\\d{3}");
    /** What stands between the fields of any other form. It may be empty, as in {@code 21Jan2034}. */
    private static final Pattern SEPARATOR = Pattern.compile(
            "(?:(?<=\\d)(?:ST|ND|RD|TH)|(?<![A-Z])OF(?![A-Z])|[ ,./-])+|(?<=\\d)(?=[A-Z])|(?<=[A-Z])(?=\\d)");

    /** Removed before the date is parsed, because a weekday must not settle the order of day and month. */
    private static final Pattern WEEKDAY =
            Pattern.compile("\\b(MON|TUE|WED|THU|FRI|SAT|SUN)(?:S|RS?|NES|UR)?(?:DAY)?\\b ?");

    private static final List<DateTimeFormatter> UNAMBIGUOUS = Stream.of(
                    "uuuu M d", "uuuu [MMMM][MMM] d", "d [MMMM][MMM] [uuuu][uu]", "[MMMM][MMM] d [uuuu][uu]")
            .map(DateText::form)
            .toList();
    private static final DateTimeFormatter DAY_FIRST = form("d M [uuuu][uu]");
    private static final DateTimeFormatter MONTH_FIRST = form("M d [uuuu][uu]");
    private static final DateTimeFormatter SHORT_YEAR_FIRST = form("uu M dd");
    private static final Pattern DAY_AND_MONTH = Pattern.compile("\\d\\d? \\d\\d? \\d+");
    private static final Pattern WITHOUT_YEAR =
            Pattern.compile("(\\p{Alpha}+,? )?(\\p{Alpha}+ \\d\\d?|\\d\\d? \\p{Alpha}+)");

    private DateText() {}

    static boolean lacksYear(String date) {
        return WITHOUT_YEAR.matcher(date).matches();
    }

    /** Parses {@code date}, which is a part of {@code text}. Messages quote the whole text. */
    static LocalDate parse(String text, String date, @Nullable DateOrder order) {
        if (ISO.matcher(date).matches()) {
            return LocalDate.parse(date);
        } else if (COMPACT.matcher(date).matches()) {
            return LocalDate.parse(date, DateTimeFormatter.BASIC_ISO_DATE);
        } else if (WEEK.matcher(date).matches()) {
            return LocalDate.parse(date, DateTimeFormatter.ISO_WEEK_DATE);
        } else if (ORDINAL.matcher(date).matches()) {
            return LocalDate.parse(date, DateTimeFormatter.ISO_ORDINAL_DATE);
        }
        String words =
                SEPARATOR.matcher(date.toUpperCase(Locale.ROOT)).replaceAll(" ").replace("SEPT ", "SEP ");
        Matcher weekday = WEEKDAY.matcher(words);
        String fields = weekday.replaceFirst("").strip();
        LocalDate result = DAY_AND_MONTH.matcher(fields).matches()
                ? dayAndMonth(text, fields, order)
                : UNAMBIGUOUS.stream()
                        .flatMap(form -> read(fields, form).stream())
                        .findFirst()
                        .orElseThrow(() -> TimeText.malformed(text));
        // POSIX reads 69 to 99 as years of the last century. Such a lease could have ended long ago, or never end.
        if (result.getYear() > 2068 && !fields.contains(String.valueOf(result.getYear()))) {
            throw new InvalidTimeException(
                    Kind.MALFORMED, text, "has a two-digit year that could be in either century. Write four digits.");
        }
        if (result.getYear() < 1900) {
            throw TimeText.malformed(text);
        }
        if (weekday.reset().find() && !result.getDayOfWeek().name().startsWith(weekday.group(1))) {
            throw new InvalidTimeException(Kind.MALFORMED, text, "names a weekday that does not match its date.");
        }
        return result;
    }

    /** Parses three numbers that end with the year, and refuses them if they could name two dates. */
    private static LocalDate dayAndMonth(String text, String fields, @Nullable DateOrder order) {
        if (order != null) {
            String first = order == DateOrder.DMY ? "day" : "month";
            return read(fields, order == DateOrder.DMY ? DAY_FIRST : MONTH_FIRST)
                    .orElseThrow(() -> new InvalidTimeException(
                            Kind.MALFORMED, text, "is not a date with the " + first + " first."));
        }
        Set<LocalDate> readings = new HashSet<>();
        read(fields, DAY_FIRST).ifPresent(readings::add);
        read(fields, MONTH_FIRST).ifPresent(readings::add);
        if (readings.size() > 1) {
            throw new InvalidTimeException(
                    Kind.AMBIGUOUS_DATE, text, "is ambiguous: either the day or the month could come first.");
        }
        if (!read(fields, SHORT_YEAR_FIRST).map(readings::contains).orElse(true)) {
            throw new InvalidTimeException(
                    Kind.AMBIGUOUS_DATE, text, "is ambiguous: its two-digit year could come first or last.");
        }
        return readings.stream().findFirst().orElseThrow(() -> TimeText.malformed(text));
    }

    private static DateTimeFormatter form(String pattern) {
        return new DateTimeFormatterBuilder()
                .parseCaseInsensitive()
                .appendPattern(pattern)
                .toFormatter(Locale.US)
                .withResolverStyle(ResolverStyle.STRICT);
    }

    private static Optional<LocalDate> read(String fields, DateTimeFormatter form) {
        return TimeText.read(fields, form).map(date -> date.query(TemporalQueries.localDate()));
    }
}
