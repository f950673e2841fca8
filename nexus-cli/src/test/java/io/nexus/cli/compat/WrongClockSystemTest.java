package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Starts a node with its clock a year ahead. The operator corrects the clock, or confirms it by mistake and repairs the log. */
@Tag("release")
class WrongClockSystemTest {
    private static final Duration YEAR = Duration.ofDays(365);
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path work;

    @Test
    void clockAYearAhead_deletesNoHistory_andALogThatIsAheadCanBeRestored() throws Exception {
        String ofAnn;
        try (ShiftedNode node = start("data", Duration.ZERO)) {
            node.caller().require("POST /api/v1/pools {\"id\":\"p\",\"cidr\":\"100.64.0.0/24\"}");
            node.caller().require("nexus isp set isp --realm isp --pool p");
            ofAnn = assertHistoryAndExpiryWork(node.caller(), new BngLine("ann@isp", 1, 1));
        }
        try (ShiftedNode node = start("data", YEAR)) {
            Caller caller = node.caller();
            assertHistoryAndExpiryWork(caller, new BngLine("bob@isp", 1, 2));
            assertThat(caller.require("GET /api/v1/alerts")).contains("CLOCK_UNCONFIRMED");
            assertThat(caller.command("nexus clock confirm 2001-01-01").errorOutput())
                    .contains("correct them first");
            assertThat(history(caller, ofAnn)).contains("ann", "MISDATED");
        }
        BngLine eve = new BngLine("eve@isp", 1, 5);
        String ofEve;
        try (ShiftedNode node = start("data", Duration.ZERO)) {
            Caller caller = node.caller();
            assertThat(history(caller, ofAnn)).contains("ann");
            assertHistoryAndExpiryWork(caller, new BngLine("cat@isp", 1, 3));
            assertThat(caller.require("GET /api/v1/alerts")).doesNotContain("CLOCK_UNCONFIRMED", "LOG_AHEAD");

            LocalDate wrongDate = LocalDate.now(ZoneOffset.UTC).plusYears(1);
            node.clock()
                    .jump(Duration.between(
                            Instant.now(), wrongDate.atTime(12, 0).toInstant(ZoneOffset.UTC)));
            assertThat(caller.require("nexus clock confirm " + wrongDate)).contains("moved forward");
            await("the log has stepped").atMost(LIMIT).until(() -> {
                caller.require("POST /allocate {\"pool_id\":\"p\",\"subscriber_id\":\"probe\",\"ttl_seconds\":60}");
                return caller.require("GET /api/v1/allocations/probe").contains(wrongDate.toString());
            });
            ofEve = connect(caller, eve);
        }
        try (ShiftedNode node = start("data", Duration.ZERO)) {
            Caller caller = node.caller();
            assertHistoryAndExpiryWork(caller, new BngLine("dan@isp", 1, 4));
            assertThat(caller.require("GET /api/v1/alerts")).contains("LOG_AHEAD");
            assertThat(caller.command("nexus doctor").body()).contains("The log is");
            caller.requireCommand("nexus backup", work.resolve("backup"));
        }
        try (ShiftedNode node = start("restored", Duration.ZERO)) {
            Caller caller = node.caller();
            Caller.Reply restore =
                    caller.command("nexus restore --conflicts", work.resolve("conflicts.csv"), work.resolve("backup"));
            assertThat(restore.body())
                    .contains("Restored 1 pool")
                    .as("skipped history of the future")
                    .contains("dan@isp");
            assertThat(caller.require("GET /api/v1/alerts")).doesNotContain("LOG_AHEAD");
            JsonNode lease = new ObjectMapper().readTree(caller.require("GET /api/v1/allocations/eve@isp"));
            assertThat(Instant.parse(lease.findValue("expires_at").asText()))
                    .isBefore(Instant.now().plus(Duration.ofDays(7)));
            caller.require(eve.report("Interim-Update", eve.user(), ofEve));
            caller.require(eve.report("Stop", eve.user(), ofEve));
            awaitEnd(caller, eve.user());
            assertThat(history(caller, ofEve)).contains(eve.user());
            caller.require("nexus verify");
        }
    }

    private ShiftedNode start(String directory, Duration clockError) throws IOException {
        return new ShiftedNode(
                Path.of(System.getProperty("nexus.launcher")),
                work.resolve(directory),
                NodePorts.free(),
                Instant.now().plus(clockError));
    }

    /** Lets a short lease expire during a session of the line, and returns the session's address. */
    private static String assertHistoryAndExpiryWork(Caller caller, BngLine line) throws Exception {
        String address = connect(caller, line);
        caller.require("POST /allocate {\"pool_id\":\"p\",\"subscriber_id\":\"short\",\"ttl_seconds\":1}");
        awaitEnd(caller, "short");
        caller.require(line.report("Stop", line.user(), address));
        awaitEnd(caller, line.user());
        assertThat(history(caller, address)).contains(line.user());
        return address;
    }

    private static String connect(Caller caller, BngLine line) throws Exception {
        String reply = caller.require(line.login(line.user()));
        Matcher address = Pattern.compile("100\\.64\\.0\\.\\d+").matcher(reply);
        assertThat(address.find()).as(reply).isTrue();
        caller.require(line.report("Start", line.user(), address.group()));
        return address.group();
    }

    private static void awaitEnd(Caller caller, String subscriber) {
        await("the lease of " + subscriber + " has ended")
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .until(() ->
                        caller.send("GET /api/v1/allocations/" + subscriber).status() == 404);
    }

    private static String history(Caller caller, String address) throws Exception {
        return caller.require("GET /api/v1/history/" + address + "?from=2020-01-01T00:00:00Z&to=2090-01-01T00:00:00Z");
    }
}
