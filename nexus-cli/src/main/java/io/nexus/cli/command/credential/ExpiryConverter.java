package io.nexus.cli.command.credential;

import io.nexus.cli.command.option.DurationConverter;
import io.nexus.statemachine.model.Expiry;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a duration, a date or a time. A duration needs its unit, so that "90" cannot end a key after 90 seconds. */
final class ExpiryConverter implements ITypeConverter<Expiry> {
    @Override
    public Expiry convert(String text) {
        try {
            if (text.matches("[0-9]+[smhd]")) {
                return Expiry.after(TimeUnit.SECONDS.toMillis(new DurationConverter().convert(text)));
            }
            Instant time = text.contains("T")
                    ? OffsetDateTime.parse(text).toInstant()
                    : LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC);
            return Expiry.at(Math.max(1, time.toEpochMilli())); // 0 would mean never
        } catch (DateTimeParseException e) {
            throw new TypeConversionException("'" + text + "' is not a duration such as 12h or 90d, a date such as"
                    + " 2030-03-01, or a time such as 2030-03-01T10:00Z.");
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new TypeConversionException("'" + text + "' must end before the year 10000.");
        }
    }
}
