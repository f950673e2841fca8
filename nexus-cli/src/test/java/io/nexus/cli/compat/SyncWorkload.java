package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Plays two BNGs that synchronize, and builds the requests that show what a node has kept of them. They fill their pool, so
 * a node that has lost one of their claims gives that address to a newcomer. The pool's lease time is one hour, so a lease
 * that has got a deadline shows in the answers too.
 */
final class SyncWorkload {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String POOL = "synced";
    private static final int ADDRESSES = 8;
    private static final String NORTH = "north";
    private static final String SOUTH = "south";

    /** The sessions that run on each BNG after the second part. */
    private static final List<String> AT_NORTH = List.of("abe", "bea", "cal", "dan", "ivy");

    private static final List<String> AT_SOUTH = List.of("eli", "bea", "flo", "gil");

    /** Each BNG's session table, by subscriber. */
    private final Map<String, Map<String, JsonNode>> sessions = Map.of(NORTH, new HashMap<>(), SOUTH, new HashMap<>());

    /** Gives both BNGs leases without a deadline, and a complete table. */
    void writeFirstPart(Caller caller) throws IOException, InterruptedException {
        Workload.write(
                caller,
                "nexus pool create synced --cidr 100.76.0.0/29 --all-addresses --policy lowest --ttl 3600 TERMS");
        caller.require(call(NORTH));
        caller.require(call(SOUTH));
        for (String subscriber : AT_NORTH) {
            connect(caller, NORTH, subscriber);
        }
        connect(caller, SOUTH, "eli");
        sendTable(caller, NORTH, AT_NORTH);
        sendTable(caller, SOUTH, List.of("eli"));
    }

    /** Adds a move, a conflict, a lease that only a table has named, and two orders of an operator. */
    void writeSecondPart(Caller caller) throws IOException, InterruptedException {
        caller.require(call(NORTH));
        caller.require(call(SOUTH));
        connect(caller, SOUTH, "bea");
        startWithoutLease("flo", sessions.get(NORTH).get("cal").required("ip").asText());
        startWithoutLease("gil", "100.76.0.7");
        assertThat(sendTable(caller, SOUTH, AT_SOUTH)).contains("CONFLICT");
        caller.require("nexus disconnect dan");
        caller.require("DELETE /api/v1/allocations/ivy");
        assertThat(sendTable(caller, NORTH, AT_NORTH)).contains("MOVED", "OPERATOR");
        // The release of this session gets lost, so the table that is open at the end lacks it.
        connect(caller, NORTH, "hob");
    }

    /**
     * Sends the first page of a table, and returns the request with its last page. A node takes that page only if it accepts
     * the token and still has the first page.
     */
    String openTable(Caller caller) throws IOException, InterruptedException {
        String token = JSON.readTree(caller.require(call(NORTH)))
                .required("table_token")
                .asText();
        caller.require(page(NORTH, token, 0, false, AT_NORTH.subList(0, 2)));
        return page(NORTH, token, 1, true, AT_NORTH.subList(2, AT_NORTH.size()));
    }

    /** Returns the requests that read each address, before a table can restore a lease that was lost. */
    static List<String> questionsBeforeTables() {
        List<String> questions = new ArrayList<>();
        for (int host = 0; host < ADDRESSES; host++) {
            questions.add("GET /api/v1/explain?ip=100.76.0." + host);
        }
        return questions;
    }

    /** Returns the requests with which a newcomer asks for an address, and each BNG sends its table and gets its orders. */
    List<String> questionsWithTables() {
        return List.of(
                "POST /allocate {\"subscriber_id\":\"new\",\"pool_id\":\"synced\"}",
                call(NORTH),
                page(NORTH, Caller.LATEST_TABLE_TOKEN, 0, true, AT_NORTH),
                call(SOUTH),
                page(SOUTH, Caller.LATEST_TABLE_TOKEN, 0, true, AT_SOUTH),
                "GET /api/v1/allocations?pool_id=synced");
    }

    private void connect(Caller caller, String bng, String subscriber) throws IOException, InterruptedException {
        ObjectNode request = JSON.createObjectNode()
                .put("subscriber_id", subscriber)
                .put("pool_id", POOL)
                .put("gateway_id", bng)
                .put("synchronizes", true);
        JsonNode allocation =
                JSON.readTree(caller.require("POST /allocate " + request)).required("allocation");
        sessions.get(bng)
                .put(subscriber, ((ObjectNode) allocation).retain("subscriber_id", "pool_id", "ip", "generation"));
    }

    private void startWithoutLease(String subscriber, String ip) {
        sessions.get(SOUTH)
                .put(
                        subscriber,
                        JSON.createObjectNode()
                                .put("subscriber_id", subscriber)
                                .put("pool_id", POOL)
                                .put("ip", ip)
                                .put("generation", 1));
    }

    private String sendTable(Caller caller, String bng, List<String> subscribers)
            throws IOException, InterruptedException {
        caller.require(call(bng));
        return caller.require(page(bng, Caller.LATEST_TABLE_TOKEN, 0, true, subscribers));
    }

    private static String call(String bng) {
        return "POST /sync " + body(bng);
    }

    private String page(String bng, String token, int number, boolean isLast, List<String> subscribers) {
        ObjectNode body = body(bng);
        ArrayNode listed = body.putObject("table")
                .put("token", token)
                .put("number", number)
                .put("last", isLast)
                .putArray("sessions");
        subscribers.forEach(subscriber -> listed.add(sessions.get(bng).get(subscriber)));
        return "POST /sync " + body;
    }

    private static ObjectNode body(String bng) {
        return JSON.createObjectNode().put("gateway_id", bng).put("process_id", "process-of-" + bng);
    }
}
