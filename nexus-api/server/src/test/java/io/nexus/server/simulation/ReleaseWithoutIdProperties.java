package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.simulation.Violation.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Runs the {@link ApiSimulation} with BNGs that release without their gateway id. See docs/development/simulations.md.
 *
 * <p>Such a release can end billing's allocation, or the subscriber's session at another BNG. The runs therefore have no permanent
 * address from billing, do not check RUNNING_SESSION_ENDED, and let LATE_RELEASE excuse a reuse after any such release of the session's
 * subscriber. An address in use must still be leased or suspect.
 */
class ReleaseWithoutIdProperties {
    private static final int FIXED_SEEDS = 20;

    /** Such a release can end the subscriber's session at another BNG. */
    @Test
    void addressInUse_staysLeasedOrSuspect() {
        List<String> failures = SeedRange.fromProperties(FIXED_SEEDS)
                .seeds()
                .mapToObj(seed -> ApiSimulation.setup(seed))
                .flatMap(setup -> ApiSimulation.run(setup, Fleet.RELEASING_WITHOUT_ID).failures().stream()
                        .filter(failure -> failure.kind() != Kind.RUNNING_SESSION_ENDED)
                        .map(failure -> setup.options() + " " + failure.description()))
                .toList();

        failures.forEach(System.out::println);
        assertThat(failures).isEmpty();
    }
}
