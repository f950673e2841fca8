package io.nexus.server.access;

import java.util.Map;

/**
 * One line of the audit log, without its time and node.
 *
 * @param identity the credential's name, or {@code anonymous}
 * @param role empty without a credential
 * @param result {@link #OK} or an error reason
 * @param message the text of a refusal; otherwise empty
 * @param request the fields that say what the request concerned
 */
public record AuditEvent(
        String identity,
        String role,
        String source,
        String operation,
        String result,
        String message,
        Map<String, String> request) {
    public static final String OK = "OK";
}
