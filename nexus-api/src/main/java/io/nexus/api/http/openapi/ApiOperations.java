package io.nexus.api.http.openapi;

import static io.nexus.api.http.openapi.Schemas.flag;
import static io.nexus.api.http.openapi.Schemas.oneOf;
import static io.nexus.api.http.openapi.Schemas.ref;
import static io.nexus.api.http.openapi.Schemas.text;
import static io.nexus.api.http.openapi.Schemas.time;
import static io.nexus.api.http.openapi.Schemas.whole;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import io.nexus.api.service.RecordKind;
import io.nexus.api.v1.ExplainResponse;
import io.nexus.api.v1.ListReservationsResponse;
import io.nexus.api.v1.Reservation;
import io.nexus.statemachine.model.Reason;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What each route takes and answers. Whoever adds a route adds it here: a test finds routes without a description,
 * descriptions without a route, and answers that are not as described.
 */
final class ApiOperations {
    private static final String POOLS = "pools";
    private static final String ALLOCATIONS = "allocations";
    private static final String RECORDS = "records";

    static final Reason[] GRANTS = {
        Reason.NO_SUCH_POOL,
        Reason.POOL_EXHAUSTED,
        Reason.ADDRESS_TAKEN,
        Reason.NOT_ALLOCATABLE,
        Reason.POOL_SEALED,
        Reason.POOL_DRAINING,
        Reason.REQUEST_ID_REUSED,
        Reason.SUBSCRIBER_LIMIT,
        Reason.ADDRESS_HELD,
        Reason.ADDRESS_QUARANTINED,
        Reason.ADDRESS_DECLINED,
        Reason.ADDRESS_RESERVED
    };
    static final Reason[] ENDS = {
        Reason.NO_SUCH_POOL,
        Reason.NO_SUCH_ALLOCATION,
        Reason.POOL_SEALED,
        Reason.REQUEST_ID_REUSED,
        Reason.GENERATION_CHANGED
    };

    private final Schemas schemas;
    private final Map<String, Operation> operations = new LinkedHashMap<>();

    private ApiOperations(Schemas schemas) {
        this.schemas = schemas;
    }

    /** By method and path, like {@code GET /health}. */
    static Map<String, Operation> all(Schemas schemas) {
        ApiOperations all = new ApiOperations(schemas);
        all.pools();
        all.allocations();
        all.records();
        new QueryOperations(schemas, all.operations).add();
        new CatalogueOperations(all.operations).add();
        new RadiusOperations(all.operations).add();
        new PlainOperations(schemas, all.operations).add();
        return all.operations;
    }

    private Operation on(String route, String tag, String id, String summary) {
        Operation operation = new Operation(tag, id, summary);
        operations.put(route, operation);
        return operation;
    }

    private ObjectNode message(Descriptor descriptor) {
        return schemas.message(descriptor);
    }

    private void pools() {
        on("GET /api/v1/pools", POOLS, "listPools", "All pools")
                .query("space", text(), "only of this address space")
                .freshness()
                .json(200, "the pools", ref("PoolList"))
                .read();
        on("POST /api/v1/pools", POOLS, "createPool", "Create a pool; again with the same body it is the same pool")
                .takes(ref("PoolBody"))
                .json(201, "created", ref("PoolV1"))
                .json(200, "it exists already, with this body", ref("PoolV1"))
                .fails(Reason.POOL_EXISTS, Reason.POOL_OVERLAPS)
                .deduplicated();
        on("GET /api/v1/pools/{id}", POOLS, "getPool", "One pool")
                .freshness()
                .json(200, "the pool", ref("PoolV1"))
                .fails(Reason.INVALID_FIELD, Reason.NO_SUCH_POOL)
                .decided();
        on("PATCH /api/v1/pools/{id}", POOLS, "updatePool", "Change what is given, and nothing else")
                .takes(ref("PoolChange"))
                .json(200, "the pool as it is now", ref("PoolV1"))
                .fails(
                        Reason.NO_SUCH_POOL,
                        Reason.POOL_OVERLAPS,
                        Reason.POOL_CHANGED,
                        Reason.ADDRESS_TAKEN,
                        Reason.ADDRESS_RESERVED)
                .deduplicated();
        on("DELETE /api/v1/pools/{id}", POOLS, "deletePool", "Delete a pool that nobody has anything of")
                .empty(204, "it is gone")
                .fails(Reason.INVALID_FIELD, Reason.NO_SUCH_POOL, Reason.POOL_IN_USE)
                .deduplicated();
        on("GET /api/v1/pools/{id}/reservations", POOLS, "listReservations", "What is reserved, and for whom")
                .freshness()
                .json(200, "the reservations", message(ListReservationsResponse.getDescriptor()))
                .fails(Reason.INVALID_FIELD, Reason.NO_SUCH_POOL)
                .read();
        on("POST /api/v1/pools/{id}/reservations", POOLS, "reserve", "Keep an address for one claimant")
                .takes(ref("ReservationBody"))
                .json(201, "reserved", message(Reservation.getDescriptor()))
                .json(200, "it was already", message(Reservation.getDescriptor()))
                .fails(
                        Reason.NO_SUCH_POOL,
                        Reason.ADDRESS_TAKEN,
                        Reason.ADDRESS_RESERVED,
                        Reason.NOT_ALLOCATABLE,
                        Reason.POOL_SEALED)
                .deduplicated();
        on("DELETE /api/v1/pools/{id}/reservations/{ip}", POOLS, "unreserve", "End a reservation")
                .empty(204, "it is not reserved any more")
                .fails(Reason.INVALID_FIELD, Reason.NO_SUCH_POOL, Reason.POOL_SEALED)
                .deduplicated();
    }

