package io.nexus.cli.compat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.nexus.api.v1.WatchRequest;
import io.nexus.api.v1.WatchResponse;
import io.nexus.api.v1.WatchServiceGrpc;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Builds requests with tokens that a release has issued, as a client would send them after an upgrade. */
final class TokenRequests {
    private static final String LISTING = "GET /api/v1/allocations?pool_id=ppp&gateway_id=bng-3&page_size=1";
    private static final String WATCHED_POOL = "spare";
    private static final String WATCHED_SUBSCRIBER = "zoe";
    private static final String WATCHED_PREFIX = "/nexus/devices";

    private TokenRequests() {}

    /**
     * Obtains the tokens of a session table and of a session listing, a consistency token, a page token and a resume token.
     * No write may follow, because a node that restarts resumes a watch only from its last position.
     */
    static List<String> issue(Caller caller, NodePorts ports, SyncWorkload bngs)
            throws IOException, InterruptedException {
        String lastPage = bngs.openTable(caller);
        String listing = ListingCalls.begin(caller, "bng-2", "listed");
        String write = caller.require("POST /allocate {\"subscriber_id\":\"yan\",\"pool_id\":\"spare\"}");
        return List.of(
                "GET /lookup?subscriber_id=yan&token=" + field(write, "token"),
                LISTING + "&page_token=" + field(caller.require(LISTING), "next_page_token"),
                "POST /allocate {\"subscriber_id\":\"" + WATCHED_SUBSCRIBER + "\",\"pool_id\":\"" + WATCHED_POOL
                        + "\"}",
                "nexus watch -o json --count 1 --pool %s --subscriber %s --prefix %s --since=%s"
                        .formatted(WATCHED_POOL, WATCHED_SUBSCRIBER, WATCHED_PREFIX, resumeToken(ports)),
                lastPage,
                "GET /lookup?subscriber_id=hob&owner=true",
                "RPC CompareListing {" + listing + ",\"step\":\"COMPARE\"," + Workload.LISTED_SESSIONS + "}");
    }

    private static String field(String json, String name) throws IOException {
        return new ObjectMapper().readTree(json).required(name).asText();
    }

    private static String resumeToken(NodePorts ports) {
        ManagedChannel channel = Grpc.newChannelBuilder(ports.grpc(), InsecureChannelCredentials.create())
                .build();
        try {
            Iterator<WatchResponse> events = WatchServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(30, TimeUnit.SECONDS)
                    .watch(WatchRequest.newBuilder()
                            .addPools(WATCHED_POOL)
                            .addSubscribers(WATCHED_SUBSCRIBER)
                            .addPrefixes(WATCHED_PREFIX)
                            .build());
            String token = "";
            while (token.isEmpty()) {
                token = events.next().getResumeToken();
            }
            return token;
        } finally {
            channel.shutdownNow();
        }
    }
}
