package io.nexus.cli.command.allocation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.BngPool;
import io.nexus.api.v1.BngStatus;
import io.nexus.cli.command.option.Texts;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Covers the refusals of {@code nexus release --if-silent}. */
final class ReleaseIfSilentTest {
    private final BngStatus.Builder bng = BngStatus.newBuilder()
            .setRequestedIntervalSeconds(1_200)
            .setObservedIntervalSeconds(5)
            .addPools(BngPool.newBuilder().setRequestedIntervalSeconds(1_200))
            .addPools(BngPool.newBuilder().setRequestedIntervalSeconds(60));

    @Test
    void shortestExpectedInterval_setsTheWait() {
        assertThat(ReleaseCommand.describeWait(bng.setLastReportMs(1_000_000).build()))
                .contains("last reported at " + Texts.time(1_000), "120 s", "not before " + Texts.time(1_120));
    }

    @Test
    void silentBngWithAReportingNamesake_isRefusedWithThatReason() {
        BngStatus silent = bng.setState("SILENT").build();
        BngStatus reporting = bng.setState("REPORTING").build();
        assertThatThrownBy(() -> ReleaseCommand.requireNoReportingNamesake("same", List.of(silent, reporting)))
                .hasMessageContainingAll("One BNG same is silent", "another BNG with the same id", "--pool");
        ReleaseCommand.requireNoReportingNamesake("same", List.of(silent, silent));
    }

    @Test
    void bngWithoutAReport_getsNoDate() {
        assertThat(ReleaseCommand.describeWait(bng.build()))
                .contains("not reported yet", "120 s")
                .doesNotContain("not before");
    }
}