    private void allocations() {
        on("POST /api/v1/allocations", ALLOCATIONS, "allocate", "Give a subscriber an address; repeated, the same one")
                .takes(ref("AllocateBodyV1"))
                .json(201, "given", ref("AllocationV1"))
                .json(200, "the subscriber has it already", ref("AllocationV1"))
                .json(
                        422,
                        "instead of 409 if the pool refuses a subscriber that holds an address in another pool",
                        ref("Error"))
                .fails(GRANTS)
                .deduplicated();
        on("POST /api/v1/offers", ALLOCATIONS, "offer", "Offer an address, which ends by itself unless it is confirmed")
                .takes(ref("AllocateBodyV1"))
                .json(201, "offered", ref("AllocationV1"))
                .json(200, "what the subscriber has already", ref("AllocationV1"))
                .fails(GRANTS)
                .deduplicated();
        on(
                        "GET /api/v1/allocations/{subscriber}",
                        ALLOCATIONS,
                        "getAllocation",
                        "What a subscriber has: IPv4 before IPv6, newest first")
                .query("pool_id", text(), "only in this pool")
                .query("all", flag(), "true: a list of all")
                .query("within", text(), "with expiring as subscriber, like 1h: the list of what ends by then")
                .query("gateway_id", text(), "with within: only what was given through it")
                .query("circuit_id", text(), "with within: only what was given on it")
                .query("page_size", whole(), "with within: 1 to 1000, default 100")
                .query("page_token", text(), "with within: of the page before, with the same filters")
                .query("format", oneOf("json", "jsonl", "csv"), "with within: " + QueryOperations.FORMATS)
                .freshness()
                .json(
                        200,
                        "the allocation; with all=true the list; with within a page",
                        Schemas.anyOf(ref("FoundAllocation"), ref("AllocationList"), ref("AllocationPage")))
                .text(200, "with format=jsonl: " + QueryOperations.LINES, QueryOperations.JSON_LINES)
                .text(200, "with format=csv: " + QueryOperations.TABLE, QueryOperations.CSV)
                .fails(Reason.NO_SUCH_ALLOCATION, Reason.NO_SUCH_POOL)
                .read();
        on("DELETE /api/v1/allocations/{subscriber}", ALLOCATIONS, "release", "Release what a subscriber has")
                .query("pool_id", text(), "only in this pool")
                .query(
                        "all",
                        flag(),
                        "true: everything, also with a request_id, which otherwise selects one allocation")
                .query("generation", whole(), "with pool_id: only if it was not released and given again since")
                .query("gateway_id", text(), "with pool_id: not if it is used at another gateway by now")
                .query("duid", text(), "with pool_id: of this DHCPv6 client")
                .query("iaid", whole(), "with duid")
                .empty(204, "released")
                .fails(Reason.INVALID_FIELD)
                .fails(ENDS)
                .deduplicated();
        on("POST /api/v1/allocations/{subscriber}/renew", ALLOCATIONS, "renew", "Extend a subscriber's leases")
                .query("pool_id", text(), "only in this pool")
                .mayTake(ref("RenewBodyV1"))
                .json(200, "extended", ref("AllocationV1"))
                .fails(ENDS)
                .deduplicated();
        on("POST /api/v1/allocations/{subscriber}/confirm", ALLOCATIONS, "confirm", "Take what was offered")
                .takes(ref("ConfirmBodyV1"))
                .json(200, "it is an allocation now", ref("AllocationV1"))
                .fails(ENDS)
                .deduplicated();
        on(
                        "POST /api/v1/allocations/{subscriber}/decline",
                        ALLOCATIONS,
                        "decline",
                        "Give back what is in use elsewhere")
                .takes(ref("EndBodyV1"))
                .empty(204, "it rests")
                .fails(ENDS)
                .deduplicated();
        on(
                        "GET /api/v1/allocations/by-ip/{ip}",
                        ALLOCATIONS,
                        "getByAddress",
                        "Whose the address, or the prefix around it, is")
                .query("space", text(), "address space, default: default")
                .freshness()
                .json(200, "the allocation", ref("FoundAllocation"))
                .fails(Reason.NO_SUCH_ALLOCATION)
                .read();
        on("GET /api/v1/history/{ip}", ALLOCATIONS, "whoHad", "Who had an address, and for whom it was reserved")
                .query("at", time(), "at one time")
                .query("from", time(), "over a time")
                .query("to", time(), "exclusive")
                .query("space", text(), "address space")
                .query("format", oneOf("json", "csv"), "csv: a table of who had it")
                .query(
                        "reservations",
                        flag(),
                        "with format=csv: a table of for whom it was reserved, and not of who had it")
                .freshness()
                .json(200, "tenures, and apart from them reservations, in the order in which they began", ref("WhoHad"))
                .text(200, "with format=csv: a table with a line of names", "text/csv")
                .fails(Reason.INVALID_FIELD)
                .read();
        on(
                        "GET /api/v1/explain",
                        ALLOCATIONS,
                        "explain",
                        "Why an address is as it is, what a subscriber may come back to, or what it would be given now")
                .query("subscriber_id", text(), "either this")
                .query("ip", text(), "or this")
                .query("space", text(), "address space")
                .query("pool_id", text(), "with subscriber_id: would it be given something there, by the owner's word?")
                .query("mac", text(), "with pool_id: as in an allocate; so are ip and the following")
                .query("duid", text(), "in hex")
                .query("iaid", whole(), "identity association")
                .query("prefix", whole(), "of a group's pools those of this length first")
                .json(200, "units and their states", message(ExplainResponse.getDescriptor()))
                .fails(Reason.INVALID_FIELD, Reason.NO_SUCH_POOL)
                .read();
    }

