package io.nexus.cli.tenancy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.server.access.AccessRules;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Generates tenant A's calls for each mutating operation in {@link AccessRules}.
 *
 * <p>A generator is a list of fields, whose values come from {@link CallArguments}. In {@code "spec/id=new_pool &space? ttl"},
 * the field {@code id} of the message {@code spec} gets a value for {@code new_pool}, one call in three has the query
 * parameter {@code space}, and every call has the field {@code ttl}.
 */
final class CallGenerators {
    private static final String STREAM = "nexus.v1.StreamService/Calls";
    private static final Pattern PATH_VARIABLE = Pattern.compile("(\\w+)/\\{(\\w+)}");
    private static final Map<String, String> ID_BY_COLLECTION = Map.of(
            "pools", "pool_id",
            "groups", "group",
            "isps", "isp",
            "subscribers", "subscriber_id",
            "devices", "device",
            "gateways", "gateway_id");
    private static final Map<String, String> FIELDS = new TreeMap<>();

    static {
        String lease = "subscriber_id pool_id gateway_id? request_id?";
        add(
                lease + " ip? mac? ttl_seconds?",
                "POST /allocate",
                "POST /offer",
                "AllocationService/Allocate",
                "AllocationService/Offer");
        add(lease + " ip? mac? ttl?", "POST /api/v1/allocations", "POST /api/v1/offers");
        add(lease + " ttl_seconds?", "POST /renew", "AllocationService/Renew");
        add(
                lease + " ip?",
                "POST /confirm",
                "POST /decline",
                "POST /release",
                "AllocationService/Confirm",
                "AllocationService/Decline",
                "AllocationService/Release",
                "StreamService/Calls");
        add("subscriber_id pool_id? request_id?", "AllocationService/ReleaseAll", "AllocationService/RenewAll");
        add("&pool_id? &gateway_id? &request_id?", "DELETE /api/v1/allocations/{subscriber}");
        add("&pool_id? ttl? request_id?", "POST /api/v1/allocations/{subscriber}/renew");
        add(
                "pool_id ip? gateway_id? request_id?",
                "POST /api/v1/allocations/{subscriber}/confirm",
                "POST /api/v1/allocations/{subscriber}/decline");
        add("gateway_id process_id=request_id", "POST /sync", "SyncService/SyncGateway");
        add("gateway_id pool_id? request_id?", "GatewayService/ReleaseGateway");
        add("pool_id? request_id?", "POST /api/v1/gateways/{gateway}/release");
        add("subscriber_id? ip? pool_id?", "DisconnectService/PlanDisconnect");
        add("session/pool_id=pool_id session/ip session/subscriber_id", "DisconnectService/Disconnect");

        String packet = "User-Name NAS-Identifier NAS-IP-Address Calling-Station-Id Acct-Session-Id &source"
                + " &subscriber_id? &space?";
        add(
                packet + " &pool_id &second_line? &partial_login? reply:Framed-IP-Address? reply:Framed-Pool?"
                        + " reply:Framed-Route? reply:Delegated-IPv6-Prefix?",
                "POST /api/v1/radius/access");
        add(packet + " Acct-Status-Type Framed-IP-Address Delegated-IPv6-Prefix?", "POST /api/v1/radius/accounting");

        add("id=new_pool cidr space replicas? all_addresses? ttl? request_id?", "POST /api/v1/pools");
        add("spec/id=new_pool spec/cidr spec/space spec/replicas? request_id?", "PoolService/CreatePool");
        add("cidr? range? gateway? subscriber_limit? draining? request_id?", "PATCH /api/v1/pools/{id}");
        add(
                "spec/id=pool_id spec/cidr spec/range spec/space spec/gateway spec/hold_seconds fields request_id?",
                "PoolService/UpdatePool");
        add("id=new_pool request_id?", "PoolService/DeletePool");
        add("ip subscriber_id request_id?", "POST /api/v1/pools/{id}/reservations");
        add("pool_id ip mac request_id?", "PoolService/Reserve");
        add("pool_id request_id?", "PoolService/RepairPool");
        add("gateway_id", "BngService/RequestTable");
        add("bng=gateway_id pool_id", "BngService/CompareListing", "BngService/ApplyListing");
        add("request_id", "POST /api/v1/pools/{id}/repair");
        add("pool_id ip request_id?", "PoolService/Unreserve", "AlertService/DismissCollisions");
        add("pool_id prefix=cidr gateway_id", "BlockService/BindBlock", "BlockService/ReleaseBlocks");
        add("prefix=cidr gateway_id", "POST /api/v1/pools/{id}/blocks", "POST /api/v1/pools/{id}/blocks/release");
        add(
                "id=group pools request_id?",
                "POST /api/v1/groups",
                "GroupService/CreateGroup",
                "GroupService/UpdateGroup");
        add("pools request_id?", "PUT /api/v1/groups/{id}");
        add("id=group request_id?", "GroupService/DeleteGroup");
        add("realm pools radius_attributes second_line? request_id?", "PUT /api/v1/isps/{id}");
        add("isp/id=isp isp/realm isp/pools isp/radius_attributes? request_id?", "IspService/PutIsp");
        add("id=isp request_id?", "IspService/DeleteIsp");
        add(
                "&request_id?",
                "DELETE /api/v1/pools/{id}",
                "DELETE /api/v1/pools/{id}/reservations/{ip}",
                "DELETE /api/v1/groups/{id}",
                "DELETE /api/v1/isps/{id}");

        add("isp_id realm? mac?", "PUT /api/v1/subscribers/{id}");
        add("subscriber/id=subscriber_id subscriber/isp_id subscriber/realm?", "RecordService/PutSubscriber");
        add("bng_id ip", "PUT /api/v1/subscribers/{id}/session");
        add("session/id=subscriber_id session/ip", "RecordService/PutSession");
        add("subscriber_id", "PUT /api/v1/devices/{id}");
        add("device/id=device device/subscriber_id", "RecordService/PutDevice");
        add("id=subscriber_id", "RecordService/DeleteSubscriber", "RecordService/DeleteSession");
        add("id=device", "RecordService/DeleteDevice");
        add(
                "",
                "DELETE /api/v1/subscribers/{id}",
                "DELETE /api/v1/subscribers/{id}/session",
                "DELETE /api/v1/devices/{id}");

        add("node", "ClusterService/DrainNode", "ClusterService/LeaveNode", "ClusterService/RemoveNode");
        add(
                "name",
                "CredentialService/CreateCredential",
                "CredentialService/ExpireCredential",
                "CredentialService/RevokeCredential");
        add(
                "",
                "ClusterService/CreateJoinToken",
                "ClusterService/Join",
                "UpgradeService/FinalizeUpgrade",
                "ClockService/ConfirmClock",
                "DiagnosticsService/Diagnose",
                "CredentialService/ListCredentials",
                "BackupService/DescribeBackup",
                "BackupService/ReadSegment",
                "BackupService/ReadRecords",
                "BackupService/RecordBackup",
                "RestoreService/RestorePool",
                "RestoreService/RestoreRows",
                "RestoreService/RestoreCatalogue",
                "RestoreService/RestoreRecords",
                "RecoveryService/Recover",
                "AuditService/Verify",
                "AuditService/Audit",
                "AuditService/Digests",
                "POST /api/v1/verify");
    }

