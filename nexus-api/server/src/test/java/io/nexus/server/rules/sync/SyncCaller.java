package io.nexus.server.rules.sync;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.TablePage;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.access.Scope;
import java.util.List;

/** One process of a BNG that calls the sync service directly. */
public record SyncCaller(LocalCluster cluster, String gateway, String process, Scope scope) {
    public SyncCaller(LocalCluster cluster, String gateway, String process) {
        this(cluster, gateway, process, Scope.ALL);
    }

    public SyncGatewayResponse call() {
        return send(SyncGatewayRequest.newBuilder());
    }

    SyncGatewayResponse send(TablePage.Builder page) {
        return send(SyncGatewayRequest.newBuilder().setTable(page));
    }

    private SyncGatewayResponse send(SyncGatewayRequest.Builder request) {
        return cluster.sync
                .sync(
                        request.setGatewayId(gateway).setProcessId(process).build(),
                        cluster.contexts.create(scope, LocalCluster.deadlineNanos()))
                .join();
    }

    /** Returns the empty first page of a new table. */
    TablePage.Builder newTable() {
        cluster.passSeconds(1);
        return TablePage.newBuilder().setToken(call().getTableToken());
    }

    public SyncGatewayResponse list(Allocation... sessions) {
        return send(newTable().setLast(true).addAllSessions(List.of(sessions)));
    }

    void keepCalling(int seconds) {
        for (int passed = 0; passed < seconds; passed += 10) {
            cluster.passSeconds(10);
            call();
        }
    }
}