    private void records() {
        record("/api/v1/subscribers/{id}", RecordKind.SUBSCRIBER);
        record("/api/v1/subscribers/{id}/session", RecordKind.SESSION);
        record("/api/v1/devices/{id}", RecordKind.DEVICE);
        list("/api/v1/subscribers", RecordKind.SUBSCRIBER);
        list("/api/v1/sessions", RecordKind.SESSION);
        list("/api/v1/devices", RecordKind.DEVICE);
        on("GET /api/v1/conflicts", RECORDS, "listConflicts", "Writes that were overwritten by others at the same time")
                .query("limit", whole(), "at most so many")
                .json(200, "the newest first", ref("ConflictList"))
                .fails(Reason.INVALID_FIELD, Reason.NODE_STARTING, Reason.OVERLOADED);
    }

    private void record(String path, RecordKind kind) {
        String name = ApiSchemas.name(kind);
        on("GET " + path, RECORDS, "get" + name, "The " + kind.word() + " as this node knows it")
                .query("at_least", text(), "see at least the write that answered with this version")
                .json(200, "with its version, also in ETag", ref(name))
                .fails(
                        Reason.INVALID_FIELD,
                        Reason.NO_SUCH_RECORD,
                        Reason.STALE_READ,
                        Reason.NODE_STARTING,
                        Reason.OVERLOADED);
        on("PUT " + path, RECORDS, "put" + name, "Write it whole; any node takes it, whatever the others do")
                .header("If-Match", "the version that was read")
                .header("If-None-Match", "*: only if there is none")
                .takes(ref(name + "Body"))
                .json(201, "written, and new", ref(name))
                .json(200, "written", ref(name))
                .fails(Reason.VERSION_MISMATCH, Reason.NODE_STARTING, Reason.OVERLOADED, Reason.OUTCOME_UNKNOWN);
        on("DELETE " + path, RECORDS, "delete" + name, "Delete it")
                .header("If-Match", "the version that was read")
                .empty(204, "deleted; the version of that is in ETag")
                .fails(
                        Reason.INVALID_FIELD,
                        Reason.NO_SUCH_RECORD,
                        Reason.VERSION_MISMATCH,
                        Reason.NODE_STARTING,
                        Reason.OVERLOADED,
                        Reason.OUTCOME_UNKNOWN);
    }

    private void list(String path, RecordKind kind) {
        on("GET " + path, RECORDS, "list" + ApiSchemas.name(kind), "All, by id")
                .query("prefix", text(), "only ids that begin with it")
                .query("after", text(), "only ids after this one")
                .query("limit", whole(), "at most so many")
                .json(200, "the records", ref(ApiSchemas.name(kind) + "List"))
                .fails(Reason.INVALID_FIELD, Reason.NODE_STARTING, Reason.OVERLOADED);
    }
}
