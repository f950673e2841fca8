package io.nexus.cli.command.option;

import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.Consistency;
import io.nexus.cli.common.TerminalText;
import io.nexus.cluster.common.DurationText;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The consistency options that all read commands share. */
public final class FreshnessOptions {
    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            converter = NonEmptyConverter.class,
            description = "Consistency token of a write that the result must include.")
    String token = "";

    @Option(
            names = "--max-staleness",
            paramLabel = "MS",
            converter = StalenessConverter.class,
            description = "Maximum staleness in milliseconds or with a unit, such as 2s."
                    + " The node asks the leader if its own replica may be older.")
    long maxStalenessMillis;

    @Option(names = "--owner", description = "Make a linearizable read at the segment's leader.")
    boolean linearizable;

    /** Parses a staleness bound. It rejects 0, which the API reads as no bound. */
    static final class StalenessConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return DurationText.parseCount(text, ChronoUnit.MILLIS)
                    .filter(millis -> millis > 0)
                    .orElseThrow(() -> new TypeConversionException(TerminalText.quote(text)
                            + " is not a duration such as 2s or a number of milliseconds, 1 or more."
                            + " Use --owner to read the latest state."));
        }
    }

    public Consistency consistency() {
        return new ReadAt(token, maxStalenessMillis, linearizable).consistency();
    }
}
