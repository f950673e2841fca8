package io.nexus.server.rules.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.crdt.Position;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.radius.http.RadiusHttpTestBase;
import io.nexus.server.radius.http.RadiusLine;
import io.nexus.server.radius.http.UdpTransport;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.Role;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what operators and BNGs see of a pool that may have lost writes. Sessions report every minute. */
class PoolRepairHttpTest extends RadiusHttpTestBase {
    private HttpFixture.Answer repair(String pool, String action, long waitSeconds) {
        http.cluster.passSeconds(1);
        return http.post(
                "/api/v1/pools/" + pool + "/repair",
                "{\"action\":\"" + action + "\",\"wait_seconds\":" + waitSeconds + "}");
    }

    private JsonNode learning(String... headers) {
        return http.get("/api/v1/pools/v4", headers).json().path("learning");
    }

    private void submit(Command command) {
        http.cluster
                .router
                .submit(http.cluster.directory.byId("v4").segment(), command.hashCode(), command, Long.MAX_VALUE)
                .join();
    }

    @Test
    void progress_isShownUntilThePoolResumes() {
        http.send("PATCH", "/api/v1/pools/v4", "{\"ttl\":180}");
        RadiusLine ann = line("ann", 1).query("pool_id=v4").up();
        repair("v4", "learn", 0);
        assertThat(Instant.parse(learning().get("expected_end").asText()).getEpochSecond())
                .isEqualTo(http.cluster.clockMillis.get() / 1_000 + 120);
        assertThat(http.get("/api/v1/alerts").body()).contains("POOL_LEARNING", "1 of 1: bng-1 (192.0.2.1) is silent");
        String key = http.cluster.access.key(
                "tenant", Role.READER, new Limits(List.of("v4"), List.of(), List.of(), Grants.NONE, ""));
        assertThat(learning("Accept", "*/*", "Authorization", "Bearer " + key).toString())
                .contains("LEARNING")
                .doesNotContain("bng-1");

        pass(2, 60, ann);
        assertThat(learning().at("/awaited/0/percent").asInt()).isEqualTo(66);
        pass(1, 60, ann);
        assertThat(learning().get("phase").asText()).isEqualTo("AVOIDING");
        assertThat(http.get("/api/v1/alerts").body()).doesNotContain("POOL_LEARNING");
        repair("v4", "complete", 0);
        assertThat(learning().isMissingNode()).isTrue();
    }

    @Test
    void login_getsNoPartialAccept_whileOneOfItsPoolsLearns() {
        http.post("/api/v1/groups", "{\"id\":\"g\",\"pools\":[\"v4\"]}");
        http.send(
                "PUT",
                "/api/v1/isps/a",
                "{\"realm\":\"a.example\",\"pools\":[\"g\",\"pd\"],\"partial_login\":\"admit\"}");
        repair("v4", "learn", 0);
        RadiusLine ann = line("ann@a.example", 1).query("");

        assertThat(ann.access().status()).isEqualTo(503);
        http.radiusTransport = new UdpTransport(http)::post;
        assertThat(ann.access().text("reason")).isEqualTo("SEGMENT_RECOVERING");

        repair("v4", "resume", 0);
        assertThat(ann.up().leased()).containsExactly(true, true);
    }

    @Test
    void redial_waitsInARebuiltSegment_beforeThePoolIsToldOfTheLoss() {
        RadiusLine ann = line("ann", 1).query("pool_id=v4").up();
        int segment = http.cluster.directory.byId("v4").segment();
        submit(new Command.BeginIncarnation(
                new Incarnation(segment, 2, 7, Position.start(segment, 1, 1), List.of("n1"), true)));

        assertThat(ann.with(ID, "again").access().text("reason")).isEqualTo("SEGMENT_RECOVERING");
    }

    @Test
    void repeatedRestore_canOnlyProlongTheWait() {
        int instance = http.cluster.directory.byId("v4").instance();
        for (long waitMillis : List.of(0L, 60_000L, 1_000L)) {
            submit(new LearningCommand.Begin(instance, 7, waitMillis, 0, 0));
        }

        assertThat(http.cluster.directory.learning(instance).loss().waitMillis())
                .isEqualTo(60_000);
    }

    @Test
    void invalidRequests_areRefused() {
        assertThat(repair("v4", "forget", 0).text("field")).isEqualTo("action");
        assertThat(repair("v4", "resume", 1).text("field")).isEqualTo("wait_seconds");
        assertThat(repair("v4", "learn", Long.MAX_VALUE).text("field")).isEqualTo("wait_seconds");
        assertThat(repair("none", "learn", 0).status()).isEqualTo(404);
    }
}
