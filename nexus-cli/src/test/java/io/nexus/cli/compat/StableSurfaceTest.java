package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The stable interface may grow, but keeps everything that a release had: see docs/reference/compatibility.md. */
class StableSurfaceTest {
    @TestFactory
    List<DynamicTest> everyPart_keepsWhatTheReleaseHad(@TempDir Path work) throws Exception {
        Map<String, Surface> current = SurfaceProbe.describe(Path.of("..", "scripts", "nexus"), work);
        List<DynamicTest> tests = new ArrayList<>();
        for (Fixtures release : Fixtures.all()) {
            for (String name : release.surfaces()) {
                tests.add(dynamicTest(name + " of " + release, () -> {
                    Surface released = Surface.read(release.surface(name));
                    assertThat(released.lines()).isNotEmpty();
                    assertThat(current).containsKey(name);
                    assertThat(current.get(name).breaksSince(released)).isEmpty();
                }));
            }
        }
        assertThat(tests).isNotEmpty();
        tests.add(dynamicTest(
                "every exported label is declared",
                () -> assertThat(MetricSurface.undeclaredLabels(current.get("metrics")))
                        .isEmpty()));
        return tests;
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
