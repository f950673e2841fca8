package io.nexus.server.alert;

import io.nexus.api.v1.Alert;

/** The kinds of alerts, in the order in which alerts of one severity are listed. The names are part of the API. */
enum AlertKind {
    SEGMENT_NO_QUORUM,
    UPGRADE_NOT_FINALIZED,
    DISK_STALLED,
    NODE_DOWN,
    LINK_BROKEN,
    ADDRESS_COLLISION,
    /** Replaces a pool's {@link #ADDRESS_COLLISION} alerts for a caller that may not read allocations. */
    POOL_COLLISIONS,
    ADDRESS_CONFLICT,
    /** Replaces a pool's {@link #ADDRESS_CONFLICT} alerts for a caller that may not read allocations. */
    POOL_CONFLICTS,
    POOL_TWO_ALLOCATORS,
    RADIUS_UPSTREAM_SILENT,
    POOL_LEARNING,
    POOL_AWAITS_TABLE,
    BNG_FAILOVER_BLOCKED,
    LOGINS_STOPPED,
    POOL_GATEWAY_EXPOSED,
    GROUP_FULL,
    POOL_FULL,
    OLD_SHARE_FULL,
    BNG_SILENT,
    BNG_PATH_SILENT,
    BNG_INFERENCE_DISPROVED,
    BNG_DUPLICATE_ID,
    BNG_SESSIONS_UNPROTECTED,
    BNG_TABLE_OVERDUE,
    POOL_WITHOUT_TABLES,
    GROUP_NEARLY_FULL,
    POOL_NEARLY_FULL,
    ISP_POOL_UNUSED,
    POOL_LEASE_SHORT,
    CLOCK_UNCONFIRMED,
    LOG_AHEAD,
    CREDENTIAL_EXPIRY,
    CERTIFICATE_EXPIRY,
    BACKUP_MISSING,
    BACKUP_OVERDUE,
    BNG_NO_INTERIM_UPDATES,
    BNG_SLOW_REPORTS;

    /** The severities, worst first. The names are part of the API. */
    enum Severity {
        /** Subscribers are affected, or about to be. */
        CRITICAL,
        WARNING
    }

    Alert.Builder alert(Severity severity, String subject, String summary) {
        return Alert.newBuilder()
                .setKind(name())
                .setSeverity(severity.name())
                .setSubject(subject)
                .setSummary(summary);
    }
}
