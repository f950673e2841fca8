package io.nexus.cli.command.allocation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.AddressReuse;
import io.nexus.api.v1.BngIdentity;
import io.nexus.api.v1.BngPool;
import io.nexus.api.v1.BngStatus;
import io.nexus.api.v1.OptedInBng;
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
                .contains("last sent accounting at " + Texts.time(1_000), "120 s", "not before " + Texts.time(1_120));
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
    void bngWhoseTablesArrive_isNotSilent() {
        BngStatus silent = bng.addIdentities(
                        BngIdentity.newBuilder().setName("bng-1").setIpv4("192.0.2.1"))
                .build();
        OptedInBng.Builder sender = OptedInBng.newBuilder().setName("192.0.2.1").setLastTableMs(1_000_000);
        assertThatThrownBy(() -> ReleaseCommand.requireNoRecentTable("bng-1", silent, reuse(sender)))
                .hasMessageContainingAll("not silent", "session table of " + Texts.time(1_000));
        ReleaseCommand.requireNoRecentTable(
                "bng-1", silent, reuse(sender.clone().setName("bng-2")));
        ReleaseCommand.requireNoRecentTable("bng-1", silent, reuse(sender.setOverdue(true)));
    }

    private static AddressReuse reuse(OptedInBng.Builder sender) {
        return AddressReuse.newBuilder().addBngs(sender).build();
    }

    @Test
    void bngWithoutAReport_getsNoDate() {
        assertThat(ReleaseCommand.describeWait(bng.build()))
                .contains("sent no accounting yet", "120 s")
                .doesNotContain("not before");
    }
}