    private CallGenerators() {}

    private static void add(String fields, String... operations) {
        for (String operation : operations) {
            FIELDS.put(operation.contains(" ") ? operation : "nexus.v1." + operation, fields);
        }
    }

    /** Returns the operations that have a generator, in a fixed order. */
    static Set<String> operations() {
        return FIELDS.keySet();
    }

    /** Returns a random call of the operation by one identity of tenant A. */
    static Call generate(String operation, String identity, String role, Tenants tenants, Random random) {
        CallArguments arguments = new CallArguments(random, identity);
        String path = PATH_VARIABLE
                .matcher(operation)
                .replaceAll(variable -> variable.group(1) + "/"
                        + arguments.draw(ID_BY_COLLECTION.getOrDefault(variable.group(1), variable.group(2))));
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        ObjectNode body = Call.JSON.createObjectNode();
        for (String field : FIELDS.get(operation).split(" ", -1)) {
            if (field.isEmpty() || (field.endsWith("?") && random.nextInt(3) > 0)) {
                continue;
            }
            String[] nameAndKind = field.replaceAll("[&?]", "").split("=", -1);
            int slash = nameAndKind[0].indexOf('/');
            String name = nameAndKind[0].substring(slash + 1);
            Object value = arguments.draw(nameAndKind.length > 1 ? nameAndKind[1] : name);
            if (field.startsWith("&")) {
                query.add(name + "=" + value);
            } else {
                ObjectNode parent = slash < 0 ? body : body.withObjectProperty(nameAndKind[0].substring(0, slash));
                parent.set(name, Call.JSON.valueToTree(value));
            }
        }
        return tenants.call(
                identity + "-" + role,
                path + query,
                operation.equals(STREAM) ? batch(body, random) : operation.startsWith("DELETE") ? "" : body.toString());
    }

    private static String batch(JsonNode request, Random random) {
        String[] kinds = {"allocate", "offer", "confirm", "release", "decline"};
        return "{'calls':[{'id':1,'%s':%s}]}".formatted(kinds[random.nextInt(kinds.length)], request);
    }
}
