package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The current code opens what a release stored, and answers as that release did. */
@Timeout(value = 5, unit = TimeUnit.MINUTES) // a recorded watch would wait forever for a missing change
class ReleasedDataTest {
    @TempDir
    Path work;

    static List<Fixtures> releases() {
        return Fixtures.all();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void dataDirectoryOfAKilledNode_opensWhole(Fixtures release) throws Exception {
        Path data = work.resolve("data");
        Path backup = work.resolve("backup");
        Archive.unpack(release.dataArchive(), data);
        JsonNode releasedIdentity = read(data.resolve("node.json"));
        try (EmbeddedNode node = EmbeddedNode.single(data)) {
            if (release.hasLevel3()) {
                node.awaitUnconfirmedClock();
            }
            assertSameAnswers(node, release.answers("data"));
            if (release.hasLevel3()) {
                assertConfirmingTheClockEndsNoLease(node);
            }
            node.caller().requireCommand("nexus backup", backup);
        }
        // The release refuses a field that it does not know, and the operator may still roll back to it.
        assertSameFields(data.resolve("node.json"), release.surface("node-json"));
        assertSameFields(backup.resolve("manifest.json"), release.surface("backup-manifest"));
        assertSameValues(read(data.resolve("node.json")), releasedIdentity, "/format", "/plan/formatVersion");
        assertSameValues(
                read(backup.resolve("manifest.json")),
                read(release.backup("full").resolve("manifest.json")),
                "/format",
                "/featureLevel");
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
            assertSameAnswers(node, release.answers("export"));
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
            List<String> differences = new ArrayList<>(Answers.differences(node.caller(), release.answers(backup)));
            // From level 3 on, login B6 does not get the address of a Stop that did not name it.
            if (!release.hasLevel3() && differences.removeIf(difference -> difference.contains("\"B6\""))) {
                assertThat(node.caller()
                                .send("GET /api/v1/explain?ip=100.68.0.0")
                                .body())
                        .contains("UNPROVEN_STOP");
            }
            assertThat(differences).isEmpty();
            node.caller().require("nexus verify");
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
