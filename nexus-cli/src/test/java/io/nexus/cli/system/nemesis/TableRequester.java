package io.nexus.cli.system.nemesis;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.BngStatus;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.ListBngsResponse;
import io.nexus.api.v1.RequestTableRequest;
import java.util.HashMap;
import java.util.Map;

/**
 * Asks BNGs for their tables as an operator would, and counts the tables that the cluster reports as complete. By itself, the
 * cluster asks only every 15 minutes, so hardly any table would meet a fault. One thread at a time.
 */
final class TableRequester {
    private final NexusClient admin;
    private final GatewayHistory history;
    private final Map<String, Long> latestTableMillisByBng = new HashMap<>();

    TableRequester(NexusClient admin, GatewayHistory history) {
        this.admin = admin;
        this.history = history;
    }

    /** Returns the name under which the history counts the complete tables of this BNG. */
    static String tablesOf(String bng) {
        return "complete tables of " + bng;
    }

    /** Makes the BNG send its table. During a fault any of the calls may fail, and the table is then not counted. */
    void requestTable(SyncingBng bng) {
        RequestTableRequest request =
                RequestTableRequest.newBuilder().setGatewayId(bng.id()).build();
        Outcome.of(admin.ask(BngServiceGrpc.getRequestTableMethod(), request)).join();
        bng.synchronize();
        countIfNewTable(bng.id());
    }

    private void countIfNewTable(String bng) {
        Outcome<ListBngsResponse> listing = Outcome.of(admin.listBngs(
                        ListBngsRequest.newBuilder().setNameOrAddress(bng).build()))
                .join();
        if (listing instanceof Outcome.Success) {
            for (BngStatus status : listing.value().getBngsList()) {
                long tableMillis = status.getSync().getLastTableMs();
                if (tableMillis > latestTableMillisByBng.getOrDefault(bng, 0L)) {
                    latestTableMillisByBng.put(bng, tableMillis);
                    history.count(tablesOf(bng));
                }
            }
        }
    }
}
