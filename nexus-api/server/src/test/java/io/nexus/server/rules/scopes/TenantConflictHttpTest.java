package io.nexus.server.rules.scopes;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import io.nexus.server.radius.http.RadiusLine;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shared BNG asks for, and then reports, an address of the tenant of pool v4 for another tenant's user. */
final class TenantConflictHttpTest {
    private final HttpFixture http = new HttpFixture();

    @AfterEach
    void close() {
        http.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stranger", "stranger@blue.example", "stranger@unknown.example"})
    void otherTenantsSession_isShownOnlyToTheOperator(String user) {
        List<String> paths = conflictWith(user);

        assertThat(paths).allSatisfy(path -> {
            assertThat(http.get(path).body()).as(path).contains("stranger");
            assertThat(asTenant(path)).as(path).doesNotContain("stranger", "02:aa:00:00:00:02");
        });
    }

    @Test
    void sessionOfTheTenantsRealm_isShown() {
        assertThat(conflictWith("stranger@red.example"))
                .filteredOn(path -> !path.endsWith("alerts"))
                .allSatisfy(path -> assertThat(asTenant(path)).as(path).contains("stranger"));
    }

    @Test
    void historyRangeWithoutAHolder_hidesTheReporterToo() {
        http.pool("v4", "10.0.0.0/24", "\"ttl\":180");
        http.cluster.passSeconds(600);
        Instant before = Instant.ofEpochMilli(http.cluster.clockMillis.get());
        http.cluster.passSeconds(60);
        String ip = new RadiusLine(http, "jane", 1).up().ip();
        new RadiusLine(http, "stranger", 2)
                .accounting("Interim-Update", "Framed-IP-Address", ip, "Acct-Session-Time", "300");
        String path = "/api/v1/history/" + ip + "?at=" + before;

        assertThat(http.get(path).body()).contains("stranger").doesNotContain("jane");
        assertThat(asTenant(path)).contains("(hidden)").doesNotContain("stranger");
    }

    /** Returns the paths that tell of the refusal or the conflict. */
    private List<String> conflictWith(String user) {
        http.pool("v4", "10.0.0.0/24", "\"ttl\":180");
        http.pool("blue", "10.1.0.0/24", "\"ttl\":180");
        http.send("PUT", "/api/v1/isps/red", "{\"realm\":\"red.example\",\"pools\":[\"v4\"]}");
        http.send("PUT", "/api/v1/isps/blue", "{\"realm\":\"blue.example\",\"pools\":[\"blue\"]}");
        String ip = new RadiusLine(http, "jane", 1).up().ip();
        RadiusLine other = new RadiusLine(http, user, 2)
                .query("pool_id=blue")
                .with("Acct-Session-Id", "stranger-id", "NAS-Port-Id", "stranger-port");
        assertThat(List.of(
                        other.access("reply:Framed-IP-Address", ip),
                        other.accounting("Start", "Framed-IP-Address", ip)))
                .allSatisfy(answer ->
                        assertThat(answer.body()).contains("ADDRESS_TAKEN").doesNotContain("jane", "S1"));
        http.cluster.passSeconds(10);
        return Stream.of("explain?ip=" + ip, "search?q=" + ip, "history/" + ip, "refusals", "alerts")
                .map(path -> "/api/v1/" + path)
                .toList();
    }

    private String asTenant(String path) {
        String key = http.cluster.access.key(
                "red", Role.READER, new Credential.Limits(List.of("v4"), List.of(), List.of(), Grants.NONE, ""));
        HttpFixture.Answer answer = http.get(path, "Authorization", "Bearer " + key);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }
}
