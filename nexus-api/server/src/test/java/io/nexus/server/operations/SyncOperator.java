package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.TablePage;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Plays BNGs that synchronize, and reads what their operator sees over HTTP. */
final class SyncOperator implements AutoCloseable {
    final HttpFixture http = new HttpFixture();
    private final Map<String, String> keys = new HashMap<>();

    /** A BNG with a gateway id and the scope of its key. */
    public final class Caller {
        private final String id;
        private final Scope scope;

        private Caller(String id, Scope scope) {
            this.id = id;
            this.scope = scope;
        }

        SyncGatewayResponse call() {
            return send(request());
        }

        /** Lets time pass first, because a table speaks only for what preceded its token. */
        void sendTable(Allocation... sessions) {
            pass(1);
            send(request()
                    .setTable(TablePage.newBuilder()
                            .setToken(call().getTableToken())
                            .setLast(true)
                            .addAllSessions(List.of(sessions))));
        }

        private SyncGatewayRequest.Builder request() {
            return SyncGatewayRequest.newBuilder().setGatewayId(id).setProcessId("process");
        }

        private SyncGatewayResponse send(SyncGatewayRequest.Builder request) {
            CallContext context = http.cluster.contexts.create(scope, LocalCluster.deadlineNanos());
            return http.cluster.sync.sync(request.build(), context).join();
        }
    }

    /** Returns a BNG whose key has these pools or groups, or no scope if there are none. */
    Caller bng(String id, String... pools) {
        LocalCluster cluster = http.cluster;
        return new Caller(
                id, Scope.of(limits(pools), cluster.directory, cluster.catalogueDirectory.catalogueDirectory()));
    }

    private static Limits limits(String... pools) {
        return new Limits(List.of(pools), List.of(), List.of(), Grants.NONE, "");
    }

    static Allocation session(String subscriber, String pool, String ip) {
        return Allocation.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .setIp(ip)
                .build();
    }

    /** Advances with a leader's ticks, because a segment takes a long pause for an outage. The BNGs call every ten seconds. */
    void pass(int seconds, Caller... calling) {
        for (int i = 1; i <= seconds; i++) {
            http.cluster.passSeconds(1);
            for (int segment = 1; segment <= LocalCluster.SEGMENTS; segment++) {
                http.cluster
                        .router
                        .submit(segment, 0, new Command.Tick(), LocalCluster.deadlineNanos())
                        .join();
            }
            if (i % 10 == 0) {
                List.of(calling).forEach(Caller::call);
            }
        }
    }

    List<String> alertKinds() {
        http.cluster.bngMonitor.check();
        return http.get("/api/v1/alerts").json().findValuesAsText("kind");
    }

    /** Returns the only alert of this kind as JSON text. */
    String alert(String kind) {
        assertThat(alertKinds()).containsOnlyOnce(kind);
        return http.get("/api/v1/alerts").json().findParents("kind").stream()
                .filter(alert -> alert.get("kind").asText().equals(kind))
                .findFirst()
                .orElseThrow()
                .toString();
    }

    String get(String path) {
        return http.get("/api/v1/" + path).body();
    }

    /** Reads with a credential that has only this pool. */
    String getAsTenant(String pool, String path) {
        String key = keys.computeIfAbsent(pool, name -> http.cluster.access.key(name, Role.READER, limits(name)));
        return http.get("/api/v1/" + path, "Authorization", "Bearer " + key).body();
    }

    String post(String path, String json) {
        return http.post("/api/v1/" + path, json.replace('\'', '"')).body();
    }

    @Override
    public void close() {
        http.close();
    }
}
