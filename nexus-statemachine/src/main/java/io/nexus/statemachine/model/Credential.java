package io.nexus.statemachine.model;

import java.util.List;

/**
 * A client identity that the meta group stores: how the client proves it, and what the client may do. Times are Unix
 * milliseconds.
 *
 * @param name unique among the credentials that are not revoked; it appears in the audit log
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

    /** Starts the name of each key in {@code security.admin_key_hashes}. */
    public static final String CONFIGURED_PREFIX = "config-";

    private static final int FINGERPRINT_LENGTH = 8;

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
     * @param grants what the credential may write to the catalogue within these limits
     * @param gateway the only gateway id under which the credential may change leases; empty for any. It limits no pools.
     */
    public record Limits(List<String> pools, List<String> spaces, List<String> isps, Grants grants, String gateway) {
        /** No limit: the credential reaches the whole cluster. */
        public static final Limits NONE = new Limits(List.of(), List.of(), List.of(), Grants.NONE, "");

        public Limits {
            pools = List.copyOf(pools);
            spaces = List.copyOf(spaces);
            isps = List.copyOf(isps);
        }

        public boolean isUnlimited() {
            return pools.isEmpty() && spaces.isEmpty() && isps.isEmpty();
        }
    }

    /** Returns the credential of a key in {@code security.admin_key_hashes}. */
    public static Credential configuredAdmin(String hash) {
        return new Credential(
                CONFIGURED_PREFIX + fingerprint(hash),
                Kind.API_KEY,
                List.of(hash),
                Role.ADMIN,
                Limits.NONE,
                0,
                0,
                0,
                0);
    }

    /** Returns the part of a key's hash that may be shown. */
    public static String fingerprint(String hash) {
        return hash.substring(0, Math.min(hash.length(), FINGERPRINT_LENGTH));
    }

    public Credential withTimes(long created, long expires, long revoked) {
        return new Credential(name, kind, verifiers, role, limits, rateLimit, created, expires, revoked);
    }

    /** The lowest {@link FeatureLevel} at which a node may store this credential. */
    public int requiredFeatureLevel() {
        if (role == Role.LISTING) {
            return FeatureLevel.LEVEL_5;
        }
        if (!limits.gateway.isEmpty()) {
            return FeatureLevel.LEVEL_4;
        }
        return limits.grants.isEmpty() ? FeatureLevel.LEVEL_1 : FeatureLevel.LEVEL_2;
    }

    /** Returns true if the verifier is the hash of a key. */
    public boolean isKey() {
        return kind == Kind.API_KEY || kind == Kind.SIGNING_KEY;
    }

    public boolean isRevoked() {
        return revokedMillis != 0;
    }

    public boolean isExpired(long nowMillis) {
        return expiresMillis != 0 && nowMillis >= expiresMillis;
    }

    /** Omits the verifiers, because the hash of a signing key can sign. */
    @Override
    public String toString() {
        return "Credential[" + name + ", " + kind + ", " + role + ", " + limits + ", rateLimit=" + rateLimit
                + ", created=" + createdMillis + ", expires=" + expiresMillis + ", revoked=" + revokedMillis + "]";
    }
}
