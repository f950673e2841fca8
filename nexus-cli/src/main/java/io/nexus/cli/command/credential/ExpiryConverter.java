package io.nexus.cli.command.credential;

import io.nexus.cli.common.TerminalText;
import io.nexus.cluster.common.DurationText;
import io.nexus.cluster.common.TimeText;
import io.nexus.statemachine.model.Expiry;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a duration, a date or a time. A duration needs its unit, so that "90" cannot end a key after 90 seconds. A date
 * means 00:00 UTC unless it names a zone.
 */
final class ExpiryConverter implements ITypeConverter<Expiry> {
    @Override
    public Expiry convert(String text) {
        // As Unix seconds, such a number would lie in the past and end the key at once.
        if (text.strip().matches("\\d{1,7}|\\d{9}")) {
            throw invalid(text);
        }
        try {
            Optional<Duration> delay = DurationText.parse(text);
            if (delay.isPresent()) {
                return Expiry.after(delay.get().toMillis());
            }
            Instant time =
                    TimeText.isDate(text) ? TimeText.parse(text, ZoneOffset.UTC, null) : TimeText.parseExact(text);
            return Expiry.at(Math.max(1, time.toEpochMilli())); // 0 would mean never
        } catch (TimeText.InvalidTimeException e) {
            throw e.kind() == TimeText.Kind.MALFORMED ? invalid(text) : new TypeConversionException(e.getMessage());
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new TypeConversionException(TerminalText.quote(text) + " must end before the year 10000.");
        }
    }

    private static TypeConversionException invalid(String text) {
        return new TypeConversionException(TerminalText.quote(text) + " is not a duration such as 12h or 90d, a date"
                + " such as 2030-03-01, or a time such as 2030-03-01T10:00Z.");
    }
}
