package io.nexus.server.config;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Whether a BNG sends Access-Requests for sessions that are running. */
public enum Reauthenticates {
    /** Nexus judges each request by its attributes. */
    AUTO,
    /** Any request may be that of a running session. */
    TRUE,
    /** A request begins a new session, unless a lease lists its session. */
    FALSE;

    /** Parses {@code auto}, {@code true} or {@code false}. */
    public static Optional<Reauthenticates> parse(String text) {
        return Stream.of(values())
                .filter(value -> value.toString().equals(text))
                .findFirst();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
