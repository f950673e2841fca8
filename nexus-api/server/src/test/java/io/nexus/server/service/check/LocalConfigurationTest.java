package io.nexus.server.service.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.access.Scope;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks that a change to a pool visits only the ISPs that use the pool. */
final class LocalConfigurationTest {
    private final HttpFixture http = new HttpFixture();

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void routesOfAPool_areThoseOfItsIsps_afterEachChangeOfTheCatalogue() {
        http.pool("a", "10.0.0.0/24");
        http.pool("b", "10.0.1.0/24");
        write("POST", "groups", "{\"id\":\"g\",\"pools\":[\"a\"]}");
        write("PUT", "isps/direct", "{\"pools\":[\"a\"]}");
        write("PUT", "isps/grouped", "{\"pools\":[\"g\"]}");
        write("PUT", "isps/other", "{\"pools\":[\"b\"]}");

        assertThat(ispsOf("a")).containsExactly("direct", "grouped");
        assertThat(ispsOf("g")).containsExactly("grouped");

        write("PUT", "groups/g", "{\"pools\":[\"b\"]}");
        write("PUT", "isps/other", "{\"pools\":[\"a\"]}");
        assertThat(http.delete("/api/v1/isps/direct").status()).isLessThan(300);

        assertThat(ispsOf("a")).containsExactly("other");
        assertThat(ispsOf("b")).containsExactly("grouped");
    }

    private void write(String method, String path, String body) {
        HttpFixture.Answer answer = http.send(method, "/api/v1/" + path, body);
        assertThat(answer.status()).as(answer.body()).isLessThan(300);
    }

    private List<String> ispsOf(String poolOrGroupId) {
        return http.cluster
                .contexts
                .create(Scope.ALL, LocalCluster.deadlineNanos())
                .configuration()
                .routesOf(Set.of(), Set.of(poolOrGroupId))
                .map(LoginRoute::name)
                .toList();
    }
}
