package io.nexus.server.config;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The operator's choice of the Acct-Interim-Interval that Nexus adds to an Access-Accept.
 *
 * @param seconds positive for a fixed interval
 */
public record InterimInterval(int seconds) {
    /** The shortest of 1,200 seconds, a third of the lease, and the interval that the BNG has shown. */
    public static final InterimInterval AUTO = new InterimInterval(-1);

    /** Nexus adds no interval. */
    public static final InterimInterval NONE = new InterimInterval(0);

    private static final int SECONDS_MAX = 86_400;

    public InterimInterval {
        if (seconds < -1 || seconds > SECONDS_MAX) {
            throw new IllegalArgumentException("The interval is out of range: " + seconds);
        }
    }

    /** Reads {@code auto}, {@code none}, or seconds from 1 to 86400. */
    public static Optional<InterimInterval> parse(String text) {
        return text.matches("[1-9][0-9]{0,4}") && Integer.parseInt(text) <= SECONDS_MAX
                ? Optional.of(new InterimInterval(Integer.parseInt(text)))
                : Stream.of(AUTO, NONE)
                        .filter(choice -> choice.toString().equalsIgnoreCase(text))
                        .findFirst();
    }

    @Override
    public String toString() {
        return switch (seconds) {
            case -1 -> "auto";
            case 0 -> "none";
            default -> Integer.toString(seconds);
        };
    }
}
