package io.nexus.statemachine.model;

import java.util.List;

/**
 * A client identity that the meta group stores: how the client proves it, and what the client may do. Times are Unix
 * milliseconds.
 *
 * @param name unique in the cluster; it appears in the audit log
 * @param verifiers the values that identify the client; their form depends on {@code kind}
 * @param rateLimit the requests per second on each node; 0 for the node's default
 * @param expiresMillis 0 if the credential never expires
 * @param revokedMillis 0 unless the credential is revoked
 */
public record Credential(
        String name,
        Kind kind,
        List<String> verifiers,
        Role role,
        Limits limits,
        int rateLimit,
        long createdMillis,
        long expiresMillis,
        long revokedMillis) {

    public Credential {
        verifiers = List.copyOf(verifiers);
    }

    /** The way in which a client proves its identity. Ordinals are part of the durable format. */
    public enum Kind {
        /** The client sends an API key. The one verifier is the key's SHA-256 hash in lower-case hex. */
        API_KEY,
        /** Like {@link #API_KEY}, but the client may instead sign its requests with the key, by HMAC-SHA256. */
        SIGNING_KEY,
        /** The client presents a certificate. The one verifier is the certificate's common name. */
        CERTIFICATE,
        /** The client connects from a network. The verifiers are prefixes in canonical CIDR notation. */
        NETWORK
    }

    /**
     * The part of the cluster to which a credential is limited: the union of the three lists.
     *
     * @param pools ids of pools and pool groups
     * @param spaces address spaces
     * @param isps ids of ISPs, each standing for the pools and pool groups that it references
     */
    public record Limits(List<String> pools, List<String> spaces, List<String> isps) {
        /** No limit: the credential reaches the whole cluster. */
        public static final Limits NONE = new Limits(List.of(), List.of(), List.of());

        public Limits {
            pools = List.copyOf(pools);
            spaces = List.copyOf(spaces);
            isps = List.copyOf(isps);
        }

        public boolean isUnlimited() {
            return pools.isEmpty() && spaces.isEmpty() && isps.isEmpty();
        }
    }

    public boolean isRevoked() {
        return revokedMillis != 0;
    }

    public boolean isExpired(long nowMillis) {
        return expiresMillis != 0 && nowMillis >= expiresMillis;
    }
}
