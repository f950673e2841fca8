package io.nexus.cluster.common;

import io.nexus.cluster.common.TimeText.DateOrder;
import io.nexus.cluster.common.TimeText.InvalidTimeException;
import io.nexus.cluster.common.TimeText.Kind;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.Month;
import java.time.YearMonth;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the date within a time: numeric, or with English names of the month and the weekday. */
final class DateText {
    private static final Pattern ISO = Pattern.compile("([-+]\\d+|\\d{4})-\\d\\d-\\d\\d");
    private static final Pattern COMPACT = Pattern.compile("(19|[2-9]\\d)\\d{6}");
    private static final Pattern WEEK = Pattern.compile("\\d{4}-W\\d\\d-\\d");
    private static final Pattern ORDINAL = Pattern.compile("\\d{4}-\\d{3}");
    private static final Pattern TOKEN = Pattern.compile("(\\d{1,4})(?!\\d)(?:ST|ND|RD|TH)?|([A-Z]+)|[ ,./-]+");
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
        List<String> numbers = new ArrayList<>();
        Month month = null;
        DayOfWeek weekday = null;
        Matcher token = TOKEN.matcher(date.toUpperCase(Locale.ROOT));
        for (int end = token.regionEnd(); token.regionStart() < end; token.region(token.end(), end)) {
            if (!token.lookingAt()) {
                throw TimeText.malformed(text);
            }
            String word = token.group(2);
            if (token.group(1) != null) {
                numbers.add(token.group(1));
            } else if (word != null && month == null && named(Month.values(), word) != null) {
                month = named(Month.values(), word);
            } else if (word != null && weekday == null && named(DayOfWeek.values(), word) != null) {
                weekday = named(DayOfWeek.values(), word);
            } else if (word != null && !word.equals("OF")) {
                throw TimeText.malformed(text);
            }
        }
        if (numbers.size() != (month == null ? 3 : 2)) {
            throw TimeText.malformed(text);
        }
        LocalDate result = month == null ? numeric(text, numbers, order) : withMonthName(text, numbers, month);
        if (weekday != null && weekday != result.getDayOfWeek()) {
            throw new InvalidTimeException(Kind.MALFORMED, text, "names a weekday that does not match its date.");
        }
        return result;
    }

    private static <T extends Enum<T>> @Nullable T named(T[] values, String word) {
        for (T value : values) {
            if (word.length() >= 3 && value.name().startsWith(word)) {
                return value;
            }
        }
        return null;
    }

    private static LocalDate withMonthName(String text, List<String> numbers, Month month) {
        int yearIndex = numbers.get(0).length() == 4 ? 0 : 1;
        return LocalDate.of(year(text, numbers.get(yearIndex)), month, Integer.parseInt(numbers.get(1 - yearIndex)));
    }

    private static LocalDate numeric(String text, List<String> numbers, @Nullable DateOrder order) {
        int first = Integer.parseInt(numbers.get(0));
        int second = Integer.parseInt(numbers.get(1));
        int third = Integer.parseInt(numbers.get(2));
        if (numbers.get(0).length() == 4) {
            return LocalDate.of(first, second, third);
        }
        int year = year(text, numbers.get(2));
        Set<LocalDate> readings = new HashSet<>();
        if (order != DateOrder.MDY) {
            addIfValid(readings, year, second, first);
        }
        if (order != DateOrder.DMY) {
            addIfValid(readings, year, first, second);
        }
        if (readings.size() > 1) {
            throw new InvalidTimeException(
                    Kind.AMBIGUOUS_DATE, text, "is ambiguous: either the day or the month could come first.");
        }
        if (order == null && numbers.get(0).length() == 2 && numbers.get(2).length() == 2) {
            Set<LocalDate> yearFirst = new HashSet<>();
            addIfValid(yearFirst, 2000 + first, second, third);
            if (!readings.containsAll(yearFirst)) {
                throw new InvalidTimeException(
                        Kind.AMBIGUOUS_DATE, text, "is ambiguous: its two-digit year could come first or last.");
            }
        }
        if (readings.isEmpty()) {
            throw order == null
                    ? TimeText.malformed(text)
                    : new InvalidTimeException(
                            Kind.MALFORMED,
                            text,
                            "is not a date with the " + (order == DateOrder.DMY ? "day" : "month") + " first.");
        }
        return readings.iterator().next();
    }

    private static void addIfValid(Set<LocalDate> readings, int year, int month, int day) {
        if (month >= 1 && month <= 12 && YearMonth.of(year, month).isValidDay(day)) {
            readings.add(LocalDate.of(year, month, day));
        }
    }

    /** Reads 00 to 68 as POSIX does. A later year could be a lease that ended long ago or one that never ends. */
    private static int year(String text, String digits) {
        int year = Integer.parseInt(digits);
        if (digits.length() == 4 && year >= 1900) {
            return year;
        } else if (digits.length() != 2) {
            throw TimeText.malformed(text);
        } else if (year > 68) {
            throw new InvalidTimeException(
                    Kind.MALFORMED, text, "has a two-digit year that could be in either century. Write four digits.");
        }
        return 2000 + year;
    }
}
