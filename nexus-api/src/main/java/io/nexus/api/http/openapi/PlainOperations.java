package io.nexus.api.http.openapi;

import static io.nexus.api.http.openapi.Schemas.flag;
import static io.nexus.api.http.openapi.Schemas.list;
import static io.nexus.api.http.openapi.Schemas.number;
import static io.nexus.api.http.openapi.Schemas.ref;
import static io.nexus.api.http.openapi.Schemas.text;
import static io.nexus.api.http.openapi.Schemas.whole;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.HashringResponse;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.RenewResponse;
import io.nexus.api.v1.StatusResponse;
import io.nexus.statemachine.model.Reason;
import java.util.Map;

/** The short routes and those of operators and tools, for {@link ApiOperations}. */
final class PlainOperations {
    private static final String OPERATIONS = "operations";
    private static final String SHORT = "short routes";

    private final Schemas schemas;
    private final Map<String, Operation> all;

    PlainOperations(Schemas schemas, Map<String, Operation> all) {
        this.schemas = schemas;
        this.all = all;
    }

    void add() {
        shortRoutes();
        operations();
    }

    private Operation on(String route, String tag, String id, String summary) {
        Operation operation = new Operation(tag, id, summary);
        all.put(route, operation);
        return operation;
    }

    private ObjectNode message(Descriptor descriptor) {
        return schemas.message(descriptor);
    }

    private void shortRoutes() {
        on("POST /allocate", SHORT, "shortAllocate", "AllocationService.Allocate")
                .takes(ref("AllocateBody"))
                .json(200, "given, now or before", message(AllocateResponse.getDescriptor()))
                .fails(ApiOperations.GRANTS)
                .deduplicated();
        on("POST /offer", SHORT, "shortOffer", "AllocationService.Offer")
                .takes(ref("AllocateBody"))
                .json(200, "offered, or what there is already", message(AllocateResponse.getDescriptor()))
                .fails(ApiOperations.GRANTS)
                .deduplicated();
        on("POST /confirm", SHORT, "shortConfirm", "AllocationService.Confirm")
                .takes(ref("ConfirmBody"))
                .json(200, "it is an allocation now", message(RenewResponse.getDescriptor()))
                .fails(ApiOperations.ENDS)
                .deduplicated();
        on("POST /renew", SHORT, "shortRenew", "AllocationService.Renew")
                .takes(ref("RenewBody"))
                .json(200, "extended", message(RenewResponse.getDescriptor()))
                .fails(ApiOperations.ENDS)
                .deduplicated();
        on("POST /release", SHORT, "shortRelease", "AllocationService.Release")
                .takes(ref("EndBody"))
                .json(200, "what was released", message(ReleaseResponse.getDescriptor()))
                .fails(ApiOperations.ENDS)
                .deduplicated();
        on("POST /decline", SHORT, "shortDecline", "AllocationService.Decline")
                .takes(ref("EndBody"))
                .json(200, "what rests now", message(ReleaseResponse.getDescriptor()))
                .fails(ApiOperations.ENDS)
                .deduplicated();
        on("GET /lookup", SHORT, "shortLookup", "LookupService: by subscriber, or by address")
                .query("subscriber_id", text(), "either this")
                .query("ip", text(), "or this")
                .query("pool_id", text(), "only in this pool")
                .query("space", text(), "address space")
                .freshness()
                .json(200, "found or not", message(LookupResponse.getDescriptor()))
                .read();
    }

    private void operations() {
        on("GET /health", OPERATIONS, "health", "Whether the process serves lookups; independent of any quorum")
                .text(200, "it does", "text/plain")
                .text(503, "it starts", "text/plain");
        on("GET /ready", OPERATIONS, "ready", "Whether the node serves everything")
                .json(200, "it does", ref("Readiness"))
                .json(503, "why not", ref("Readiness"));
        on("GET /metrics", OPERATIONS, "metrics", "Prometheus metrics").text(200, "text format 0.0.4", "text/plain");
        on("GET /cluster/status", OPERATIONS, "clusterStatus", "The cluster as this node sees it")
                .json(200, "nodes and segments", message(StatusResponse.getDescriptor()));
        on("GET /hashring", OPERATIONS, "hashring", "Which segment is where")
                .json(200, "the ring", message(HashringResponse.getDescriptor()));
        on("GET /api/v1/nodes", OPERATIONS, "listNodes", "The nodes").json(200, "the roster", ref("NodeList"));
        on(
                        "POST /api/v1/verify",
                        OPERATIONS,
                        "startVerify",
                        "Audit all copies on all nodes and compare them, as nexus verify does")
                .mayTake(ref("VerifyBody"))
                .json(202, "it goes on in the background; ask after it by GET at this node", ref("Verification"))
                .fails(Reason.NODE_STARTING, Reason.OVERLOADED);
        on("GET /api/v1/verify", OPERATIONS, "verification", "The verification that this node was last asked for")
                .json(200, "how far it is, or what it found", ref("Verification"));
        on("GET /api/v1/activity", OPERATIONS, "activity", "The last 15 minutes in slots, the oldest first")
                .json(200, "allocations that begin, and requests that this node answered", activity());
        on("GET /openapi.json", OPERATIONS, "openapi", "This document").json(200, "OpenAPI 3.1", Schemas.anything());
        on("GET /api/v1/keys", OPERATIONS, "keys", "One key of the key space, or what lies below a path")
                .query("key", text(), "either this")
                .query("prefix", text(), "or what is below this")
                .query("page_size", whole(), "1 to 1000, default 100")
                .query("page_token", text(), "of the page before")
                .json(200, "the value, or the entries", ref("Keys"))
                .json(404, "this node's copy has no such key", ref("Keys"))
                .fails(Reason.INVALID_FIELD, Reason.NODE_STARTING, Reason.OVERLOADED);
        on("GET /api/v1/watch", OPERATIONS, "watch", "Changes as server-sent events; goes on at any node")
                .query("pool", text(), "repeatable: allocations and configuration of a pool")
                .query("subscriber", text(), "repeatable: allocations of a subscriber")
                .query("prefix", text(), "repeatable: a path of the key space")
                .query("since", text(), "go on after this token")
                .query("snapshot", flag(), "false: only changes")
                .header("Last-Event-ID", "the same as since: browsers send it by themselves")
                .text(200, "entry, snapshot-end, put, delete, threshold, resync, end", "text/event-stream")
                .fails(Reason.INVALID_FIELD, Reason.OVERLOADED, Reason.NODE_STARTING, Reason.NODE_STOPPING);
    }

    private static ObjectNode activity() {
        return new Schemas.Fields()
                .always("slot_seconds", whole())
                .always("begun_per_second", list(number()))
                .always("answered_per_second", list(number()))
                .always("answer_p50_ms", list(number()))
                .always("answer_p99_ms", list(number()))
                .always(
                        "pools",
                        list(new Schemas.Fields()
                                .always("id", text())
                                .always("begun_per_second", number())
                                .schema()))
                .schema();
    }
}
