package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The current code opens what a release stored, and answers as that release did. */
class ReleasedDataTest {
    @TempDir
    Path work;

    static List<Fixtures> releases() throws IOException {
        return Fixtures.all();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void dataDirectoryOfAKilledNode_opensWhole(Fixtures release) throws Exception {
        Path data = work.resolve("data");
        Path backup = work.resolve("backup");
        Archive.unpack(release.dataArchive(), data);
        try (EmbeddedNode node = new EmbeddedNode(data)) {
            assertSameAnswers(node, release.answers("data"));
            node.caller().requireCommand("nexus backup", backup);
        }
        // The release refuses a field that it does not know, and the operator may still roll back to it.
        assertSameFields(data.resolve("node.json"), release.surface("node-json"));
        assertSameFields(backup.resolve("manifest.json"), release.surface("backup-manifest"));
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
        try (EmbeddedNode node = new EmbeddedNode(work.resolve("data"))) {
            node.caller().requireCommand("nexus import --apply", release.export());
            assertSameAnswers(node, release.answers("export"));
        }
    }

    private void restore(Fixtures release, String backup) throws Exception {
        try (EmbeddedNode node = new EmbeddedNode(work.resolve("data"))) {
            node.caller()
                    .requireCommand("nexus restore --conflicts", work.resolve("conflicts.csv"), release.backup(backup));
            assertSameAnswers(node, release.answers(backup));
        }
    }

    private static void assertSameAnswers(EmbeddedNode node, Path answers) throws Exception {
        assertThat(Answers.differences(node.caller(), answers)).isEmpty();
        node.caller().require("nexus verify");
    }

    private static void assertSameFields(Path file, Path released) throws IOException {
        assertThat(JsonFileSurface.of(file).lines())
                .as("fields of %s", file.getFileName())
                .isEqualTo(Surface.read(released).lines());
    }
}
