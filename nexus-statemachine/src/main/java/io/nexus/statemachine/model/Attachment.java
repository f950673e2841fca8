package io.nexus.statemachine.model;

import java.nio.charset.StandardCharsets;

/**
 * The BNG and circuit through which a subscriber is connected, as reported by the caller.
 *
 * @param gateway the BNG id, such as a NAS-Identifier, at most {@value #GATEWAY_BYTES_MAX} bytes of UTF-8; empty if
 *     unknown
 * @param circuit the circuit id, such as an Agent-Circuit-Id, at most {@value #CIRCUIT_BYTES_MAX} bytes; empty if
 *     unknown
 */
public record Attachment(String gateway, String circuit) {
    public static final int GATEWAY_BYTES_MAX = 64;
    public static final int CIRCUIT_BYTES_MAX = 128;
    public static final Attachment NONE = new Attachment("", "");

    public boolean isNone() {
        return gateway.isEmpty() && circuit.isEmpty();
    }

    /**
     * Returns the attachment to store after a caller has reported one. A report that only omits parts of this
     * attachment changes nothing, because renewals often lack the circuit. Any other report replaces it.
     */
    public Attachment after(Attachment reported) {
        boolean gatewayMatches = reported.gateway.equals(gateway) || reported.gateway.isEmpty();
        boolean circuitMatches = reported.circuit.equals(circuit) || reported.circuit.isEmpty();
        return gatewayMatches && circuitMatches ? this : reported;
    }

    /** Returns false only if the subscriber is known to be at a different BNG. An empty argument matches any BNG. */
    public boolean mayBeAt(String other) {
        return other.isEmpty() || gateway.isEmpty() || gateway.equals(other);
    }

    /** Returns whether both parts are short enough to be stored. */
    public boolean isPossible() {
        return gateway.getBytes(StandardCharsets.UTF_8).length <= GATEWAY_BYTES_MAX
                && circuit.getBytes(StandardCharsets.UTF_8).length <= CIRCUIT_BYTES_MAX;
    }
}
