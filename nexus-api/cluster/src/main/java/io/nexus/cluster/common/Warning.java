package io.nexus.cluster.common;

import java.util.List;
import java.util.regex.Pattern;

/**
 * A problem that a node has found. The status, the alerts about nodes and {@code nexus doctor} all show these records, so
 * that they cannot disagree.
 *
 * @param nodeId the node that has the problem, which need not be the node that reports it; empty if the problem belongs
 *     to no single node
 * @param summary the problem, without a final period, in a wording that may change between releases
 * @param remedy what the operator can do, with each command between backticks; may be empty
 * @param isCritical whether requests fail because of the problem
 * @param unavailableSegments the segments that accept no writes because of the problem; 0 is the meta group
 */
public record Warning(
        Kind kind,
        String nodeId,
        String summary,
        String remedy,
        boolean isCritical,
        List<Integer> unavailableSegments) {
    private static final Pattern COMMAND = Pattern.compile("`(nexus [^`]+)`");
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

        /** Returns whether the list of alerts reports the same problem, so that a view of both can omit the warning. */
        public boolean isAlerted() {
            return switch (this) {
                case NO_MAJORITY,
                        LINK_BROKEN,
                        DISK_STALLED,
                        CLOCK_UNCONFIRMED,
                        LOG_AHEAD,
                        POOL_LEARNING,
                        CERTIFICATE_EXPIRY,
                        CREDENTIAL_EXPIRY,
                        BNG_REPORTS,
                        RADIUS_UPSTREAM_SILENT -> true;
                default -> false;
            };
        }

        /** Returns a warning of this kind that names no node. */
        public Warning of(String summary) {
            return about("", summary);
        }

        public Warning about(String nodeId, String summary) {
            return new Warning(this, nodeId, summary, "", false, List.of());
        }
    }

    public Warning withNode(String id) {
        return new Warning(kind, id, summary, remedy, isCritical, unavailableSegments);
    }

    public Warning withRemedy(String text) {
        return new Warning(kind, nodeId, summary, text, isCritical, unavailableSegments);
    }

    public Warning criticalIf(boolean requestsFail) {
        return new Warning(kind, nodeId, summary, remedy, requestsFail, unavailableSegments);
    }

    public Warning withUnavailableSegments(List<Integer> segments) {
        return new Warning(kind, nodeId, summary, remedy, true, List.copyOf(segments));
    }

    /** Returns the commands that the remedy names. */
    public List<String> commands() {
        return COMMAND.matcher(remedy).results().map(found -> found.group(1)).toList();
    }

    /** Returns the problem and its remedy as one text. */
    public String message() {
        return remedy.isEmpty() ? summary : summary + ". " + remedy;
    }

    @Override
    public String toString() {
        return message();
    }
}
