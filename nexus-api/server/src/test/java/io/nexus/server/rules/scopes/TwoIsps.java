package io.nexus.server.rules.scopes;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.transport.grpc.GrpcServer;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.util.List;

/**
 * A node with the ISPs acme and rival. Both have an allocation for the subscriber ann. Every other name of rival
 * contains "rival", so that a test can search any response for it.
 */
public final class TwoIsps implements AutoCloseable {
    public final HttpFixture http = new HttpFixture();

    /** The key of a provisioner that is limited to the ISP acme. */
    public final String key =
            key("acme", Role.PROVISIONER, new Limits(List.of(), List.of(), List.of("acme"), Grants.NONE, ""));

    private final String operatorKey = key("operator", Role.ADMIN, Limits.NONE);

    public TwoIsps() {
        http.pool("acme-1", "10.1.0.0/24");
        http.pool("acme-2", "10.2.0.0/24");
        http.pool("rival-1", "10.9.0.0/24");
        http.pool("rival-2", "10.9.0.0/24", "\"space\":\"rival-space\"");
        write("POST", "groups", "{'id':'acme-all','pools':['acme-1','acme-2']}");
        write("POST", "groups", "{'id':'rival-all','pools':['rival-1']}");
        write("PUT", "isps/acme", "{'pools':['acme-all']}");
        write("PUT", "isps/rival", "{'pools':['rival-all','rival-2']}");
        for (String isp : List.of("acme", "rival")) {
            allocate("ann", isp + "-1");
            allocate(isp + "-bob", isp + "-2");
            write("PUT", "subscribers/" + isp + "-bob", "{'isp_id':'" + isp + "'}");
            write("PUT", "subscribers/" + isp + "-bob/session", "{'state':'up'}");
            write("PUT", "devices/" + isp + "-ont", "{'subscriber_id':'" + isp + "-bob'}");
        }
    }

    public String key(String name, Role role, Limits limits) {
        return http.cluster.access.key(name, role, limits);
    }

    void allocate(String subscriber, String pool) {
        assertThat(http.allocate(subscriber, pool).status()).isEqualTo(201);
    }

    /** Writes below /api/v1 as the operator. Single quotes in the body stand for double quotes. */
    public void write(String method, String path, String body) {
        Answer answer =
                http.send(method, "/api/v1/" + path, body.replace('\'', '"'), "Authorization", "Bearer " + operatorKey);
        assertThat(answer.status()).as(answer.body()).isBetween(200, 204);
    }

    /** Like {@link #write}, but with acme's key. Returns the status. */
    int writeAsAcme(String method, String path, String body) {
        return http.send(method, "/api/v1/" + path, body.replace('\'', '"'), "Authorization", "Bearer " + key)
                .status();
    }

    /** Opens a channel that sends acme's key. The caller shuts it down. */
    ManagedChannel channelTo(GrpcServer server) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + key);
        return Grpc.newChannelBuilderForAddress("127.0.0.1", server.port(), InsecureChannelCredentials.create())
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
    }

    public Answer get(String path) {
        return get(path, key);
    }

    public Answer get(String path, String apiKey) {
        return http.get(path, "Authorization", "Bearer " + apiKey, "Accept", "application/json");
    }

    @Override
    public void close() {
        http.close();
    }
}
