package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the manual's procedures. The <em>scenario</em> {@code src/test/manual/daily/full-pool.sh} sets up what
 * {@code docs/daily/full-pool.md} assumes, and follows that page's named blocks. Each command of a named {@code console} block must
 * run and print what the page shows. {@code -Dnexus.pages=PATTERN} selects pages, and {@code target/manual} gets the transcripts.
 */
@Tag("release")
class ManualSystemTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final Path SCENARIOS = ROOT.resolve("nexus-cli/src/test/manual");
    private static final Pattern NAMED_BLOCK = Pattern.compile("(?ms)^( *)```(\\w+) (\\S+)\n(.*?)^\\1```$");

    static List<String> pages() throws IOException {
        try (Stream<Path> files = Files.walk(SCENARIOS)) {
            return files.map(file -> SCENARIOS.relativize(file).toString())
                    .filter(name -> name.endsWith(".sh") && !name.startsWith("lib/"))
                    .map(name -> name.replaceFirst("\\.sh$", ""))
                    .filter(Pattern.compile(System.getProperty("nexus.pages", ""))
                            .asPredicate())
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void commands_printWhatThePageShows(String page, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir)
            throws IOException, InterruptedException {
        Map<Path, ConsoleExample> examples = writeBlocks(page, Files.createDirectory(dir.resolve("blocks")));
        assertThat(examples).as("named console blocks of %s", page).isNotEmpty();

        SoftAssertions checks = new SoftAssertions();
        checks.assertThat(runScenario(page, dir))
                .as("exit code in %s: %s", dir, Files.readString(dir.resolve("scenario.log")))
                .isZero();
        StringBuilder transcript = new StringBuilder();
        for (Map.Entry<Path, ConsoleExample> entry : examples.entrySet()) {
            ConsoleExample example = entry.getValue();
            boolean hasRun = Files.exists(entry.getKey());
            String output = hasRun ? Files.readString(entry.getKey()) : "(not run)\n";
            boolean matches = hasRun && example.matches(output);
            transcript
                    .append(matches ? "$ " : "DIFFERS $ ")
                    .append(example.command())
                    .append('\n')
                    .append(output);
            checks.assertThat(matches)
                    .withFailMessage("%s printed:%n%s", example.command(), output)
                    .isTrue();
        }
        Files.writeString(
                Files.createDirectories(Path.of("target/manual")).resolve(page.replace('/', '-') + ".txt"), transcript);
        checks.assertAll();
    }

    /** Writes each named block to a file, a {@code console} block as a script. Returns the examples by their output files. */
    private static Map<Path, ConsoleExample> writeBlocks(String page, Path blocks) throws IOException {
        Map<Path, ConsoleExample> examples = new LinkedHashMap<>();
        String markdown = Files.readString(ROOT.resolve(page.equals("README") ? "README.md" : "docs/" + page + ".md"));
        for (MatchResult block : NAMED_BLOCK.matcher(markdown).results().toList()) {
            String text = block.group(4).indent(-block.group(1).length());
            if (block.group(2).equals("console")) {
                StringBuilder script = new StringBuilder();
                for (ConsoleExample example : ConsoleExample.parse(text)) {
                    Path output = blocks.resolve(examples.size() + ".out");
                    examples.put(output, example);
                    // A page may show an error, so only a command without documented output must succeed.
                    script.append("{ %s\n} >'%s' 2>&1%s\n"
                            .formatted(
                                    example.command(), output, example.output().isBlank() ? "" : " || true"));
                }
                text = script.toString();
            }
            Files.writeString(blocks.resolve(block.group(3)), text);
        }
        return examples;
    }

    /** The network namespace frees the default ports, and the PID namespace ends all processes with the scenario. */
    private static int runScenario(String page, Path dir) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                        "unshare",
                        "--net",
                        "--pid",
                        "--mount-proc",
                        "--kill-child",
                        "bash",
                        "-c",
                        "source \"$1/lib/scenario.sh\"; source \"$1/$2.sh\"",
                        "scenario",
                        SCENARIOS.toString(),
                        page)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("scenario.log").toFile());
        builder.environment().put("ROOT", ROOT.toString());
        Process scenario = builder.start();
        scenario.getOutputStream().close();
        if (!scenario.waitFor(5, TimeUnit.MINUTES)) {
            scenario.destroyForcibly();
        }
        return scenario.waitFor();
    }
}
