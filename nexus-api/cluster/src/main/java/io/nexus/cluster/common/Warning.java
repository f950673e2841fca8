package io.nexus.cluster.common;

/**
 * A problem that a node reports to the operator, but that does not keep the node from serving.
 *
 * @param nodeId the node that has the problem, which need not be the node that reports it; empty if the problem belongs
 *     to no single node
 * @param message the problem and its remedy, in a wording that may change between releases
 */
public record Warning(Kind kind, String nodeId, String message) {
    /** The kinds of warnings. The status sends their names, which are stable; see docs/operations/monitoring.md. */
    public enum Kind {
        NO_MAJORITY,
        /** A node does not answer heartbeats, so its segments are under-replicated or unavailable. */
        NODE_UNREACHABLE,
        /** A node does not serve a replica that is assigned to it, or a Raft group has too few voters. */
        REPLICA_MISSING,
        RAFT_PORT_UNREACHABLE,
        /** Two running nodes cannot call each other on some port or in some direction. */
        LINK_BROKEN,
        /** A call to a node fails in the TLS handshake, or that node refuses the caller's identity. */
        PEER_TLS_FAILED,
        LEADER_CONTACT_LOST,
        RECONFIGURATION_FAILED,
        ADDRESS_NOT_RECORDED,
        DISK_STALLED,
        CLOCK_OFFSET,
        LEASE_CLOCK_LAG,
        /** The wall clock is implausibly far ahead of the log. */
        CLOCK_UNCONFIRMED,
        /** A log is ahead of the wall clock. */
        LOG_AHEAD,
        UPGRADE_NOT_FINALIZED,
        RECOVERY_INCOMPLETE,
        /** A pool refuses new sessions until it knows which addresses lost writes have assigned. */
        POOL_LEARNING,
        VERIFICATION_FAILED,
        RECORDS_CORRUPT,
        /** The node has replaced a store with a corrupt file, and still keeps the old one. */
        STORE_REPLACED,
        CERTIFICATE_EXPIRY,
        /** A certificate, key or CRL file has a problem other than the expiry of a certificate. */
        TLS_FILES,
        CREDENTIAL_EXPIRY,
        INSECURE_CONFIGURATION,
        AUDIT_LOG_FAILED,
        /** A BNG is silent, or sends too few Interim-Updates. */
        BNG_REPORTS,
        /** Many releases have left their addresses suspect, because Nexus could not tell that a BNG had sent them. */
        RELEASES_WITHOUT_GATEWAY_ID,
        /** The RADIUS clients file is invalid, or has an entry that this node cannot serve. */
        RADIUS_CLIENTS,
        RADIUS_UPSTREAM_SILENT;

        /** Returns a warning of this kind that names no node. */
        public Warning of(String message) {
            return about("", message);
        }

        public Warning about(String nodeId, String message) {
            return new Warning(this, nodeId, message);
        }
    }

    @Override
    public String toString() {
        return message;
    }
}
