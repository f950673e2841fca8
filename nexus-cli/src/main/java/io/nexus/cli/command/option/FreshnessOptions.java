package io.nexus.cli.command.option;

import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.Consistency;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** What an answer must be at least as fresh as; the same for all that is read. */
public final class FreshnessOptions {
    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            converter = NonEmptyText.class,
            description = "see at least this write: the token that it answered with")
    String token = "";

    @Option(
            names = "--max-staleness",
            paramLabel = "MS",
            converter = Millis.class,
            description = "an answer at most this old; the owner is asked where this node's copy may be older")
    long maxStalenessMillis;

    @Option(names = "--owner", description = "the owner's answer, after it proved that it still is the owner")
    boolean owner;

    /** 0 would be no bound at all. */
    static final class Millis implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            if (!text.matches("[0-9]{1,18}") || Long.parseLong(text) == 0) {
                throw new TypeConversionException(
                        "'" + text + "' is not a number of milliseconds, 1 or more. For the newest there is: --owner");
            }
            return Long.parseLong(text);
        }
    }

    public Consistency consistency() {
        return new ReadAt(token, maxStalenessMillis, owner).consistency();
    }
}
