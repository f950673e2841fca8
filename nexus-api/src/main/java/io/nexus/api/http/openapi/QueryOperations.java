package io.nexus.api.http.openapi;

import static io.nexus.api.http.openapi.Schemas.oneOf;
import static io.nexus.api.http.openapi.Schemas.ref;
import static io.nexus.api.http.openapi.Schemas.text;
import static io.nexus.api.http.openapi.Schemas.whole;

import io.nexus.api.v1.ReleaseGatewayResponse;
import io.nexus.statemachine.model.Reason;
import java.util.Map;

/** Many allocations at once, for {@link ApiOperations}. */
final class QueryOperations {
    static final String JSON_LINES = "application/x-ndjson";
    static final String LINES =
            "one allocation a line; the last line has error and reason if they could not be read to the end";

    static final String CSV = "text/csv";
    static final String TABLE = "the same after a line of names; the last line begins with error if there are more";
    static final String FORMATS = "jsonl or csv: all of them, one a line; missing: as the header Accept says";

    private static final String ALLOCATIONS = "allocations";

    private final Schemas schemas;
    private final Map<String, Operation> all;

    QueryOperations(Schemas schemas, Map<String, Operation> all) {
        this.schemas = schemas;
        this.all = all;
    }

    void add() {
        list(
                "GET /api/v1/pools/{id}/allocations",
                new Operation(
                        ALLOCATIONS, "listAllocationsOfPool", "What is allocated in a pool; all filters must fit"));
        list(
                "GET /api/v1/allocations",
                new Operation(ALLOCATIONS, "listAllocations", "What is allocated; all filters must fit")
                        .query("pool_id", text(), "only in this pool"));
        all.put(
                "POST /api/v1/gateways/{gateway}/release",
                new Operation(ALLOCATIONS, "releaseGateway", "Release everything that was given through a gateway")
                        .mayTake(ref("ReleaseGatewayBody"))
                        .json(200, "how many, in which pools", schemas.message(ReleaseGatewayResponse.getDescriptor()))
                        .fails(Reason.NO_SUCH_POOL, Reason.POOL_SEALED, Reason.REQUEST_ID_REUSED)
                        .deduplicated());
    }

    private void list(String route, Operation operation) {
        all.put(
                route,
                operation
                        .query("gateway_id", text(), "only what was given through it")
                        .query("circuit_id", text(), "only what was given on it")
                        .query("within", text(), "like 90s, 30m, 12h, 7d: only what ends by then unless it is renewed")
                        .query("page_size", whole(), "1 to 1000, default 100")
                        .query("page_token", text(), "of the page before, with the same filters")
                        .query("format", oneOf("json", "jsonl", "csv"), FORMATS)
                        .freshness()
                        .json(200, "a page, which may be short though there is a next one", ref("AllocationPage"))
                        .text(200, "with format=jsonl: " + LINES, JSON_LINES)
                        .text(200, "with format=csv: " + TABLE, CSV)
                        .fails(Reason.INVALID_FIELD, Reason.NO_SUCH_POOL)
                        .read());
    }
}
