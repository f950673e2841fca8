package io.nexus.server.access;

import io.nexus.cluster.error.Problem;
import io.nexus.server.service.access.CredentialReplica;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides which operations a node serves before its replica of the meta group has caught up. */
public final class StartupRules {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final String METRICS = "GET /metrics";
    private static final String RECOVER = "nexus.v1.RecoveryService/Recover";

    /** These operations describe the node or its API. They change nothing, and show no pool or subscriber. */
    private static final Set<String> STATUS = Set.of(
            "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
            "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo",
            "nexus.v1.ClusterService/Status",
            "nexus.v1.ClusterService/GetHashring",
            "nexus.v1.DiagnosticsService/Diagnose",
            "GET /openapi.json",
            "GET /cluster/status",
            "GET /hashring",
            "GET /api/v1/nodes",
            "GET /api/v1/activity",
            "GET /api/v1/whoami");

    /** An admin needs these operations to inspect, back up and recover a cluster that has lost its quorum. */
    private static final Set<String> RESCUE = Set.of(
            RECOVER,
            "nexus.v1.CredentialService/ListCredentials",
            "nexus.v1.BackupService/DescribeBackup",
            "nexus.v1.BackupService/ReadSegment",
            "nexus.v1.BackupService/ReadRecords",
            "nexus.v1.AuditService/Verify",
            "nexus.v1.AuditService/Audit",
            "nexus.v1.AuditService/Digests",
            "GET /api/v1/verify",
            "POST /api/v1/verify");

    private static final Set<Permission> READS = Set.of(Permission.MONITOR, Permission.READ, Permission.HISTORY);

    private StartupRules() {}

    /** Returns the error for any caller of a node that has no catalogue yet, or null if the operation needs none. */
    public static @Nullable Problem refusalWithoutCatalogue(String operation) {
        return STATUS.contains(operation) || operation.equals(METRICS) || operation.equals(RECOVER)
                ? null
                : starting("This node has not joined a cluster yet. Run `nexus status` for details.");
    }

    /** Returns the error for a credential that is valid in a replica of the given state, or null if it may proceed. */
    static @Nullable Problem refusal(CredentialReplica.State state, String operation, AccessRule rule) {
        boolean isServed = switch (state) {
            case CAUGHT_UP -> true;
            case OUTDATED ->
                READS.contains(rule.permission()) || STATUS.contains(operation) || RESCUE.contains(operation);
            case EMPTY -> STATUS.contains(operation);
            case CATCHING_UP -> false;
        };
        return isServed
                ? null
                : starting("This node has not caught up with the cluster's credentials since its start."
                        + " Retry, or use another node. Its /ready gives the cause.");
    }

    static Problem starting(String message) {
        return Problem.retry(Reason.NODE_STARTING, RETRY_AFTER, "%s", message);
    }
}
