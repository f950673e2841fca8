package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.simulation.Violation.Category;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A situation that the simulation excludes may cause a duplicate, so operators must hear of it. */
class GuaranteesPageTest {
    private static final Path PAGE = Path.of("../../docs/development/simulations.md");

    @Test
    void eachExclusion_linksToItsLimitInTheManual() throws IOException {
        String source = Files.readString(
                Path.of("src/test/java", RadiusSimulation.class.getName().replace('.', '/') + ".java"));
        int start = source.indexOf("The runs exclude these situations");
        long exclusions = source.substring(start, source.indexOf("</ul>", start))
                .lines()
                .filter(line -> line.contains("<li>"))
                .count();

        assertThat(Files.readAllLines(PAGE))
                .filteredOn(line -> line.matches("\\| \\d+ \\|.*known-limits\\.md#.*"))
                .isNotEmpty()
                .hasSize((int) exclusions);
    }

    @Test
    void eachExemptionFromSafetyOrRecovery_linksToItsLimitInTheManual() throws IOException {
        List<String> rows = Files.readAllLines(PAGE);

        for (Exemption exemption : Exemption.values()) {
            if (exemption.category != Category.QUALITY) {
                assertThat(rows)
                        .as("the row of %s", exemption)
                        .anyMatch(row ->
                                row.startsWith("| ") && row.contains("`" + exemption + "`") && row.contains("](../"));
            }
        }
    }
}
