package io.nexus.statemachine.model;

import java.nio.charset.StandardCharsets;

/**
 * The Acct-Session-Id and User-Name of a session as its BNG sent them, with one character for each octet. Nexus normalizes
 * both, but a Disconnect-Request must repeat them exactly (RFC 5176, section 3). Needs feature level 3.
 *
 * <p>A value is empty if it is unknown, or if the lease has it anyway. For example, the lease of {@code ann@isp.example} stores
 * the name {@code ann@ISP.example}, but not its holder's.
 */
public record SentNames(String sessionId, String userName) {
    public static final int OCTETS_MAX = 253;
    public static final SentNames NONE = new SentNames("", "");

    public SentNames {
        if (sessionId.length() > OCTETS_MAX || userName.length() > OCTETS_MAX) {
            throw new IllegalArgumentException("A RADIUS attribute has more than " + OCTETS_MAX + " octets");
        }
    }

    /** Returns the UTF-8 encoding of a text, with one character for each octet. */
    public static String octets(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    public boolean isEmpty() {
        return sessionId.isEmpty() && userName.isEmpty();
    }

    /** Fills the empty values from the other names. */
    public SentNames or(SentNames other) {
        return new SentNames(
                sessionId.isEmpty() ? other.sessionId : sessionId, userName.isEmpty() ? other.userName : userName);
    }

    /** Drops the values that equal these stored texts. */
    public SentNames without(String storedId, String storedName) {
        return new SentNames(
                sessionId.equals(octets(storedId)) ? "" : sessionId,
                userName.equals(octets(storedName)) ? "" : userName);
    }
}
