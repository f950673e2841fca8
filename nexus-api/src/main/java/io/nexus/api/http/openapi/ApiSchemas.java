package io.nexus.api.http.openapi;

import static io.nexus.api.http.openapi.Schemas.flag;
import static io.nexus.api.http.openapi.Schemas.list;
import static io.nexus.api.http.openapi.Schemas.oneOf;
import static io.nexus.api.http.openapi.Schemas.ref;
import static io.nexus.api.http.openapi.Schemas.text;
import static io.nexus.api.http.openapi.Schemas.texts;
import static io.nexus.api.http.openapi.Schemas.time;
import static io.nexus.api.http.openapi.Schemas.whole;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.api.http.openapi.Schemas.Fields;
import io.nexus.api.service.RecordField;
import io.nexus.api.service.RecordKind;
import io.nexus.api.v1.AsOf;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.RecordConflict;
import io.nexus.api.v1.VerifyProgress;
import io.nexus.api.v1.VerifyReport;
import io.nexus.statemachine.model.Reason;
import java.util.Arrays;

/** The objects of /api/v1 under their names, as gateways read them. */
final class ApiSchemas {
    private ApiSchemas() {}

    static void addTo(Schemas schemas) {
        schemas.name("Error", error());
        schemas.name("AllocationV1", allocation(false));
        schemas.name("FoundAllocation", allocation(true));
        schemas.name(
                "AllocationList",
                asOf(new Fields()
                                .always("allocations", list(ref("AllocationV1")))
                                .always("count", whole()))
                        .schema());
        schemas.name(
                "AllocationPage",
                new Fields()
                        .always("allocations", list(ref("AllocationV1")))
                        .always("count", whole())
                        .sometimes("next_page_token", text("missing: this was the last page"))
                        .always("as_of", list(schemas.message(AsOf.getDescriptor())))
                        .always("answered_by", text("node id"))
                        .schema());
        schemas.name("PoolV1", pool());
        schemas.name(
                "PoolList",
                new Fields()
                        .always("pools", list(ref("PoolV1")))
                        .always("count", whole())
                        .always("as_of", ref("Freshness"))
                        .schema());
        schemas.name(
                "NodeList",
                new Fields()
                        .always("nodes", list(schemas.message(NodeStatus.getDescriptor())))
                        .always("count", whole())
                        .schema());
        schemas.name(
                "Readiness",
                new Fields()
                        .always("ready", flag())
                        .always("reasons", list(text("why it is not ready")))
                        .always("warnings", list(text("what an operator should know")))
                        .schema());
        schemas.name("TenureV1", tenure());
        schemas.name(
                "ReservedTimeV1",
                new Fields()
                        .always("ip", text())
                        .always("prefix", whole())
                        .always("space", text())
                        .always("pool_id", text())
                        .always("reserved_for", text("subscriber, DUID/IAID or MAC, and its name"))
                        .sometimes("reserved_from", time())
                        .sometimes("reserved_to", time())
                        .schema());
        schemas.name(
                "WhoHad",
                new Fields()
                        .always("tenures", list(ref("TenureV1")))
                        .always("reservations", list(ref("ReservedTimeV1")))
                        .always("count", whole())
                        .always("truncated", flag())
                        .sometimes("known_from", time())
                        .always("as_of", list(schemas.message(AsOf.getDescriptor())))
                        .always("answered_by", text("node id"))
                        .schema());
        schemas.name(
                "Verification",
                new Fields()
                        .always("state", oneOf("none", "running", "done", "failed"))
                        .sometimes("progress", schemas.message(VerifyProgress.getDescriptor()))
                        .sometimes("report", schemas.message(VerifyReport.getDescriptor()))
                        .sometimes("error", text("why it failed"))
                        .sometimes("reason", reason())
                        .schema());
        keys(schemas);
        records(schemas);
        ApiBodies.addTo(schemas);
        CatalogueSchemas.addTo(schemas);
    }

    private static ObjectNode error() {
        return new Fields()
                .always("error", text("what is wrong and what to do, for people"))
                .always("reason", reason())
                .sometimes("field", text("the request's field that is wrong"))
                .sometimes("as_of", ref("Freshness"))
                .schema();
    }

    private static ObjectNode reason() {
        String[] routing = {"NO_SUCH_ROUTE", "METHOD_NOT_ALLOWED", "BAD_REQUEST"};
        String[] reasons = Arrays.stream(Reason.values()).map(Enum::name).toArray(String[]::new);
        String[] all = Arrays.copyOf(reasons, reasons.length + routing.length);
        System.arraycopy(routing, 0, all, reasons.length, routing.length);
        return oneOf(all);
    }

    /* --------------- answers --------------- */

    private static Fields asOf(Fields fields) {
        return fields.sometimes("as_of", ref("Freshness"));
    }

    private static ObjectNode allocation(boolean found) {
        Fields fields = new Fields()
                .always("pool_id", text())
                .always("subscriber_id", text("as the request spelled it, if it named a subscriber"))
                .sometimes("stored_subscriber_id", text("the stored spelling, if the request used another one"))
                .always("ip", text("a bare address, never with a length"))
                .always("prefix", whole("the length: 32 for an IPv4 address"))
                .always("timestamp", time())
                .always("alloc_type", oneOf("session", "sticky", "permanent"))
                .always("epoch", whole("generation of the holding"))
                .sometimes("node_id", text("the node that decides about the pool now"))
                .sometimes("state", oneOf("offered"))
                .sometimes("ttl", whole("seconds"))
                .sometimes("expires_at", time())
                .sometimes("last_renewed", time())
                .sometimes("mac", text())
                .sometimes("duid", text("in hex"))
                .sometimes("iaid", whole())
                .sometimes("gateway_id", text())
                .sometimes("circuit_id", text())
                .always("space", text())
                .sometimes("gateway", text())
                .sometimes("dns", list(text()));
        return (found ? asOf(fields) : fields).schema();
    }

