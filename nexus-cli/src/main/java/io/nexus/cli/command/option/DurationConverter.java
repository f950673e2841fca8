package io.nexus.cli.command.option;

import io.nexus.cli.common.TerminalText;
import io.nexus.cluster.common.DurationText;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The converters of options that take a duration. Each yields a number in the option's own unit, which is also the unit
 * of a bare number. The command or the server checks the range.
 */
public final class DurationConverter {
    /** The parameter label of a duration whose bare number counts seconds. */
    public static final String LABEL = "DURATION";

    private static final Pattern INTEGER = Pattern.compile("[-+]?\\d+");
    /** {@link Double#parseDouble} alone would read {@code 7d} as 7. */
    private static final Pattern DECIMAL = Pattern.compile("[-+]?((\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?|Infinity)");

    private DurationConverter() {}

    public static final class Seconds implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return count(text, ChronoUnit.SECONDS);
        }
    }

    public static final class Minutes implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return count(text, ChronoUnit.MINUTES);
        }
    }

    public static final class Days implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            long days = count(text, ChronoUnit.DAYS);
            if (days != (int) days) {
                throw invalid(text);
            }
            return (int) days;
        }
    }

    public static final class FractionalSeconds implements ITypeConverter<Double> {
        @Override
        public Double convert(String text) {
            return DECIMAL.matcher(text.strip()).matches()
                    ? Double.parseDouble(text)
                    : DurationText.parse(text).orElseThrow(() -> invalid(text)).toMillis() / 1000.0;
        }
    }

    private static long count(String text, ChronoUnit unit) {
        if (INTEGER.matcher(text).matches()) {
            try {
                return Long.parseLong(text);
            } catch (NumberFormatException e) {
                throw invalid(text);
            }
        }
        if (DurationText.parse(text).isEmpty()) {
            throw invalid(text);
        }
        return DurationText.parseCount(text, unit)
                .orElseThrow(() -> new TypeConversionException(TerminalText.quote(text) + " is not a whole number of "
                        + unit.name().toLowerCase(Locale.ROOT) + "."));
    }

    private static TypeConversionException invalid(String text) {
        return new TypeConversionException(
                TerminalText.quote(text) + " is not a duration such as " + DurationText.EXAMPLES + ".");
    }
}
