package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.server.simulation.Verdict.Excuse;
import io.nexus.server.simulation.Violation.Kind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExemptionCeilingsTest {
    private static final Excuse DUPLICATE = new Excuse(Kind.ADDRESS_ON_TWO_LINES, Exemption.LATE_RELEASE);
    private static final String HEADER = "exemption kind first second";
    private static final String ROW = "LATE_RELEASE  ADDRESS_ON_TWO_LINES  2  5";

    private final ExemptionCeilings ceilings = new ExemptionCeilings(List.of("# a comment", HEADER, "", ROW));

    @Test
    void eachExemption_hasACeiling() {
        assertThat(ExemptionCeilings.read().exemptions()).containsExactlyInAnyOrder(Exemption.values());
    }

    @Test
    void eachPopulation_hasItsOwnCeiling() {
        assertThatCode(() -> ceilings.require("second", Map.of(DUPLICATE, 5))).doesNotThrowAnyException();
        assertThatThrownBy(() -> ceilings.require("first", Map.of(DUPLICATE, 3)))
                .hasMessageEndingWith("LATE_RELEASE has excused 3 ADDRESS_ON_TWO_LINES, and its ceiling is 2");
    }

    @Test
    void kindWithoutARow_hasTheCeilingZero() {
        Excuse unlisted = new Excuse(Kind.HISTORY_WRONG, Exemption.LATE_RELEASE);

        assertThatThrownBy(() -> ceilings.require("first", Map.of(unlisted, 1)))
                .hasMessageEndingWith("its ceiling is 0");
    }

    @ParameterizedTest
    @ValueSource(strings = {ROW, "LATE_RELEASE HISTORY_WRONG 1"})
    void repeatedOrShortRow_isRefused(String row) {
        assertThatThrownBy(() -> new ExemptionCeilings(List.of(HEADER, ROW, row)))
                .hasMessageContaining("needs one row");
    }
}
