package io.nexus.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.common.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodesDirectoryTest {
    @TempDir
    Path dir;

    @Test
    void directoryThatWasThere_keepsWhatIsNotOfTheNodes() throws IOException {
        Path letters = Files.writeString(dir.resolve("letters.txt"), "dear Anna");
        Path other = Files.createDirectory(dir.resolve("n3"));
        NodesDirectory nodes = NodesDirectory.prepare(dir, 2);
        run(nodes);
        nodes.remove();
        assertThat(dir).isDirectoryNotContaining("glob:**/n[12]");
        assertThat(letters).hasContent("dear Anna");
        assertThat(other).exists();
    }

    @Test
    void emptyDirectoryThatWasThere_stays() throws IOException {
        NodesDirectory nodes = NodesDirectory.prepare(dir, 2);
        run(nodes);
        nodes.remove();
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void newDirectory_goesAgain_unlessSomebodyUsesIt() throws IOException {
        NodesDirectory fresh = NodesDirectory.prepare(dir.resolve("fresh"), 2);
        run(fresh);
        fresh.remove();
        assertThat(fresh.path()).doesNotExist();
        NodesDirectory used = NodesDirectory.prepare(dir.resolve("used"), 2);
        Path note = Files.writeString(used.path().resolve("note"), "mine");
        used.remove();
        assertThat(note).exists();
    }

    @Test
    void dataOfAnyNode_isLeftAlone() throws IOException {
        Files.createDirectory(dir.resolve("n2"));
        assertThatThrownBy(() -> NodesDirectory.prepare(dir, 2))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("already contains a node's data");
    }

    private static void run(NodesDirectory nodes) throws IOException {
        for (String name : new String[] {"n1", "n2"}) {
            Files.createDirectories(nodes.path().resolve(name).resolve("data"));
            Files.writeString(nodes.path().resolve(name).resolve("nexus.log"), "started");
        }
    }
}
