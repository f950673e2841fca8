package io.nexus.server.access;

import static io.nexus.server.access.AccessRule.needs;
import static io.nexus.server.access.Permission.ADMINISTER;
import static io.nexus.server.access.Permission.ALLOCATE;
import static io.nexus.server.access.Permission.HISTORY;
import static io.nexus.server.access.Permission.MONITOR;
import static io.nexus.server.access.Permission.PROVISION;
import static io.nexus.server.access.Permission.PUBLIC;
import static io.nexus.server.access.Permission.READ;

import java.util.HashMap;
import java.util.Map;

/**
 * The access rule of every operation on the client ports. An operation is a full gRPC method name, or an HTTP method
 * and a route; HEAD counts as GET. A server does not start with an operation that has no rule.
 */
public final class AccessRules {
    private static final Map<String, AccessRule> RULES = table();

    private AccessRules() {}

    private static Map<String, AccessRule> table() {
        Map<String, AccessRule> rules = new HashMap<>();

        // Probes, and the files of the status page. The join token authorizes Join.
        add(
                rules,
                needs(PUBLIC).scoped(),
                "grpc.health.v1.Health/Check",
                "grpc.health.v1.Health/Watch",
                "GET /health",
                "GET /ready",
                "GET /writable",
                "GET /connected",
                "GET /forwarding",
                "GET /",
                "GET /page/{file}");
        add(rules, needs(PUBLIC).scoped().andAudited(), "nexus.v1.ClusterService/Join");

        // Descriptions of the API
        add(
                rules,
                needs(MONITOR).scoped(),
                "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
                "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo",
                "GET /openapi.json");

        // Status of the cluster
        add(
                rules,
                needs(MONITOR).scoped(),
                "nexus.v1.ClusterService/Status",
                "nexus.v1.ClusterService/GetHashring",
                "nexus.v1.UpgradeService/GetUpgradeStatus",
                "GET /cluster/status",
                "GET /hashring",
                "nexus.v1.AlertService/ListAlerts",
                "GET /api/v1/alerts",
                "GET /api/v1/nodes",
                "GET /api/v1/activity",
                "GET /api/v1/whoami");
        add(rules, needs(MONITOR), "GET /metrics");

        // Pools and pool groups
        add(
                rules,
                needs(MONITOR).scoped(),
                "nexus.v1.PoolService/GetPool",
                "nexus.v1.GroupService/GetGroup",
                "nexus.v1.UsageService/GetUsage",
                "GET /api/v1/pools/{id}/usage",
                "GET /api/v1/pools",
                "GET /api/v1/pools/{id}",
                "GET /api/v1/groups",
                "GET /api/v1/groups/{id}");
        add(
                rules,
                needs(PROVISION).scoped().andAudited(),
                "nexus.v1.PoolService/CreatePool",
                "nexus.v1.PoolService/UpdatePool",
                "nexus.v1.PoolService/DeletePool",
                "nexus.v1.PoolService/Reserve",
                "nexus.v1.PoolService/Unreserve",
                "nexus.v1.GroupService/CreateGroup",
                "nexus.v1.GroupService/UpdateGroup",
                "nexus.v1.GroupService/DeleteGroup",
                "POST /api/v1/pools",
                "PATCH /api/v1/pools/{id}",
                "DELETE /api/v1/pools/{id}",
                "POST /api/v1/pools/{id}/reservations",
                "DELETE /api/v1/pools/{id}/reservations/{ip}",
                "POST /api/v1/groups",
                "PUT /api/v1/groups/{id}",
                "DELETE /api/v1/groups/{id}");
        add(rules, needs(ADMINISTER).andAudited(), "nexus.v1.PoolService/RepairPool", "POST /api/v1/pools/{id}/repair");

        // Blocks
        add(rules, needs(READ).scoped(), "nexus.v1.BlockService/ListBlocks", "GET /api/v1/blocks");
        add(
                rules,
                needs(ADMINISTER).andAudited(),
                "nexus.v1.BlockService/BindBlock",
                "nexus.v1.BlockService/ReleaseBlocks",
                "POST /api/v1/pools/{id}/blocks",
                "POST /api/v1/pools/{id}/blocks/release");

        // ISPs
        add(
                rules,
                needs(READ).scoped(),
                "nexus.v1.IspService/GetIsp",
                "nexus.v1.IspService/ListIsps",
                "GET /api/v1/isps",
                "GET /api/v1/isps/{id}");
        add(
                rules,
                needs(PROVISION).scoped().andAudited(),
                "nexus.v1.IspService/PutIsp",
                "nexus.v1.IspService/DeleteIsp",
                "PUT /api/v1/isps/{id}",
                "DELETE /api/v1/isps/{id}");

        // Lookups and lists. Each call on a stream is admitted as the unary method of the same name.
        add(
                rules,
                needs(READ).scoped(),
                "nexus.v1.AllocationService/LookupBySubscriber",
                "nexus.v1.AllocationService/LookupByIP",
                "nexus.v1.StreamService/Calls",
                "nexus.v1.QueryService/ListAllocations",
                "nexus.v1.QueryService/StreamAllocations",
                "nexus.v1.SearchService/Search",
                "GET /api/v1/search",
                "nexus.v1.PoolService/ListReservations",
                "nexus.v1.UsageService/GetAddressMap",
                "GET /api/v1/pools/{id}/map",
                "GET /api/v1/bngs",
                "GET /lookup",
                "GET /api/v1/allocations",
                "GET /api/v1/allocations/{subscriber}",
                "GET /api/v1/allocations/by-ip/{ip}",
                "GET /api/v1/pools/{id}/allocations",
                "GET /api/v1/pools/{id}/reservations");

        // Events and refusals
        add(
                rules,
                needs(READ).scoped(),
                "nexus.v1.EventService/ListEvents",
                "nexus.v1.EventService/ListRefusals",
                "GET /api/v1/events",
                "GET /api/v1/refusals");

        // History
        add(
                rules,
                needs(HISTORY).scoped().andAudited(),
                "nexus.v1.HistoryService/WhoHad",
                "nexus.v1.HistoryService/Explain",
                "GET /api/v1/history/{ip}",
                "GET /api/v1/explain");

        // Allocation
        add(
                rules,
                needs(ALLOCATE).scoped().checkingGateway(),
                "nexus.v1.AllocationService/Allocate",
                "nexus.v1.AllocationService/Offer",
                "nexus.v1.AllocationService/Confirm",
                "nexus.v1.AllocationService/Decline",
                "nexus.v1.AllocationService/Release",
                "nexus.v1.AllocationService/Renew",
                "nexus.v1.AllocationService/ReleaseAll",
                "nexus.v1.AllocationService/RenewAll",
                "nexus.v1.SyncService/SyncGateway",
                "POST /allocate",
                "POST /offer",
                "POST /confirm",
                "POST /decline",
                "POST /release",
                "POST /renew",
                "POST /sync",
                "POST /api/v1/allocations",
                "POST /api/v1/offers",
                "DELETE /api/v1/allocations/{subscriber}",
                "POST /api/v1/allocations/{subscriber}/renew",
                "POST /api/v1/allocations/{subscriber}/confirm",
                "POST /api/v1/allocations/{subscriber}/decline");
        add(rules, needs(ALLOCATE).scoped(), "POST /api/v1/radius/access", "POST /api/v1/radius/accounting");
        add(
                rules,
                needs(ALLOCATE).scoped().checkingGateway().andAudited(),
                "nexus.v1.GatewayService/ReleaseGateway",
                "POST /api/v1/gateways/{gateway}/release");

        // The calls of `nexus bng sync`. A comparison changes no lease, but it goes through the log.
        add(
                rules,
                needs(MONITOR).scoped().alsoForListingRole(),
                "nexus.v1.PoolService/ListPools",
                "nexus.v1.GroupService/ListGroups");
        add(rules, needs(READ).scoped().alsoForListingRole(), "nexus.v1.BngService/ListBngs");
        add(rules, needs(PROVISION).scoped().alsoForListingRole(), "nexus.v1.BngService/CompareListing");
        add(rules, needs(PROVISION).scoped().andAudited().alsoForListingRole(), "nexus.v1.BngService/ApplyListing");

        // Requests to BNGs
        add(
                rules,
                needs(PROVISION).scoped().andAudited(),
                "nexus.v1.BngService/RequestTable",
                "nexus.v1.DisconnectService/PlanDisconnect",
                "nexus.v1.DisconnectService/Disconnect");

        // Watches and the key space
        add(
                rules,
                needs(READ).scoped(),
                "nexus.v1.WatchService/Watch",
                "nexus.v1.KeyspaceService/Get",
                "nexus.v1.KeyspaceService/List",
                "GET /api/v1/watch",
                "GET /api/v1/keys");

        // Subscriber records
        add(
                rules,
                needs(READ).scoped(),
                "nexus.v1.RecordService/GetSubscriber",
                "nexus.v1.RecordService/ListSubscribers",
                "GET /api/v1/subscribers",
                "GET /api/v1/subscribers/{id}");
        add(
                rules,
                needs(PROVISION).scoped().andAudited(),
                "nexus.v1.RecordService/PutSubscriber",
                "nexus.v1.RecordService/DeleteSubscriber",
                "PUT /api/v1/subscribers/{id}",
                "DELETE /api/v1/subscribers/{id}");

        // Sessions, devices and conflicts name no ISP, so they are closed to limited credentials.
        add(
                rules,
                needs(READ),
                "nexus.v1.RecordService/GetSession",
                "nexus.v1.RecordService/ListSessions",
                "nexus.v1.RecordService/GetDevice",
                "nexus.v1.RecordService/ListDevices",
                "nexus.v1.RecordService/ListConflicts",
                "GET /api/v1/sessions",
                "GET /api/v1/subscribers/{id}/session",
                "GET /api/v1/devices",
                "GET /api/v1/devices/{id}",
                "GET /api/v1/conflicts");
        // The RADIUS counters mix all tenants.
        add(rules, needs(READ), "nexus.v1.BngService/GetRadiusReport", "GET /api/v1/radius/report");
        add(
                rules,
                needs(ALLOCATE),
                "nexus.v1.RecordService/PutSession",
                "nexus.v1.RecordService/DeleteSession",
                "PUT /api/v1/subscribers/{id}/session",
                "DELETE /api/v1/subscribers/{id}/session");
        add(
                rules,
                needs(PROVISION).andAudited(),
                "nexus.v1.RecordService/PutDevice",
                "nexus.v1.RecordService/DeleteDevice",
                "PUT /api/v1/devices/{id}",
                "DELETE /api/v1/devices/{id}");

        // Administration
        add(
                rules,
                needs(ADMINISTER).andAudited(),
                "nexus.v1.ClusterService/CreateJoinToken",
                "nexus.v1.ClusterService/DrainNode",
                "nexus.v1.ClusterService/LeaveNode",
                "nexus.v1.ClusterService/RemoveNode",
                "nexus.v1.UpgradeService/FinalizeUpgrade",
                "nexus.v1.ClockService/ConfirmClock",
                "nexus.v1.DiagnosticsService/Diagnose",
                "nexus.v1.CredentialService/CreateCredential",
                "nexus.v1.CredentialService/ListCredentials",
                "nexus.v1.CredentialService/ExpireCredential",
                "nexus.v1.CredentialService/RevokeCredential",
                "nexus.v1.BackupService/DescribeBackup",
                "nexus.v1.BackupService/ReadSegment",
                "nexus.v1.BackupService/ReadRecords",
                "nexus.v1.BackupService/RecordBackup",
                "nexus.v1.RestoreService/RestorePool",
                "nexus.v1.RestoreService/RestoreRows",
                "nexus.v1.RestoreService/RestoreCatalogue",
                "nexus.v1.RestoreService/RestoreRecords",
                "nexus.v1.RecoveryService/Recover",
                "nexus.v1.AlertService/DismissCollisions",
                "nexus.v1.AuditService/Verify",
                "nexus.v1.AuditService/Audit",
                "nexus.v1.AuditService/Digests",
                "POST /api/v1/verify");
        add(rules, needs(ADMINISTER), "GET /api/v1/verify");
        return Map.copyOf(rules);
    }

    private static void add(Map<String, AccessRule> rules, AccessRule rule, String... operations) {
        for (String operation : operations) {
            if (rules.put(operation, rule) != null) {
                throw new IllegalStateException(operation + " has two access rules.");
            }
        }
    }

    /** Returns the operation's rule, or throws IllegalStateException if it has none. */
    public static AccessRule of(String operation) {
        AccessRule rule = RULES.get(operation);
        if (rule == null) {
            throw new IllegalStateException(operation + " has no access rule. Add one to AccessRules.");
        }
        return rule;
    }

    public static Map<String, AccessRule> all() {
        return RULES;
    }
}
