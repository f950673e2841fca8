package io.nexus.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which process a pid file stands for. An idle process takes the place of node n1. */
class NodeProcessTest {
    @TempDir
    Path dir;

    private ProcessHandle process;

    @BeforeEach
    void start() {
        NodeProcess node = node("n1");
        node.start();
        process = node.handle().orElseThrow();
    }

    @AfterEach
    void kill() {
        process.destroyForcibly();
    }

    @Test
    void stop_sparesAnotherNodeThatHasReusedTheProcessId() throws IOException {
        Files.copy(
                dir.resolve("n1/pid"), Files.createDirectory(dir.resolve("n2")).resolve("pid"));

        assertThat(node("n2").running()).isFalse();
        node("n2").stop();

        assertThat(process.isAlive()).isTrue();
    }

    @Test
    void laterCommand_findsTheNodeThroughALinkAndWithoutItsLog() throws IOException {
        Files.createSymbolicLink(dir.resolve("link"), dir.resolve("n1"));
        Files.delete(node("n1").log());

        assertThat(node("link").handle()).contains(process);
    }

    private NodeProcess node(String name) {
        return new NodeProcess(name, dir.resolve(name), List.of("tail", "-F", "nexus"), Map.of(), "", "");
    }
}
