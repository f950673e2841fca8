package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;

/**
 * Plays a BNG that synchronizes and lists a session outside its pool. The pool then grows over that session's address, so the
 * gained addresses wait for the BNG's next table. A node that has lost the wait gives the session's address to a newcomer.
 */
final class PoolGrowthWorkload {
    private static final String BNG = "\"gateway_id\":\"west\",\"process_id\":\"process-of-west\"";
    private static final String CALL = "POST /sync {" + BNG + "}";

    private static final String TABLE = """
            POST /sync {%s,"table":{"token":"%s","number":0,"last":true,"sessions":[\
            {"subscriber_id":"cleo","pool_id":"grown","ip":"100.79.0.0","generation":1},\
            {"subscriber_id":"dora","pool_id":"grown","ip":"100.79.0.5","generation":1}]}}""".formatted(BNG, Caller.LATEST_TABLE_TOKEN);

    private static final String NEWCOMER =
            "POST /allocate {\"subscriber_id\":\"new\",\"pool_id\":\"grown\",\"ip\":\"100.79.0.5\"}";

    /** The newcomer is refused, and the awaited table then gives the session its lease. */
    static final List<String> NEXT_WRITES = List.of(NEWCOMER, CALL, TABLE, "GET /api/v1/allocations?pool_id=grown");

    private PoolGrowthWorkload() {}

    static void write(Caller caller) throws IOException, InterruptedException {
        Workload.write(caller, """
                nexus pool create grown --cidr 100.79.0.0/30 --all-addresses --policy lowest --ttl 3600 TERMS
                %1$s
                POST /allocate {"subscriber_id":"cleo","pool_id":"grown","gateway_id":"west","synchronizes":true}
                %1$s
                %2$s
                nexus pool update grown --cidr 100.79.0.0/29
                """.formatted(CALL, TABLE));
        assertThat(caller.send(NEWCOMER).status()).isNotEqualTo(200);
    }
}
