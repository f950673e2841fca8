package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The stable interface keeps what the newest release had, except for the {@link RemovedOption}s: see docs/operations/upgrade.md#compatibility. */
class StableSurfaceTest {
    /**
     * These parts describe stored data, which must stay readable from every release. For the other parts, the newest release
     * is enough: it was compared with its own predecessor, and only its nodes can be in one cluster with this version's.
     */
    private static final Set<String> STORED = Set.of("enums", "radius", "node-json", "backup-manifest");

    /** Only a cluster below feature level 4 sent these errors, and no caller breaks if an error stops occurring. */
    private static final Set<String> RETIRED_ERRORS = Set.of(
            "GET /api/v1/bngs 409 application/json: Error",
            "GET /api/v1/radius/report 409 application/json: Error",
            "POST /sync 409 application/json: Error");

    @TestFactory
    List<DynamicTest> everyPart_keepsWhatTheReleaseHad(@TempDir Path work) throws Exception {
        Map<String, Surface> current = SurfaceProbe.describe(Path.of("..", "scripts", "nexus"), work);
        List<DynamicTest> tests = new ArrayList<>();
        for (Fixtures release : Fixtures.all()) {
            for (String name : release.surfaces()) {
                if (STORED.contains(name) || release.equals(Fixtures.newest())) {
                    tests.add(dynamicTest(name + " of " + release, () -> {
                        Surface promised = promisedPart(name, Surface.read(release.surface(name)));
                        assertThat(promised.lines()).isNotEmpty();
                        assertThat(current).containsKey(name);
                        assertThat(current.get(name).breaksSince(promised)).isEmpty();
                    }));
                }
            }
        }
        assertThat(tests).isNotEmpty();
        tests.add(dynamicTest(
                "every exported label is declared",
                () -> assertThat(MetricSurface.undeclaredLabels(current.get("metrics")))
                        .isEmpty()));
        return tests;
    }

    private static Surface promisedPart(String name, Surface released) {
        return switch (name) {
            case "cli" -> RemovedOption.replaceAllIn(released);
            case "http" -> released.without(RETIRED_ERRORS::contains);
            default -> released;
        };
    }

    @Test
    void removedOptions_wereInTheNewestRelease_andAreInTheChangelog() throws IOException {
        Surface released = Surface.read(Fixtures.newest().surface("cli"));
        Surface current = CliSurface.commands();
        String changelog = Files.readString(Path.of("../docs/releases.md"));

        assertThat(RemovedOption.ALL)
                .allMatch(option -> option.isIn(released), "is in the newest release")
                .noneMatch(option -> option.isIn(current))
                .allMatch(option -> changelog.contains("`" + option.name() + "`"), "is in the changelog");
    }

    @Test
    void additionsAndDroppedRequirements_areCompatible() {
        Surface released = new Surface().require("allocate", "--pool");
        Surface current = new Surface().add("allocate").add("allocate --tag").require("upgrade", "--level");

        assertThat(current.breaksSince(released)).isEmpty();
    }

    @Test
    void removalsAndNewRequirements_areBreaks() {
        Surface released = new Surface().add("allocate").add("allocate --ttl");
        Surface current = new Surface().require("allocate", "--tag");

        assertThat(current.breaksSince(released))
                .containsExactly("removed or changed: allocate --ttl", "newly required: allocate requires --tag");
    }
}
