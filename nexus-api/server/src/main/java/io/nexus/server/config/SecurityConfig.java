package io.nexus.server.config;

import io.nexus.cluster.tls.TlsSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The security settings of a node.
 *
 * @param tls null if the node has no certificate
 * @param adminKeyHashes the SHA-256 hashes, in hex, of admin keys that are valid without being stored in the cluster
 * @param allowedHosts the accepted host names, in lower case. If it is empty, a caller with a credential may use any
 *     name, and so may every caller if authentication is off or optional.
 * @param rateLimit the requests per second of an identity that has no limit of its own; 0 for unlimited
 * @param revocationWindow the staleness of the catalogue up to which the node allocates for credentials
 * @param auditLog null if the node writes no audit log
 */
public record SecurityConfig(
        @Nullable TlsSettings tls,
        Authentication authentication,
        List<String> adminKeyHashes,
        List<String> allowedHosts,
        int rateLimit,
        Duration revocationWindow,
        @Nullable AuditLog auditLog) {

    /** The settings of a configuration without a security section. */
    public static final SecurityConfig NONE =
            new SecurityConfig(null, Authentication.LOOPBACK, List.of(), List.of(), 0, Duration.ofHours(1), null);

    public SecurityConfig {
        adminKeyHashes = List.copyOf(adminKeyHashes);
        allowedHosts = List.copyOf(allowedHosts);
    }

    /** Whether clients must identify themselves. */
    public enum Authentication {
        /** The node ignores credentials and permits every call. */
        OFF,
        /** The node checks the credentials that it receives, and permits every call that has none. */
        OPTIONAL,
        /**
         * The mode of a node without security settings. The node checks the credentials that it receives, and permits a
         * call that has none only from loopback.
         */
        LOOPBACK,
        REQUIRE;

        /** Returns whether the operator has opened the node to every machine that can reach it. */
        public boolean admitsEverybody() {
            return this == OFF || this == OPTIONAL;
        }
    }

    /**
     * The file of the audit log and its rotation.
     *
     * @param fileBytes the size at which the file is rotated
     * @param rotatedFiles the number of rotated files to keep
     */
    public record AuditLog(Path file, long fileBytes, int rotatedFiles) {}
}
