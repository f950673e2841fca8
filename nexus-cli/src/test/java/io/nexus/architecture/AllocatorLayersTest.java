package io.nexus.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the sources, because the compiler inlines constants and ArchUnit then misses the dependency. */
class AllocatorLayersTest {
    private static final Path ALLOCATOR =
            Path.of("../nexus-statemachine/src/main/java/io/nexus/statemachine/allocator");
    private static final Path RADIUS_SERVICE = Path.of("../nexus-api/server/src/main/java/io/nexus/server/radius");

    /** Each package may use only itself and those before it. The last is the allocator's own. */
    private static final List<String> LAYERS =
            List.of("session", "replay", "index", "state", "select", "lease", "recovery", "sync", "radius", "");

    private static final Pattern LAYER_USE = Pattern.compile("statemachine\\.allocator\\.([a-z]*)");

    /** A level's constant or class, a comparison of a level, or a test for the guard row that level 2 added. */
    private static final Pattern LEVEL_TEST = Pattern.compile(String.join(
            "|",
            "\\b(Feature|SessionRule)Level\\.",
            "\\.Level\\d",
            "[lL]evel(\\(\\))?\\s+([<>]|[!=]=)",
            "\\s([<>]=?|[!=]=)\\s[\\w.()]*[lL]evel\\b",
            "switch \\(.*[lL]evel\\b",
            "guard\\(\\)\\.row\\(\\) [!=]= null"));

    /** A read of the stored loss, either directly or through a variable of the type LostWrites. */
    private static final Pattern RAW_LOSS_READ =
            Pattern.compile("(?s)lostWrites\\(\\)\\s*\\.(row|endedMillis)\\(|LostWrites::(row|endedMillis)"
                    + "|LostWrites (\\w+)\\b.*\\b\\3\\s*\\.(row|endedMillis)\\(");

    @Test
    void allocatorPackages_useOnlyLowerLayers() throws IOException {
        for (Path file : sources(ALLOCATOR)) {
            String layer = ALLOCATOR.relativize(file.getParent()).toString();
            assertThat(LAYERS).as("the layer of %s", file).contains(layer);
            assertThat(LAYER_USE.matcher(code(file)).results().map(use -> use.group(1)))
                    .as("the layers that %s uses", file)
                    .isSubsetOf(LAYERS.subList(0, LAYERS.indexOf(layer) + 1));
        }
    }

    @Test
    void rootPackage_hasOnlyTheEntryPointAndItsCollaborators() throws IOException {
        assertThat(sources(ALLOCATOR))
                .filteredOn(file -> file.getParent().equals(ALLOCATOR))
                .extracting(AllocatorLayersTest::name)
                .containsExactlyInAnyOrder(
                        "SegmentEngine", "BatchDispatcher", "SegmentDeduplicator", "LeaseHold", "package-info");
    }

    /**
     * ExpiryGuard stores the segment's level. SegmentEngine tells the leader whether that level must be raised, which
     * decides what the leader proposes, and not how a command is applied.
     */
    @Test
    void allocator_leavesTheLevelToTheRules() throws IOException {
        assertThat(levelTesters(ALLOCATOR)).containsExactlyInAnyOrder("ExpiryGuard", "SegmentEngine");
    }

    /** LoginPlan and SessionReports stamp a login or report with the level of its rules, and LoginNumbers keeps the stored numbers of level 1. */
    @Test
    void radiusService_leavesTheLevelToTheRules() throws IOException {
        assertThat(levelTesters(RADIUS_SERVICE))
                .containsExactlyInAnyOrder("LoginPlan", "SessionReports", "LoginNumbers");
    }

    /** A comparison with the time of a repair does not say what it means, and is easily off by one. */
    @Test
    void packagesOtherThanRecovery_askLostWritesOnlyNamedQuestions() throws IOException {
        for (Path file : sources(ALLOCATOR)) {
            if (!name(file.getParent()).equals("recovery") && !name(file).equals("LostWrites")) {
                assertThat(RAW_LOSS_READ.matcher(code(file)).find())
                        .as("%s calls row() or endedMillis() of LostWrites", file)
                        .isFalse();
            }
        }
    }

    @Test
    void rawLossRead_isFoundInEachSpelling() {
        assertThat(List.of(
                        "pool.lostWrites() .row()",
                        "LostWrites::endedMillis",
                        "LostWrites loss = pool.lostWrites(); return loss.endedMillis();"))
                .allMatch(RAW_LOSS_READ.asPredicate());
    }

    @Test
    void levelTest_isFoundInEachSpelling() {
        assertThat(List.of(
                        "FeatureLevel.LEVEL_3",
                        "login.featureLevel() >= 3",
                        "level == 1",
                        "3 <= report.requiredFeatureLevel()",
                        "switch (level) {",
                        "import replay.Level2LoginRules;",
                        "transaction.guard().row() != null"))
                .allMatch(LEVEL_TEST.asPredicate());
    }

    private static List<String> levelTesters(Path root) throws IOException {
        List<String> names = new ArrayList<>();
        for (Path file : sources(root)) {
            if (!name(file.getParent()).equals("replay")
                    && LEVEL_TEST.matcher(code(file)).find()) {
                names.add(name(file));
            }
        }
        return names;
    }

    private static List<Path> sources(Path root) throws IOException {
        try (Stream<Path> tree = Files.walk(root)) {
            return tree.filter(Files::isRegularFile).toList();
        }
    }

    private static String code(Path file) throws IOException {
        return Files.readString(file).replaceAll("(?s)/\\*.*?\\*/|//[^\n]*", "");
    }

    private static String name(Path file) {
        return file.getFileName().toString().replace(".java", "");
    }
}
