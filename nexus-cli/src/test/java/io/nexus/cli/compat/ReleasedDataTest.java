package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The current code opens what a release stored, and answers as that release did.
 *
 * <p>Below level 5, the test expects {@code UPGRADE_NOT_FINALIZED} for a write. It then makes a backup, finalizes, and compares all
 * answers.
 *
 * <p>From level 4, the data includes two BNGs that synchronize, and the addresses that a run of {@code nexus bng sync} has protected. The
 * BNGs have filled their pool, so a build that loses a claim is caught when it gives that address to a new subscriber. The upload of one
 * BNG's session table is still unfinished, and the test completes it with the table token that the release issued. From level 5, the data
 * also includes a RADIUS BNG that sends tables, an address that waits for those tables, a pool that has grown over a listed session, and
 * a learning pool that waits for lost leases.
 *
 * <p>For the fixtures up to level 2, the test confirms the real time first, so the short-lived state has ended when it compares the
 * answers. From level 3, it confirms the time only afterwards. The leases of a BNG that synchronizes appear in the answers on every date,
 * because after a restore Nexus counts the BNG's silence from zero. An export gives those leases seven days, so they have always expired
 * by the time the test imports it.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES) // a recorded watch would wait forever for a missing change
class ReleasedDataTest {
    private static final String WRITE = "POST /allocate {\"subscriber_id\":\"upgraded\",\"pool_id\":\"spare\"}";

    @TempDir
    Path work;

