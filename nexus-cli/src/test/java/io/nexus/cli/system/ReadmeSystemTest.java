package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tour commands of the README and the tutorial work when run in order. */
@Tag("release")
class ReadmeSystemTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();

    @Test
    void tour_works(@TempDir Path dir) throws IOException, InterruptedException {
        Path log = dir.resolve("tour.log");
        String script = "set -e\n"
                + "trap 'kill %1; wait %1 || true' EXIT\n"
                + "export NEXUS_DATA_DIR=" + dir.resolve("data") + "\n"
                + String.join("\n", tour("README.md")) + "\n"
                + String.join("\n", tour("docs/getting-started.md"));
        Process bash = new ProcessBuilder("bash", "-c", script)
                .directory(ROOT.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        boolean ended = bash.waitFor(5, TimeUnit.MINUTES);
        if (!ended) {
            bash.destroy();
        }
        String output = Files.readString(log);
        assertThat(ended).as(output).isTrue();
        assertThat(bash.exitValue()).as(output).isZero();
        assertThat(output)
                .contains("100.64.0.2", "2001:db8:", "jane@isp.example", "nexus_allocations_total")
                .doesNotContain("error:");
    }

    /** The lines of the block that is marked as the tour. */
    private static List<String> tour(String page) throws IOException {
        List<String> lines = Files.readAllLines(ROOT.resolve(page));
        int start = lines.indexOf("```sh tour") + 1;
        int end = start + lines.subList(start, lines.size()).indexOf("```");
        assertThat(start).as(page + " has a tour").isPositive();
        return lines.subList(start, end);
    }
}
