package io.nexus.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Every test belongs to the gate ({@code .ci/run}), the release run or the soak, and the gate's inputs are the same each time. */
final class TestSelectionTest {
    private static final Path ROOT = Path.of("..");
    private static final String RELEASE_TAG = "@Tag\\(\"release\"\\)";
    private static final Map<Path, String> SOURCES = new HashMap<>();

    @BeforeAll
    static void readTestSources() throws IOException {
        for (String module : List.of(
                "nexus-crdt",
                "nexus-statemachine",
                "nexus-api",
                "nexus-api/cluster",
                "nexus-api/server",
                "nexus-cli")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/test/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    SOURCES.put(file, Files.readString(file));
                }
            }
        }
        SOURCES.keySet().removeIf(file -> file.endsWith("TestSelectionTest.java"));
    }

    @Test
    void classWithTests_hasANameThatMavenRuns() {
        List<String> inherited = classesMatching("^(public )?(abstract class|interface) ");

        assertThat(classesMatching("^ +@(Test|ParameterizedTest|TestFactory|RepeatedTest|ArchTest)\\b"))
                .isNotEmpty()
                .allMatch(name -> name.matches(".*(Test|Properties)") || inherited.contains(name));
    }

    @Test
    void testThatTheGateLeavesOut_isInAStageOfTheReleaseRunOrTheSoak() throws IOException {
        assertThat(classesMatching(RELEASE_TAG)).isNotEmpty().isSubsetOf(wordsOfTheLongRuns());
    }

    /** The stage {@code seeds} selects every {@code *Properties} class by a pattern, and runs no system test. */
    @Test
    void seededTest_getsAFreshSeedInTheReleaseRunOrTheSoak() throws IOException {
        assertThat(classesMatching("\\b(BaseSeed|Seeds|Seeded|RandomPackets)[.(]|extends InstallContract"))
                .filteredOn(name -> name.endsWith("Test") && !name.endsWith("SystemTest"))
                .as("tests that belong in the list `seeded` of .ci/long-runs.sh")
                .isNotEmpty()
                .isSubsetOf(wordsOfTheLongRuns());
    }

    @Test
    void testOfAnInvariant_isInTheGate() {
        assertThat(ROOT.resolve("docs/development/invariants.md"))
                .content()
                .doesNotContain(classesMatching("^" + RELEASE_TAG).stream()
                        .map(name -> "`" + name)
                        .toList());
    }

    @Test
    void noTest_drawsItsOwnSeed() {
        assertThat(classesMatching(
                        "new (Splittable)?Random\\(\\)|(Random\\(|\"seed\", |[sS]eed = )System\\.(nano|current)Time"))
                .as("tests that should use BaseSeed")
                .isEmpty();
    }

    private static List<String> wordsOfTheLongRuns() throws IOException {
        List<String> words = new ArrayList<>();
        for (String script : List.of(".ci/release", ".ci/soak", ".ci/long-runs.sh")) {
            words.addAll(List.of(Files.readString(ROOT.resolve(script)).split("\\W+", -1)));
        }
        return words;
    }

    private static List<String> classesMatching(String regex) {
        Pattern pattern = Pattern.compile(regex, Pattern.MULTILINE);
        return SOURCES.entrySet().stream()
                .filter(source -> pattern.matcher(source.getValue()).find())
                .map(source -> source.getKey().getFileName().toString().replace(".java", ""))
                .toList();
    }
}
