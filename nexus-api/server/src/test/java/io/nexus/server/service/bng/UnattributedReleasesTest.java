package io.nexus.server.service.bng;

import static io.nexus.server.service.bng.UnattributedReleases.COUNT_MIN;
import static io.nexus.server.service.bng.UnattributedReleases.PERIOD;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.session.ClaimDecision;
import io.nexus.statemachine.allocator.session.ReleaseRule;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import org.junit.jupiter.api.Test;

class UnattributedReleasesTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final Prefix ADDRESS = Prefix.masked(Family.IPV6, 1, 0, 64);

    private final UnattributedReleases releases = new UnattributedReleases();

    @Test
    void manyReleases_warnForOnePeriod() {
        add(ReleaseRule.NO_ID_FROM_OPERATOR, COUNT_MIN - 2);
        add(ReleaseRule.NO_ID_PROBABLE, 1);
        assertThat(releases.warning(NOW)).isEmpty();

        add(ReleaseRule.NO_ID_UNATTRIBUTED, 1);

        assertThat(releases.warning(NOW + PERIOD.toMillis()).orElseThrow().message())
                .contains("without a gateway_id", "role bng");
        assertThat(releases.warning(NOW + PERIOD.toMillis() + 1)).isEmpty();
    }

    @Test
    void provenReleases_doNotWarn() {
        add(ReleaseRule.NO_ID_PROVEN, COUNT_MIN);

        assertThat(releases.warning(NOW)).isEmpty();
    }

    private void add(ReleaseRule rule, int count) {
        for (int i = 0; i < count; i++) {
            releases.add(new ClaimDecision(rule, 1, ADDRESS, "ann", "bng-1", NOW));
        }
    }
}
