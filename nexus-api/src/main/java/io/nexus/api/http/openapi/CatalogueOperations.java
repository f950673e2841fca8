package io.nexus.api.http.openapi;

import static io.nexus.api.http.openapi.Schemas.ref;

import io.nexus.statemachine.model.Reason;
import java.util.Map;

/** Pool groups and ISP configurations, for {@link ApiOperations}. */
final class CatalogueOperations {
    private static final String GROUPS = "groups";
    private static final String ISPS = "isps";
    private static final String IF_MATCH = "the revision that was read";

    private final Map<String, Operation> all;

    CatalogueOperations(Map<String, Operation> all) {
        this.all = all;
    }

    void add() {
        groups();
        isps();
    }

    private Operation on(String route, String tag, String id, String summary) {
        Operation operation = new Operation(tag, id, summary);
        all.put(route, operation);
        return operation;
    }

    private void groups() {
        on("GET /api/v1/groups", GROUPS, "listGroups", "All pool groups as this node knows them, by id")
                .freshness()
                .json(200, "the groups", ref("GroupList"))
                .read();
        on("POST /api/v1/groups", GROUPS, "createGroup", "Make pools serve together: where one is full, the next")
                .takes(ref("GroupBody"))
                .json(201, "created", ref("GroupV1"))
                .json(200, "it exists already, with these pools", ref("GroupV1"))
                .fails(Reason.NO_SUCH_POOL, Reason.POOL_SEALED, Reason.POOL_EXISTS, Reason.POOL_EXHAUSTED)
                .deduplicated();
        on("GET /api/v1/groups/{id}", GROUPS, "getGroup", "One group")
                .freshness()
                .json(200, "the group", ref("GroupV1"))
                .fails(Reason.INVALID_FIELD, Reason.NO_SUCH_POOL)
                .decided();
        on("PUT /api/v1/groups/{id}", GROUPS, "updateGroup", "Give a group that exists another list of pools")
                .header("If-Match", IF_MATCH)
                .takes(ref("GroupChange"))
                .json(200, "the group as it is now", ref("GroupV1"))
                .fails(Reason.NO_SUCH_POOL, Reason.POOL_SEALED, Reason.VERSION_MISMATCH)
                .deduplicated();
        on(
                        "DELETE /api/v1/groups/{id}",
                        GROUPS,
                        "deleteGroup",
                        "Delete a group that no ISP names; nobody loses anything")
                .empty(204, "it is gone")
                .fails(Reason.INVALID_FIELD, Reason.NO_SUCH_POOL, Reason.POOL_IN_USE)
                .deduplicated();
    }

    private void isps() {
        on("GET /api/v1/isps", ISPS, "listIsps", "All ISP configurations as this node knows them, by id")
                .freshness()
                .json(200, "the configurations", ref("IspList"))
                .read();
        on("GET /api/v1/isps/{id}", ISPS, "getIsp", "One ISP configuration")
                .freshness()
                .json(200, "the configuration", ref("FoundIsp"))
                .fails(Reason.INVALID_FIELD, Reason.NO_SUCH_RECORD)
                .decided();
        on("PUT /api/v1/isps/{id}", ISPS, "putIsp", "Write it whole")
                .header("If-Match", IF_MATCH)
                .header("If-None-Match", "*: only if there is none")
                .takes(ref("IspBody"))
                .json(201, "written, and new", ref("IspV1"))
                .json(200, "written", ref("IspV1"))
                .fails(
                        Reason.NO_SUCH_POOL,
                        Reason.POOL_SEALED,
                        Reason.REALM_TAKEN,
                        Reason.VERSION_MISMATCH,
                        Reason.POOL_EXHAUSTED)
                .deduplicated();
        on("DELETE /api/v1/isps/{id}", ISPS, "deleteIsp", "Delete it; again there is nothing to do")
                .header("If-Match", IF_MATCH)
                .empty(204, "it is gone")
                .fails(Reason.INVALID_FIELD, Reason.VERSION_MISMATCH)
                .deduplicated();
    }
}