    private static ObjectNode pool() {
        Fields fields = new Fields()
                .always("id", text())
                .always("cidr", text())
                .always("prefix", whole("length of what is handed out"))
                .sometimes("gateway", text())
                .sometimes("dns", list(text()))
                .sometimes("exclusions", list(text("an address, a prefix, or first-last")))
                .always("space", text())
                .sometimes("ttl", whole("seconds; missing: for good"))
                .sometimes("metadata", texts())
                .sometimes("replicas", whole("1: on one node alone; missing: as many as the cluster's segments have"))
                .sometimes("node", text("name of the node that a pool with one replica lives on"));
        ApiBodies.thresholds(ApiBodies.terms(ApiBodies.poolOptions(fields), true))
                .always("instance", whole())
                .always("segment", whole())
                .sometimes("node_id", text("the owner"))
                .always("size", whole())
                .always("allocated", whole())
                .always("resting", whole())
                .always("utilization", Schemas.number())
                .always("threshold_crossed", whole("the highest that counts as crossed, in percent; 0: none"))
                .always("state", text())
                .sometimes("shrinking", shrinking())
                .always("forecast", forecast());
        return asOf(fields).schema();
    }

    private static ObjectNode shrinking() {
        return new Fields()
                .always("cidr", text("what stays; for a range pool, its subnet"))
                .sometimes("range", text("what stays of a range pool"))
                .always("allocated", whole("allocations outside of it, which the pool waits for"))
                .sometimes("last_ends_at", time())
                .sometimes("permanent", flag())
                .schema();
    }

    private static ObjectNode forecast() {
        return new Fields()
                .always("observed_seconds", whole("for how long this node has watched the pool"))
                .sometimes("net_per_hour_1h", Schemas.number())
                .sometimes("net_per_hour_24h", Schemas.number())
                .sometimes("full_in_seconds", whole("missing: it does not fill, or was not watched for long enough"))
                .schema();
    }

    private static ObjectNode tenure() {
        return new Fields()
                .always("ip", text())
                .always("prefix", whole())
                .always("space", text())
                .always("pool_id", text())
                .always("subscriber_id", text())
                .sometimes("mac", text())
                .sometimes("duid", text())
                .sometimes("iaid", whole())
                .sometimes("gateway_id", text())
                .sometimes("circuit_id", text())
                .always("alloc_type", oneOf("session", "sticky", "permanent"))
                .always("from", time())
                .sometimes("to", time())
                .sometimes("reason", text("why it ended"))
                .schema();
    }

    private static void keys(Schemas schemas) {
        ObjectNode asOf = schemas.message(AsOf.getDescriptor());
        schemas.name(
                "Freshness",
                new Fields()
                        .always("staleness_ms", whole("how old the answer is at most"))
                        .always("position", text("as of which positions"))
                        .schema());
        schemas.name(
                "Keys",
                new Fields()
                        .sometimes("key", text())
                        .sometimes("found", flag())
                        .sometimes("value", Schemas.anything())
                        .sometimes(
                                "entries",
                                list(new Fields()
                                        .always("key", text())
                                        .always("directory", flag())
                                        .sometimes("value", Schemas.anything())
                                        .schema()))
                        .sometimes("next_page_token", text())
                        .always("as_of", list(asOf))
                        .always("answered_by", text())
                        .schema());
    }

    /* --------------- records --------------- */

    private static void records(Schemas schemas) {
        for (RecordKind kind : RecordKind.values()) {
            String name = name(kind);
            schemas.name(
                    name,
                    fields(new Fields().always("id", text()), kind)
                            .always("version", text("for If-Match"))
                            .always("node_id", text("that took the write"))
                            .always("updated_at", time())
                            .sometimes("as_of", ref("Freshness"))
                            .schema());
            schemas.name(name + "Body", fields(new Fields(), kind).schema());
            schemas.name(
                    name + "List",
                    new Fields()
                            .always(kind.word() + "s", list(ref(name)))
                            .always("count", whole())
                            .always("more", flag())
                            .always("as_of", ref("Freshness"))
                            .schema());
        }
        schemas.name(
                "ConflictList",
                new Fields()
                        .always("conflicts", list(schemas.message(RecordConflict.getDescriptor())))
                        .always("count", whole())
                        .schema());
    }

    static String name(RecordKind kind) {
        String word = kind.word();
        return Character.toUpperCase(word.charAt(0)) + word.substring(1) + "Record";
    }

    private static Fields fields(Fields fields, RecordKind kind) {
        for (RecordField field : kind.fields()) {
            fields.sometimes(
                    field.name(),
                    switch (field.type()) {
                        case TEXT, SUBSCRIBER, MAC -> text();
                        case COUNT -> whole();
                        case TIME -> time();
                        case MAP -> texts();
                    });
        }
        return fields;
    }
}
