package io.nexus.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.config.ConfigLoader.Loaded;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DataDirectoryChoiceTest {
    @TempDir
    Path dir;

    private final Map<String, String> environment = new HashMap<>();
    private Path state;
    private Path named;

    @BeforeEach
    void runUnderSystemd() throws IOException {
        state = Files.createDirectory(dir.resolve("state"));
        named = dir.resolve("named");
        environment.put("STATE_DIRECTORY", state + ":" + dir.resolve("second"));
    }

    @Test
    void default_isTheFirstStateDirectory() throws IOException {
        assertUses(ConfigLoader.load(null, environment, "host"), state);
        assertUses(load(Path.of("./nexus-data")), state);
    }

    @Test
    void file_winsOverAnEmptyStateDirectory() throws IOException {
        assertUses(load(named), named);
        addEntry(named, "node.json");
        assertUses(load(named), named);
    }

    @ParameterizedTest
    @ValueSource(strings = {"node.json", "join", "raft", "store"})
    void dataInTheStateDirectory_isKeptWithAWarning(String entry) throws IOException {
        addEntry(state, entry);
        Loaded loaded = load(named);
        assertThat(loaded.config().node().dataDir()).isEqualTo(state);
        assertThat(loaded.warnings()).singleElement().asString().contains("keeps using its data in " + state);
    }

    @Test
    void dataInBoth_isRefusedUntilTheVariableDecides() throws IOException {
        addEntry(state, "node.json");
        addEntry(named, "node.json");
        assertThat(load(named).errors()).singleElement().asString().contains(named + " and", "Set NEXUS_DATA_DIR");
        environment.put("NEXUS_DATA_DIR", named.toString());
        assertUses(load(named), named);
    }

    @Test
    void linkToTheStateDirectory_isNoConflict() throws IOException {
        addEntry(state, "node.json");
        Files.createSymbolicLink(named, state);
        assertUses(load(named), named);
    }

    @Test
    void directoryThatCannotBeCreated_isRefusedWithTheRemedy() throws IOException {
        Files.createFile(named);
        assertThat(load(named.resolve("data")).errors())
                .singleElement()
                .asString()
                .contains("ReadWritePaths=");
    }

    @Test
    void variableThatOverridesTheFile_isReported() throws IOException {
        environment.put("NEXUS_DATA_DIR", state.toString());
        Loaded loaded = load(named);
        assertThat(loaded.config().node().dataDir()).isEqualTo(state);
        assertThat(loaded.warnings())
                .containsExactly("NEXUS_DATA_DIR=" + state + " overrides node.data_dir, which is " + named + " in "
                        + dir.resolve("config.yaml") + ".");
    }

    private Loaded load(Path dataDir) throws IOException {
        Path file = Files.writeString(dir.resolve("config.yaml"), "node:\n  data_dir: " + dataDir + "\n");
        return ConfigLoader.load(file, environment, "host");
    }

    private static void addEntry(Path directory, String name) throws IOException {
        Files.createFile(Files.createDirectories(directory).resolve(name));
    }

    private static void assertUses(Loaded loaded, Path expected) {
        assertThat(loaded.errors()).isEmpty();
        assertThat(loaded.warnings()).isEmpty();
        assertThat(loaded.config().node().dataDir()).isEqualTo(expected);
    }
}
