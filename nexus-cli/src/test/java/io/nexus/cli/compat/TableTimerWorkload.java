package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;

/**
 * Plays a RADIUS BNG whose session tables the table timer sends. Another lease of its pool ends, and no two tables follow, so
 * that address waits. The pool has no other free address, so a node that has lost the wait gives the address to a newcomer.
 */
final class TableTimerWorkload {
    private static final BngLine RUNNING = new BngLine("amy@timed.example", 7, 1);
    private static final String TABLE = "\"entries\":[{\"ip\":\"100.78.0.0\",\"subscriber_id\":\"amy@timed.example\"}]";
    private static final String NEWCOMER = "POST /allocate {\"subscriber_id\":\"new\",\"pool_id\":\"timed\"}";
    private static final String LAST_HOLDER = "{\"subscriber_id\":\"ben\",\"pool_id\":\"timed\"}";

    /** The requests that read both addresses. */
    static final List<String> READS = List.of("GET /api/v1/explain?ip=100.78.0.0", "GET /api/v1/explain?ip=100.78.0.1");

    /** Only the subscriber whom the wait names gets the address. */
    static final List<String> NEXT_WRITES = List.of(NEWCOMER, "POST /allocate " + LAST_HOLDER);

    private TableTimerWorkload() {}

    /** Opts the BNG in, and ends a lease. This belongs to the first part of the data, so that both backups have the opt-in. */
    static void write(Caller caller) throws IOException, InterruptedException {
        Workload.write(caller, """
                nexus pool create timed --cidr 100.78.0.0/29 --range 100.78.0.0-100.78.0.1 --all-addresses --policy lowest \
                --ttl LIFETIME --hold 0 --history LIFETIME
                nexus isp set timed --realm timed.example --pool timed
                """);
        caller.require(RUNNING.login("A1"));
        caller.require(RUNNING.report("Start", "A1", "100.78.0.0"));
        String listing = ListingCalls.begin(caller, "bng-7", "timed") + ",\"period_seconds\":86400";
        caller.require("RPC ApplyListing {" + listing + "," + TABLE + "}");
        caller.require("RPC ApplyListing {" + listing + ",\"step\":\"COUNT_TABLE\"}");
        caller.require("POST /allocate " + LAST_HOLDER);
        caller.require("POST /release " + LAST_HOLDER);
        assertThat(caller.send(NEWCOMER).body()).contains("POOL_EXHAUSTED");
    }
}
