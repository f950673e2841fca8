package io.nexus.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.api.v1.Isp;
import io.nexus.api.v1.JoinRequest;
import io.nexus.api.v1.PutIspRequest;
import io.nexus.cluster.common.ApiKeys;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.access.AuditLog.Category;
import io.nexus.server.config.SecurityConfig;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Role;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
    private final Meters meters = new Meters(MetricNames.base());

    @TempDir
    Path dir;

    private AuditLog open(Path file, long fileBytes) throws IOException {
        return AuditLog.open(
                new SecurityConfig.AuditLog(file, fileBytes, 2),
                "n1",
                () -> Instant.parse("2030-01-01T00:00:00.123456Z"),
                meters);
    }

    private static AuditEvent event(String id) {
        return new AuditEvent("ops", "admin", "192.0.2.1", "POST /api/v1/pools", AuditEvent.OK, "", Map.of("id", id));
    }

    @Test
    void line_staysOneLineWithoutKeys_whateverTheClientSent() throws IOException {
        Path file = dir.resolve("logs/audit.log");
        String key = ApiKeys.generate();
        try (AuditLog log = open(file, 1 << 20)) {
            log.record(Category.OPERATION, () -> event("a\"\n{" + key + " ö" + "x".repeat(5_000)));
        }
        List<String> lines = Files.readAllLines(file);
        assertThat(lines).hasSize(1);
        JsonNode line = new ObjectMapper().readTree(lines.get(0));
        assertThat(line.get("time").asText()).isEqualTo("2030-01-01T00:00:00.123Z");
        assertThat(line.at("/request/id").asText())
                .startsWith("a\"\n{nxk_REDACTED ö")
                .hasSizeLessThan(600);
    }

    @Test
    void rotation_keepsTheNewestLinesInOrder() throws IOException {
        Path file = dir.resolve("audit.log");
        try (AuditLog log = open(file, 1)) {
            Stream.of("a", "b", "c", "d").forEach(id -> log.record(Category.OPERATION, () -> event(id)));
        }
        assertThat(dir.toFile().list())
                .containsExactlyInAnyOrder("audit.log", "audit.log.1", "audit.log.2", "audit.log.anonymous");
        assertThat(dir.resolve("audit.log.2")).content().contains("\"id\":\"b\"");
        assertThat(file).content().contains("\"id\":\"d\"");
    }

    @Test
    void floodOfRefusals_isCounted_andDoesNotDisplaceChanges() throws IOException {
        Path file = dir.resolve("audit.log");
        try (AuditLog log = open(file, 1 << 24)) {
            for (int i = 0; i < 20_000; i++) {
                log.record(Category.REFUSAL, () -> event("refused"));
            }
            log.record(Category.OPERATION, () -> event("change"));
        }
        List<String> lines = Files.readAllLines(file);
        long reported = 0;
        for (String line : lines) {
            reported += new ObjectMapper().readTree(line).path("dropped_before").asLong();
        }
        assertThat(lines.get(lines.size() - 1)).contains("change");
        assertThat(reported)
                .isPositive()
                .isEqualTo(20_001 - lines.size())
                .isEqualTo(meters.counter(MetricNames.AUDIT_LOG_DROPPED).getCount());
    }

    @Test
    void refusalsOfCallersWithoutAValidCredential_displaceNoOtherLine() throws IOException {
        Path file = dir.resolve("audit.log");
        TestAccess stored = new TestAccess();
        String reader = stored.key("noc", Role.READER, Credential.Limits.NONE);
        String revoked = stored.key("former", Role.ADMIN, Credential.Limits.NONE);
        stored.revoke("former");
        try (AuditLog log = open(file, 1_000)) {
            AccessControl access = stored.control(SecurityConfig.Authentication.REQUIRE, List.of(), log);
            log.record(Category.OPERATION, () -> event("change"));
            for (int i = 0; i < 1_000; i++) {
                Stream.of(null, ApiKeys.generate(), revoked).forEach(key -> createPoolAndFail(access, key));
            }
            createPoolAndFail(access, reader);
        }
        assertThat(Files.readAllLines(file))
                .satisfiesExactly(
                        line -> assertThat(line).contains("change"),
                        line -> assertThat(line).contains("noc", "PERMISSION_DENIED"));
        assertThat(dir.toFile().list())
                .containsExactlyInAnyOrder("audit.log", "audit.log.anonymous", "audit.log.anonymous.1");
        assertThat(dir.resolve("audit.log.anonymous")).content().contains("UNAUTHENTICATED");
    }

    private static void createPoolAndFail(AccessControl access, String key) {
        AccessControl.Admission admission = access.admit(
                "POST /api/v1/pools",
                new TestAccess.Request(InetAddress.getLoopbackAddress(), "localhost", false, key));
        admission.finish(admission.refusal().reason().name(), Map::of);
    }

    @Test
    void writeError_isAWarning_untilAWriteSucceeds() throws IOException {
        Path file = dir.resolve("audit.log");
        try (AuditLog log = open(file, 1 << 20)) {
            Files.delete(file);
            Files.createDirectory(file);
            assertThatThrownBy(() -> open(file, 1)).hasMessageContaining("security.audit_log");
            log.record(Category.OPERATION, () -> event("lost"));
            await().until(() -> log.warning().isPresent());

            Files.delete(file);
            log.record(Category.OPERATION, () -> event("kept"));
            await().until(() -> log.warning().isEmpty());
        }
        assertThat(file).content().contains("kept", "\"dropped_before\":1");
    }

    @Test
    void details_holdOnlyListedFields() {
        assertThat(new AuditDetails()
                        .add(JoinRequest.newBuilder()
                                .setName("n4")
                                .setToken("secret")
                                .build())
                        .toMap())
                .isEqualTo(Map.of("name", "n4"));
        Isp isp = Isp.newBuilder()
                .setId("acme")
                .addPools("a")
                .addPools("b")
                .putRadiusAttributes("name", "secret")
                .build();
        assertThat(new AuditDetails()
                        .add(PutIspRequest.newBuilder().setIsp(isp).build())
                        .toMap())
                .isEqualTo(Map.of("id", "acme", "pools", "a,b"));
    }
}
