package io.nexus.cli.command.option;

import io.nexus.cluster.common.TimeText;
import java.time.Instant;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts a time that names its time of day and its zone. */
public final class TimeConverter implements ITypeConverter<Instant> {
    @Override
    public Instant convert(String text) {
        try {
            return TimeText.parseExact(text);
        } catch (TimeText.InvalidTimeException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    /** Converts a time to Unix seconds. A bare number always counts seconds. */
    public static final class UnixSeconds implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return text.matches("[-+]?\\d{1,12}")
                    ? Long.parseLong(text)
                    : new TimeConverter().convert(text).getEpochSecond();
        }
    }
}
