package io.nexus.server.config;

import java.util.List;
import java.util.function.Function;

/**
 * Selects RADIUS packets by one attribute, as in {@code Mikrotik-Group=vpn}.
 *
 * @param value the whole value, or its start followed by {@code *}
 */
public record LoginExemption(String attribute, String value) {
    /** Tests a packet, given its values by attribute name. */
    public boolean matches(Function<String, List<String>> packet) {
        return packet.apply(attribute).stream()
                .anyMatch(text ->
                        value.endsWith("*") ? text.regionMatches(0, value, 0, value.length() - 1) : text.equals(value));
    }

    @Override
    public String toString() {
        return attribute + "=" + value;
    }
}
