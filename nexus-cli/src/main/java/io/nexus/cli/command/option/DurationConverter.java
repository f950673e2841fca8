package io.nexus.cli.command.option;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts a duration such as {@code 12h} to seconds. A number without a unit counts seconds. */
public final class DurationConverter implements ITypeConverter<Long> {
    private static final Pattern TEXT = Pattern.compile("([0-9]{1,9})([smhd]?)");

    @Override
    public Long convert(String value) {
        Matcher matcher = TEXT.matcher(value);
        if (!matcher.matches()) {
            throw new TypeConversionException("'" + value + "' is not a duration such as 90s, 30m, 12h or 7d.");
        }
        long unit = switch (matcher.group(2)) {
            case "m" -> 60;
            case "h" -> 3_600;
            case "d" -> 86_400;
            default -> 1;
        };
        return Long.parseLong(matcher.group(1)) * unit;
    }
}