    static List<Fixtures> releases() {
        return Fixtures.all();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void dataDirectoryOfAKilledNode_opensWhole(Fixtures release) throws Exception {
        Archive.unpack(release.dataArchive(), work.resolve("data"));
        try (EmbeddedNode node = EmbeddedNode.single(work.resolve("data"))) {
            Caller caller = node.caller();
            if (release.isServed()) {
                node.awaitUnconfirmedClock();
                assertThat(Answers.differences(caller, Answers.beforeFirstWrite(release.answers("data"))))
                        .isEmpty();
            } else {
                assertThat(Answers.differences(caller, ChangedAnswers.beforeFinalizing(release)))
                        .isEmpty();
                assertWriteIsRefused(caller);
            }
            caller.require("nexus verify");
            assertBackupHasTheReleasedLevel(caller, release);

            caller.require("nexus upgrade finalize");

            assertSameAnswersAtTheirTime(node, release);
            caller.require("nexus verify");
            assertThat(caller.require(WRITE)).contains("100.65.0.");
        }
    }

    /** Until the upgrade is finalized, the operator may roll back to the newest release, which refuses a field that it does not know. */
    @Test
    void newestRelease_isServedInItsOwnFormats_beforeFinalizing() throws Exception {
        Fixtures release = Fixtures.newest();
        Path data = work.resolve("data");
        Archive.unpack(release.dataArchive(), data);
        JsonNode releasedIdentity = read(data.resolve("node.json"));
        try (EmbeddedNode node = EmbeddedNode.single(data)) {
            node.awaitUnconfirmedClock();
            assertSameAnswers(node, release.answers("data"));
            assertBackupHasTheReleasedLevel(node.caller(), release);
        }
        assertSameFields(data.resolve("node.json"), release.surface("node-json"));
        assertSameFields(work.resolve("backup/manifest.json"), release.surface("backup-manifest"));
        assertSameValues(read(data.resolve("node.json")), releasedIdentity, "/format", "/plan/formatVersion");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void fullBackup_isRestored(Fixtures release) throws Exception {
        restore(release, "full");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void incrementalBackup_isRestored(Fixtures release) throws Exception {
        restore(release, "incremental");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void export_isImported(Fixtures release) throws Exception {
        try (EmbeddedNode node = EmbeddedNode.single(work.resolve("data"))) {
            node.caller().requireCommand("nexus import --apply", release.export());
            // An import creates new pools, and from level 6 on a new pool's segment depends on the pools that exist.
            assertThat(Answers.differences(node.caller(), release.answers("export")))
                    .allMatch(difference ->
                            difference.contains("].segment was ") || ChangedAnswers.isSkippedGeneration(difference));
            node.caller().require("nexus verify");
        }
    }

    private void restore(Fixtures release, String backup) throws Exception {
        try (EmbeddedNode node = EmbeddedNode.single(work.resolve("data"))) {
            node.caller()
                    .requireCommand("nexus restore --conflicts", work.resolve("conflicts.csv"), release.backup(backup));
            if (release.hasLevel3()) {
                // A suspicion that runs out while its pool learns leaves no hold, so the order of the two matters.
                Answers.awaitSuspects(node.caller(), release.answers(backup));
            }
            node.caller().resumeAllPools();
            // A suspicion that has run out since the backup counts until the next round of expiry.
            Answers.awaitPools(node.caller(), release.answers(backup));
            assertThat(ChangedAnswers.unintendedDifferences(node.caller(), release, backup))
                    .isEmpty();
            node.caller().require("nexus verify");
        }
    }

    private static void assertWriteIsRefused(Caller caller) throws Exception {
        Caller.Reply reply = caller.send(WRITE);

        assertThat(reply.status()).isEqualTo(503);
        assertThat(reply.body()).contains("UPGRADE_NOT_FINALIZED", "nexus upgrade finalize");
        assertThat(caller.send("GET /writable").status()).isEqualTo(503);
        assertThat(caller.require("GET /api/v1/alerts")).contains("UPGRADE_NOT_FINALIZED");
    }

    private void assertBackupHasTheReleasedLevel(Caller caller, Fixtures release) throws IOException {
        caller.requireCommand("nexus backup", work.resolve("backup"));
        assertSameValues(
                read(work.resolve("backup/manifest.json")),
                read(release.backup("full").resolve("manifest.json")),
                "/format",
                "/featureLevel");
    }

    /** The node continues from the time of its old log, as the releases do from level 3 on. The earlier ones answered at the wall time. */
    private static void assertSameAnswersAtTheirTime(EmbeddedNode node, Fixtures release) throws Exception {
        node.awaitUnconfirmedClock();
        if (!release.hasLevel3()) {
            assertConfirmingTheClockEndsNoLease(node);
        }
        assertThat(ChangedAnswers.unintendedDifferences(node.caller(), release, "data"))
                .isEmpty();
        if (release.hasLevel3()) {
            assertConfirmingTheClockEndsNoLease(node);
        }
    }

    private static void assertSameAnswers(EmbeddedNode node, Path answers) throws Exception {
        assertThat(Answers.differences(node.caller(), answers)).isEmpty();
        node.caller().require("nexus verify");
    }

    private static void assertConfirmingTheClockEndsNoLease(EmbeddedNode node) throws Exception {
        List<String> before = allocatedAddresses(node);
        node.confirmClock();
        node.caller().require("nexus verify");
        assertThat(allocatedAddresses(node)).isNotEmpty().isEqualTo(before);
    }

    private static List<String> allocatedAddresses(EmbeddedNode node) throws Exception {
        return new ObjectMapper()
                .readTree(node.caller().require("GET /api/v1/allocations"))
                .findValuesAsText("ip");
    }

    private static JsonNode read(Path file) throws IOException {
        return new ObjectMapper().readTree(file.toFile());
    }

    private static void assertSameValues(JsonNode current, JsonNode released, String... pointers) {
        for (String pointer : pointers) {
            assertThat(current.at(pointer).asText())
                    .as(pointer)
                    .isEqualTo(released.at(pointer).asText());
        }
    }

    private static void assertSameFields(Path file, Path released) throws IOException {
        assertThat(JsonFileSurface.of(file).lines())
                .as("fields of %s", file.getFileName())
                .isEqualTo(Surface.read(released).lines());
    }
}
